using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>The replicated journal in a .NET host, from its first start to a restore.</summary>
public sealed class JournalHostingSpecs : IAsyncLifetime
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAll();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_host_has_adapters_health_checks_and_a_second_journal()
    {
        var (section, audit) = (Settings("a").GetSection("raft"), new RaftJournalOptions(isDefault: false, "audit"));
        var the = await Start(akka => akka
            .WithRaftPersistence(
                section,
                journal => journal.AddEventAdapter<WordsAdapter>("words", [typeof(Words)]).WithHealthCheck())
            .WithRaftPersistence(section, options: audit));
        var second = new JournalProbe(the.System, audit.PluginId);

        await the.Write("a", 1, new Words("x y", "red"));
        await second.Write("a", 1, "z");

        Assert.Equal(["x", "y"], (await the.AllEvents()).Select(one => one.Event));
        Assert.Equal("z", Assert.Single(await second.AllEvents()).Event);
        var health = await _hosts[0].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal((HealthStatus.Healthy, 5), (health.Status, health.Entries.Count));
        Assert.Equal(["ready"], health.Entries["raft-journal-ready"].Tags.Intersect(["live", "ready"]));
    }

    [Fact]
    public void The_test_of_the_manual_runs() =>
        Assert.Equal("a", Journaled.AfterACrash(Props.Create<Notebook>("id"), "a", "?"));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Settings_that_would_lose_events_stop_the_host()
    {
        await (await Start(Settings("a"))).Write("a", 1, "x");
        await StopAll();
        var port = FreePort.Next();

        Assert.Contains("the journal of the node node-1", await Problem(() => Start(Settings("a", "node=other"))));
        Assert.Contains("needs a folder", await Problem(() => Start(Settings(null))));
        Assert.Contains("did you mean dataFolder", await Problem(() => Start(Settings(null, "dataFoler=x"))));
        Assert.Contains("with the role raft", await Problem(() => Member(Settings("b"), port, port)));

        static async Task<string> Problem(Func<Task> start) =>
            Assert.IsType<RaftConfigException>((await Record.ExceptionAsync(start)).GetBaseException()).Message;
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_group_of_one_grows_to_three_members_of_a_cluster_and_serves_a_member_without_a_disk()
    {
        await (await Start(Settings("a"))).Write("a", 1, "alone");
        await StopAll();
        var seed = FreePort.Next();

        var first = await Member(Settings("a", "autopilot:stabilisation=0s"), seed, seed, "raft");
        var client = await Member(Settings(null), FreePort.Next(), seed);
        await client.Write("a", 2, "client");
        Assert.Equal(HealthStatus.Healthy, (await NodeChecks.Serving(RaftGroups.Get(client.System), "journal")).Status);
        await Member(Settings("b"), FreePort.Next(), seed, "raft");
        await Member(Settings("c"), FreePort.Next(), seed, "raft");
        var group = RaftPersistence.Get(first.System).Group!;
        await Wait.Until(
            "three members vote",
            async () => (await group.Client.Status(Wait.Limit)).Configuration is { IsJoint: false, Voters.Count: 3 },
            () => $"{group.Autopilot}");
        await group.Stop();

        await client.Write("a", 3, "three");
        Assert.Equal("1:alone 2:client 3:three /3", (await client.Replay("a")).Text);
        Assert.Null(RaftPersistence.Get(client.System).Group);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task An_empty_first_seed_node_waits_for_the_one_that_has_the_journal()
    {
        await (await Start(Settings("a"))).Write("a", 1, "old");
        await StopAll();
        int[] seeds = [FreePort.Next(), FreePort.Next()];

        var empty = await Member(Settings("b"), seeds[0], seeds, "raft");
        var group = RaftPersistence.Get(empty.System).Group!;
        await Wait.Until(
            "it waits",
            () => Task.FromResult(group.Autopilot?.StartsWith("Waits for the seed", StringComparison.Ordinal) == true),
            () => $"{group.Autopilot}");
        await Member(Settings("a"), seeds[1], seeds, "raft");

        Assert.Equal("1:old /1", (await empty.Replay("a")).Text);
    }

    [Theory]
    [InlineData("127.0.0.1", "", 1)]
    [InlineData("shop-0.shop", "", 3)]
    [InlineData("shop-0.shop", "raft.autopilot.bootstrap-expect = 1", 1)]
    public void A_new_journal_on_servers_waits_for_three_members(string host, string hocon, int members)
    {
        var options = new RaftGroupOptions { Section = ("raft", hocon) };

        JournalNode.BeginWithTheFounder(options, options.ToConfig().WithFallback(RaftSettings.DefaultConfig()), host);

        var all = options.ToConfig().WithFallback(RaftSettings.DefaultConfig());
        Assert.Equal(members, all.GetInt("raft.autopilot.bootstrap-expect"));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_wait_for_seed_nodes_can_be_turned_off()
    {
        int[] seeds = [FreePort.Next(), FreePort.Next()];

        var alone = await Member(Settings("a", "autopilot:waitForSeeds=off"), seeds[0], seeds, "raft");

        await alone.Write("a", 1, "first");
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData("ddata")]
    [InlineData("persistence")]
    public async Task A_full_journal_starts_a_remembered_entity(string mode)
    {
        var port = FreePort.Next();
        var the = await Member(Settings("a", "maxStateSize=100KiB"), port, port, "raft");
        await the.Write("a", 1, "stored");
        await the.Write("large", 1, new byte[200_000]);
        Assert.IsType<WriteMessageFailure>(Assert.Single(await the.TryWrite("a", 2, "refused")));
        var sharding = ClusterSharding.Get(the.System);
        var settings = Akka.Configuration.ConfigurationFactory
            .ParseString($"state-store-mode = {mode}, remember-entities = on, remember-entities-store = eventsourced")
            .WithFallback(the.System.Settings.Config.GetConfig("akka.cluster.sharding"));

        var region = await sharding.StartAsync(
            "notebooks", id => Props.Create<Notebook>(id),
            ClusterShardingSettings.Create(settings, the.System.Settings.Config.GetConfig("akka.cluster.singleton")),
            HashCodeMessageExtractor.Create(2, _ => null));

        Assert.Equal("stored", await region.Ask<string>(new ShardingEnvelope("a", "?"), Wait.Limit));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_group_of_one_grows_without_a_cluster()
    {
        await (await Start(Settings("1"))).Write("a", 1, "alone");
        await StopAll();
        Member[] members =
            [.. Enumerable.Range(1, 3).Select(i => new Member(new($"node-{i}"), $"127.0.0.1:{FreePort.Next()}"))];
        List<JournalProbe> nodes = [];

        foreach (var member in members)
        {
            nodes.Add(await Start(Settings(
                $"{nodes.Count + 1}",
                [$"node={member.Node}", "join=on", .. members.Select(one => $"members:{one.Node}={one.Address}")])));
            var added = await RaftPersistence.Get(nodes[0].System).Client.Members.AddVoter(member, Wait.Limit);
            Assert.IsType<CommandAnswer.Committed>(added);
        }

        await _hosts[0].StopAsync();
        Assert.Equal("1:alone /1", (await nodes[2].Replay("a")).Text);
    }

    [Fact]
    public async Task The_order_of_the_manual_forgets_itself_and_stops()
    {
        var the = await Start(Settings("a"));
        await the.Write("order", 1, "placed");
        var order = the.System.ActorOf(Props.Create<Journaled.Order>("order"));

        Assert.True(await order.GracefulStop(Wait.Limit, new Journaled.Close()));

        Assert.Equal("/0", (await the.Replay("order")).Text);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task After_a_restore_a_projection_with_a_lost_offset_gets_the_new_events()
    {
        var (the, path) = (await Start(Settings("a")), Path.Combine(_folder, "backup"));
        await the.Write("a", 1, "kept");
        await the.Save("a", 1, "state");
        using (var backup = await RaftPersistence.Get(the.System).Client.Backup(Wait.Limit))
        using (var file = File.Create(path))
            await backup.WriteTo(file);
        await the.Write("a", 2, "lost", "too");
        await StopAll();

        await Journaled.Restore(Settings("b"), path);

        the = await Start(Settings("b"));
        await the.Write("a", 2, "new");
        Assert.Equal(("state", "1:kept 2:new /2"), (await the.Load("a"), (await the.Replay("a")).Text));
        Assert.Equal("new", Assert.Single(await the.AllEvents(Offset.Sequence(3))).Event);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task An_actor_that_lives_through_a_restore_cannot_hide_the_event_that_has_replaced_its_own()
    {
        var (member, path) = ($"members:n=127.0.0.1:{FreePort.Next()}", Path.Combine(_folder, "backup"));
        var node = await Start(Settings("a", "node=n", member));
        var client = await Start(akka => Journaled.Add(akka.WithRemoting("127.0.0.1", 0), Settings(null, member)));
        var survivor = Notebook.In(client.System, "a");
        await survivor.Ask("kept ", Wait.Limit);
        using (var backup = await RaftPersistence.Get(node.System).Client.Backup(Wait.Limit))
        using (var file = File.Create(path))
            await backup.WriteTo(file);
        await survivor.Ask("lost ", Wait.Limit);
        var saver = Notebook.In(client.System, "a");
        Assert.Equal("kept lost ", await saver.Ask("?", Wait.Limit));
        await _hosts[0].StopAsync();

        await Journaled.Restore(Settings("b", "node=n", member), path);
        node = await Start(Settings("b", "node=n", member));
        await Notebook.In(node.System, "a").Ask("new ", Wait.Limit);
        await client.Replay("other");           // the client has found the new history

        Assert.True(await saver.GracefulStop(Wait.Limit, new Notebook.Save()));
        Assert.Equal("failed: StaleWriter", await survivor.Ask("late", Wait.Limit));
        Assert.Equal("kept new again", await Notebook.In(client.System, "a").Ask("again", Wait.Limit));
    }

    private IConfiguration Settings(string? folder, params string[] keys) => new ConfigurationBuilder().AddCommandLine(
        [.. (folder is null ? keys : [.. keys, $"dataFolder={_folder}/{folder}"]).Select(key => $"raft:{key}")])
        .Build();

    private Task<JournalProbe> Member(IConfiguration settings, int port, int seed, params string[] roles) =>
        Member(settings, port, [seed], roles);

    private Task<JournalProbe> Member(IConfiguration settings, int port, int[] seeds, params string[] roles) =>
        Start(akka => Journaled.Add(
            akka.WithRemoting("127.0.0.1", port).WithClustering(new ClusterOptions
            {
                Roles = roles,
                SeedNodes = [.. seeds.Select(seed => $"akka.tcp://shop@127.0.0.1:{seed}")],
            }),
            settings));

    private Task<JournalProbe> Start(IConfiguration settings) => Start(akka => Journaled.Add(akka, settings));

    private async Task<JournalProbe> Start(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => configure(akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)));
        builder.Services.AddHealthChecks();
        var host = builder.Build();
        var system = host.Services.GetRequiredService<ActorSystem>();
        _hosts.Add(host);
        await host.StartAsync();
        return new JournalProbe(system);
    }

    private async Task StopAll()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _hosts.Clear();
    }
}
