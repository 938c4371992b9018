using System.Diagnostics;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Specs.InProcess.Fixtures;
using Xunit.Abstractions;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Each of these specs runs in a process of its own, because it needs the heap or the thread pool.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class WholeProcessSpecs(ITestOutputHelper output)
{
    internal const string Verb = "groups";

    [Fact]
    public Task A_group_keeps_its_leader_and_commits_while_the_thread_pool_is_blocked() => InProcess("pool");

    [Fact]
    public Task After_100_rounds_of_start_stop_and_delete_heap_and_disk_are_within_10_MiB() => InProcess("rounds");

    internal static int Run(string[] args)
    {
        if (args is ["pool"])
            BlockPool();
        else
            Rounds().Wait();
        return 0;
    }

    /// <summary>In each round a state of 1 MiB and a log of 256 KiB move to another host, and end there.</summary>
    private static async Task Rounds()
    {
        await using var hosts = new GroupHosts(others: 1, hocon: "raft.heartbeat-interval = 20ms");
        (long Heap, long Disk) before = default;
        // Round 0 opens the connections, with the buffers of the transport.
        for (var round = 0; round <= 100; round++)
        {
            var name = $"g{round}";
            var (old, next) = (hosts[0].Start(name, Ballast.Create), hosts[1].Start(name, Ballast.Create));
            old.Campaign();
            await old.Client.Execute(new byte[256 << 10], MaxWait);
            await Fill(old);
            await old.Client.Members.AddVoter(hosts.MemberOf(1), MaxWait);
            await next.Client.Members.Remove(old.Settings.Node, MaxWait);
            await old.Stop();
            Assert.True(await hosts[0].Delete(name, MaxWait));
            await next.Stop();
            Assert.True(await hosts[1].Destroy(name));
            before = round == 0 ? Sizes() : before;
        }

        // ArrayPool keeps a buffer for each thread, until a collection finds it unused for 30 s.
        var after = Sizes();
        for (var second = 0; second < 90 && after.Heap - before.Heap >= 10 << 10; second++, after = Sizes())
            await Task.Delay(TimeSpan.FromSeconds(1));
        Console.WriteLine($"KiB of heap and disk: {before} before, {after} after");
        Assert.True(after.Heap - before.Heap < 10 << 10 && after.Disk - before.Disk < 10 << 10);

        (long Heap, long Disk) Sizes() => (
            GC.GetTotalMemory(forceFullCollection: true) >> 10,
            hosts.FolderOf(0).GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) >> 10);
    }

    private static void BlockPool()
    {
        var hosts = new GroupHosts(3, hocon: $$"""
            akka.remote.dot-netty.tcp.transport-class = "{{typeof(RaftTcpTransport).FullName}}, Raft.Actors"
            akka.remote.use-dispatcher = raft.group-dispatcher
            # Akka.Remote's own heartbeats need the pool: see "Threads" in actor-system.md.
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 120s
            raft.election-timeout { min = 5s, max = 5500ms }
            """);
        var groups = Enumerable.Range(0, 3).Select(host => hosts[host].Start("g", Ballast.Create)).ToList();
        Task.WaitAll(groups.Select(group => Write(group.Client)));
        var before = Terms();
        var release = new ManualResetEventSlim();
        for (var i = 0; i < 1000; i++)
            ThreadPool.QueueUserWorkItem(_ => release.Wait());
        var behind = Task.Run(() => { });

        Assert.False(behind.Wait(TimeSpan.FromSeconds(12)));    // more than two election timeouts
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
