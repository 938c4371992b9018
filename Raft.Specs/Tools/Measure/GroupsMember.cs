using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;
using Raft.Specs.Processes;

namespace Raft.Specs.Measure;

/// <summary>
/// One of the <see cref="GroupProcesses"/>: a node of each group, with <see cref="Callers"/>.
/// </summary>
internal static class GroupsMember
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "groups-member";

    public static int Run(string[] arguments)
    {
        var config = ConfigSource.Load(arguments, []).Config
            .WithFallback($"akka.remote.use-dispatcher = {DirectDispatcher.Path}")
            .WithFallback(RaftSettings.DefaultConfig());
        var settings = RaftSettings.Create(config.GetConfig("raft"));
        using var system = ActorSystem.Create("groups", config);
        var counter = system.ActorOf(Props.Create(() => new LeaderCounter()));
        var isTyped = config.GetBoolean("typed");
        var groups = RaftGroups.For(system).StartShards(
            "group", config.GetInt("groups"), settings, () => isTyped ? new Texts() : new KeyValueMachine());
        var (store, texts) = (new KeyValueStore(groups[0].Client), groups[0].Client.For<Texts>(ProcessCluster.MaxWait));
        string? text = null;
        Callers.ReadCommands(() => counter.Tell("how many?"), async (key, value) => isTyped
            ? (await texts.TrySend(new Put(key, text ??= new('x', value.Length)))).IsCommitted
            : await store.Put(key, value, null, null, ProcessCluster.MaxWait) is KeyValueReply.Written);
        // The parent ended, or it has seen enough.
        Environment.Exit(0);
        return 0;
    }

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

    private sealed class LeaderCounter : UntypedActor
    {
        private readonly HashSet<string> _led = [];

        protected override void PreStart() =>
            Context.System.EventStream.Subscribe(Self, typeof(LeadershipChanged));

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case LeadershipChanged { Role: NodeRole.Leader } now: _led.Add(now.Group); break;
                case LeadershipChanged now: _led.Remove(now.Group); break;
                default: Console.WriteLine(_led.Count); break;
            }
        }
    }
}
