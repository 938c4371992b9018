using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Groups.Autopilot;

/// <summary>
/// Actor systems in one Akka.Cluster with the configuration <c>hocon/cluster.conf</c>. They know only one seed
/// address.
/// </summary>
public sealed class AutopilotGroupSpecs : IAsyncLifetime
{
    private const string Alone = "raft.autopilot.bootstrap-expect = 1";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(120);

    private readonly TempFolder _folder = TempFolder.Create("autopilot");
    private readonly Dictionary<string, RaftGroup> _groups = [];
    private readonly Dictionary<string, ActorSystem> _systems = [];
    private readonly int _seed = FreePort.Next();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Values.Select(system => system.Terminate()));
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Three_nodes_form_a_group_and_a_fourth_replaces_a_dead_one()
    {
        Start("n2");
        Start("n3");
        Start("n1", _seed);
        await Until("three vote", "n1 n2 n3", "");

        Assert.IsType<KeyValueReply.Written>(await Write("n2", "ana"));
        Start("n4");
        await Until("the fourth stands by", "n1 n2 n3", "n4");

        await _systems["n2"].Terminate();           // without a word: it does not leave the cluster
        Assert.True(_groups.Remove("n2"));
        await Until("the fourth votes in place of the second", "n1 n3 n4", "");
        Assert.IsType<KeyValueReply.Written>(await Write("n4", "bob"));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Two_histories_without_a_common_member_raise_the_alarm()
    {
        var port = FreePort.Next();
        Start("n1", _seed, Alone);
        Start("n2", port, $"{Alone}\nakka.cluster.seed-nodes = [\"akka.tcp://shop@127.0.0.1:{port}\"]");
        await Task.WhenAll(Write("n1", "ana"), Write("n2", "bob"));
        await _systems["n2"].Terminate();
        _systems.Remove("n2");
        _groups.Remove("n2");

        Start("n2", port);

        var status = await Wait.For(
            "the alarm", () => _groups["n1"].Client.Status(MaxWait), one => one.OtherHistories is not null);
        Assert.Equal([new NodeId("n2")], status.OtherHistories);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_new_set_beside_a_group_with_data_is_degraded_and_asks_for_the_order()
    {
        Start("n1", _seed, $"{Alone}\nraft.founders = none");
        var groups = RaftGroups.Get(_systems["n1"]);
        await Wait.Until("it waits", () => $"{_groups["n1"].Autopilot}".Contains("objects", StringComparison.Ordinal));
        await RaftBootstrap.Run(groups, timeout: MaxWait);

        var shards = groups.StartShards("bank", 2, () => new KeyValueMachine());
        await Wait.Until("they wait", () => shards.All(shard => shard.Link.Serving.IsUnfounded));

        var health = await Wait.For(
            "it is degraded", () =>
                NodeChecks.Of(HealthProbe.Ready, shards), one => one.Status == HealthStatus.Degraded);
        Assert.Contains("raft bootstrap", health.Description);
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData("raft.cluster-id = other", "wrong-cluster")]
    [InlineData("raft.secret.text = abcdefghijklmnopqrstuvwxyzABCDEFGHIJ", "wrong-secret")]
    public async Task A_newcomer_names_the_setting_that_keeps_it_out(string slip, string code)
    {
        Start("n1", _seed, Alone);
        await Write("n1", "ana");

        Start("n2", settings: slip);

        await Wait.Until(code, () => _groups["n2"].Problems().Any(problem => problem.Code.Name() == code));
    }

    [Fact]
    public async Task Autopilot_runs_immediately_on_a_new_leader()
    {
        var system = ActorSystem.Create("shop", ConfigOf("n1", 0));
        _systems.Add("n1", system);
        using var looks = new SemaphoreSlim(0);
        var node = system.ActorOf(Props.Create(() => new RequestCounter(looks)));
        var seldom = new AutopilotSettings { Founder = "", Interval = MaxWait * 2 };
        system.ActorOf(AutopilotActor.Props("kv", new NodeId("n1"), node, null!, MaxWait, seldom, _ => { }));
        Assert.True(await looks.WaitAsync(MaxWait), "it did not look at its start");

        GroupEvents.Of(system).Publish(
            new LeadershipChanged("kv", new NodeId("n1"), NodeRole.Leader, 1, new NodeId("n1")));

        Assert.True(await looks.WaitAsync(MaxWait), "it did not look again");
    }

    [Theory]
    [InlineData("akka.actor.provider = remote", "raft.autopilot.enabled")]
    [InlineData("akka.cluster.roles = []", "raft.autopilot.role")]
    [InlineData("akka.cluster.seed-nodes = []", "raft.autopilot.founder")]
    [InlineData("raft.autopilot.max-voters = 4", "raft.autopilot.max-voters")]
    [InlineData("raft.autopilot.max-voters = 1", "raft.autopilot.bootstrap-expect")]
    [InlineData("raft.autopilot { bootstrap-expect = 1, max-voters = 1 }", "raft.autopilot.min-quorum")]
    public void An_invalid_setting_is_reported_by_name(string setting, string key)
    {
        var config = ConfigurationFactory.ParseString(setting).WithFallback(ConfigOf("n1", 0));

        var wrong = Assert.Throws<RaftConfigException>(() => AutopilotSettings.Create(config));

        Assert.Equal(key, wrong.Key);
    }

    private void Start(string name, int port = 0, string settings = "")
    {
        var config = ConfigurationFactory.ParseString(settings).WithFallback(ConfigOf(name, port));
        var system = ActorSystem.Create("shop", config);
        _systems.Add(name, system);
        _groups.Add(name, RaftGroups.Get(system).Start(
            "kv", RaftSettings.Create(config.GetConfig("raft")), () => new KeyValueMachine()));
    }

    private Config ConfigOf(string name, int port) => ConfigurationFactory.ParseString(
        $$"""
        akka {
          loglevel = OFF
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          coordinated-shutdown { run-by-actor-system-terminate = off, run-by-clr-shutdown-hook = off }
          cluster.seed-nodes = ["akka.tcp://shop@127.0.0.1:{{_seed}}"]
          # A system that waits for a processor must not be downed.
          cluster.failure-detector.acceptable-heartbeat-pause = 120s
        }
        raft {
          node = {{name}}
          autopilot { stabilisation = 1s, dead-server = 10s, interval = 100ms }
          journal.connection-string = "Data Source={{_folder}}/{{name}}.journal.db"
          snapshots.connection-string = "Data Source={{_folder}}/{{name}}.snapshots.db"
        }
        """)
        .WithFallback(ConfigurationFactory.ParseString(
            File.ReadAllText(Path.Combine(Repository.Root, "hocon", "cluster.conf"))))
        .WithFallback(RaftSettings.DefaultConfig());

    private Task<KeyValueReply> Write(string node, string key) =>
        new KeyValueStore(_groups[node].Client).Put(key, new byte[] { 1 }, null, null, MaxWait);

    /// <summary>Waits until all running nodes report these voters and learners and no change in progress.</summary>
    private async Task Until(string what, string voters, string learners)
    {
        var wanted = $"voters({voters})" + (learners.Length > 0 ? $" learners({learners})" : "");
        NodeStatus[] seen = [];
        await Wait.Until(what, async () =>
        {
            seen = await Task.WhenAll(_groups.Values.Select(group => group.Client.Status(MaxWait)));
            return seen.All(status => status.Configuration.ToString() == wanted);
        }, () => string.Join(
            '\n', seen.Select(s => $"{s.Node}: {s.Configuration}: {_groups[s.Node.Value].Autopilot}")));
    }

    private sealed class RequestCounter(SemaphoreSlim asked) : UntypedActor
    {
        protected override void OnReceive(object message) => asked.Release();
    }
}
