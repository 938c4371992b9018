using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// One of the <see cref="GroupProcesses"/>: a node of each group, with <see cref="Callers"/>. It is also compiled with
/// releases, so it uses only the public API.
/// </summary>
internal sealed class GroupsMember : ICalledNode
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "groups-member";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, NodeRole> _roles = [];
    private readonly KeyValueStore[] _stores;
    private readonly IRaftClient<Texts>[] _texts;

    private GroupsMember(ActorSystem system, Config config)
    {
        var listener = system.ActorOf(Props.Create(() => new RoleListener(_roles)));
        system.EventStream.Subscribe(listener, typeof(LeadershipChanged));
        var (settings, isTyped) = (RaftSettings.Create(config.GetConfig("raft")), config.GetBoolean("typed"));
        var groups = RaftGroups.Get(system).StartShards(
            "group", config.GetInt("groups"), settings, () => isTyped ? new Texts() : new KeyValueMachine());
        _stores = [.. groups.Select(group => new KeyValueStore(group.Client))];
        _texts = [.. groups.Select(group => group.Client.For<Texts>(Patience))];
    }

    public int Groups => _stores.Length;

    public static int Run(string file)
    {
        var config = ConfigurationFactory.ParseString(File.ReadAllText(file))
            .WithFallback("akka.remote.use-dispatcher = raft.direct-dispatcher")
            .WithFallback(RaftSettings.DefaultConfig());
        using var system = ActorSystem.Create("groups", config);
        Callers.ReadCommands(new GroupsMember(system, config));
        // The parent ended, or it has seen enough.
        Environment.Exit(0);
        return 0;
    }

    public int[] Led() =>
        [.. Enumerable.Range(0, Groups).Where(i => _roles.GetValueOrDefault($"group-{i + 1}") == NodeRole.Leader)];

    public async Task<bool> Write(int group, string key, byte[] value) =>
        await _stores[group].Put(key, value, null, null, Patience) is KeyValueReply.Written;

    public async Task<bool> Send(int group, string key, string value) =>
        (await _texts[group].TrySend(new Put(key, value))).IsCommitted;

    [RaftType("put")]
    private sealed record Put(string Key, string Value) : IRaftCommand<long>;

    private sealed class Texts : RaftMachine<RaftMap<string, string>>
    {
        public Texts() : base([]) => Command((Put put) =>
        {
            State = State.SetItem(put.Key, put.Value);
            return Context.Index;
        });
    }

    private sealed class RoleListener(ConcurrentDictionary<string, NodeRole> roles) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is LeadershipChanged now)
                roles[now.Group] = now.Role;
        }
    }
}
