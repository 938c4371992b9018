using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Pure.Typed;
using Raft.Specs.Tools.Fixtures;
using Raft.Testing;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>An edited handler in a host with real files. It changes the past of one of two shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class HostedReplaySpecs : IAsyncLifetime
{
    private readonly TempFolder _folder = TempFolder.Create("replay");
    private readonly int _port = FreePort.Next();
    private RaftGroupsExtension? _groups;       // of the last host

    public Task InitializeAsync() => Run(10, "stop", async (cafe, shards) =>
    {
        for (var count = 0; count < 5; count++)
            await cafe.Send(new Cafe.Sell());
        foreach (var shard in shards.Groups)
            await shard.Client.For<PricedCafe>().Read(new Cafe.Takings());
    });

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task It_fails_the_start_until_the_rollback_or_is_reported_by_its_shard()
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => Run(12, "stop", (_, _) => Task.CompletedTask));
        Assert.Matches("replay-differs.*entries 1 to .*delete the data folder", refusal.Message);
        Assert.Equal([false, false], _groups!.All.Select(shard => shard.Link.Started.IsCompleted));

        await Run(10, "stop", async (cafe, _) => Assert.Equal(50, await cafe.Read(new Cafe.Takings())));

        await Run(12, "report", (_, shards) => Wait.Until(
            "one shard reports it",
            () => Task.FromResult(shards.For("").Problems().Any(one => one.Code == ProblemCode.ReplayDiffers)),
            limit: GroupHosts.MaxWait));
    }

    [Fact]
    public async Task A_rehearsal_on_the_folder_finds_it_and_a_faulty_conversion()
    {
        string folder = _folder;
        var report = await RaftReplay.Verify(folder, "cafe", () => new Cafe(price: 10));
        Assert.True(report.Commands > 0);
        var same = await RaftReplay.Verify(_folder, "cafe", () => new Cafe.Successor(10));

        Assert.Equal((2, report), (same.Groups, same));
        Assert.True(same.Commands >= 5 && same.States > 0, $"{same}");
        Assert.Contains("other replies", await FailureOf("cafe", () => new Cafe.Successor(12)));
        Assert.Contains("converted", await FailureOf("cafe", () => new Cafe.Successor(10, n => 1 / (n - 50))));
        Assert.Contains("has no data of bar", await FailureOf("bar", () => new Cafe(10)));
    }

    private async Task<string> FailureOf(string group, Func<IStateMachine> release) =>
        (await Assert.ThrowsAsync<RaftReplayException>(() => RaftReplay.Verify(_folder, group, release))).Message;

    private async Task Run(long price, string onChange, Func<IRaftClient<PricedCafe>, RaftShards, Task> work)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings
        {
            DisableDefaults = true,
            EnvironmentName = Environments.Development,
            Args =
            [
                "--raft:node=h0", $"--raft:dataFolder={_folder}", $"--raft:members:h0=127.0.0.1:{_port}",
                $"--raft:replay:onChange={onChange}", "--raft:askTimeout=60s",
            ],
        });
        builder.Services.AddSingleton(new Price(price)).AddRaftClient<PricedCafe>("cafe").AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithActors((system, _) => _groups = RaftGroups.Get(system))
            .WithRaftShards<PricedCafe>("cafe", 2, builder.Configuration.GetSection("raft"), _ => ""));
        using var host = builder.Build();
        try
        {
            await host.StartAsync();
            var required = host.Services.GetRequiredService<IRequiredActor<PricedCafe>>();
            await work(host.Services.GetRequiredService<IRaftClient<PricedCafe>>(), await required.GetRaftShards());
        }
        finally
        {
            await host.StopAsync();
        }
    }

    public sealed record Price(long Value);

    public sealed class PricedCafe(Price price) : Cafe(price.Value);
}
