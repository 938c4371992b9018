using System.Diagnostics;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Xunit.Abstractions;
using static Raft.Specs.Library.Groups.GroupHosts;

namespace Raft.Specs.Library.Groups;

/// <summary>Each of these specs runs in a process of its own, because it needs the heap or the thread pool.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class WholeProcessSpecs(ITestOutputHelper output)
{
    internal const string Verb = "groups";

    [Fact]
    public Task A_group_keeps_its_leader_and_commits_while_the_thread_pool_is_blocked() => InProcess("pool");

    internal static int Run(string[] args)
    {
        BlockPool();
        return 0;
    }

    private static void BlockPool()
    {
        var hosts = new GroupHosts(3, hocon: $$"""
            akka.remote.dot-netty.tcp.transport-class = "{{typeof(RaftTcpTransport).FullName}}, Raft.Actors"
            akka.remote.use-dispatcher = raft.group-dispatcher
            raft.election-timeout { min = 2s, max = 2500ms }
            """);
        var groups = Enumerable.Range(0, 3).Select(host => hosts[host].Start("g", Ballast.Create)).ToList();
        Task.WaitAll(groups.Select(group => Write(group.Client)));
        var before = Terms();
        var release = new ManualResetEventSlim();
        for (var i = 0; i < 1000; i++)
            ThreadPool.QueueUserWorkItem(_ => release.Wait());
        var behind = Task.Run(() => { });

        Assert.False(behind.Wait(TimeSpan.FromSeconds(6)));     // more than two election timeouts
        var write = groups[0].Node.Ask(new ClientCommand(BitConverter.GetBytes(1)));

        Assert.True(write.Wait(MaxWait));
        Assert.IsType<CommandAnswer.Committed>(write.Result);
        Assert.False(behind.IsCompleted);
        release.Set();
        Assert.Equal(before, Terms());
        hosts.DisposeAsync().AsTask().Wait();

        List<long> Terms() => [.. groups.Select(group => group.Client.Status(MaxWait).Result.Term)];
    }

    private async Task InProcess(string name)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(WholeProcessSpecs).Assembly.Location, Verb, name]);
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        using var process = Process.Start(start)!;
        using var late = new CancellationTokenSource(MaxWait * 5);
        using var kill = late.Token.Register(process.Kill);
        var text = string.Concat(
            await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();
        output.WriteLine(text);
        Assert.True(process.ExitCode == 0, text);
    }
}
