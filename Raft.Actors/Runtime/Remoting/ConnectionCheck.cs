using System.Net;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Raft.Actors.Remoting;

/// <summary>
/// Checks that each new connection of the actor system carries a round trip. With <c>use-passive-connections</c>, two
/// systems that connect to each other at the same moment can disagree: one writes to a connection that the other has
/// stopped reading. Its heartbeats still pass, so Akka.Remote never notices. This actor ends such a connection as a
/// network failure does, and the next message opens a new one. The library's short time limits make the fault likelier
/// for all connections, also for those of Akka.Cluster.
/// </summary>
internal sealed class ConnectionCheck : UntypedActor, IWithTimers
{
    private const int MostNodes = 4096;

    // It counts probes and not time, because this process may be paused. The first limit is one connection-timeout.
    // It doubles with each failure, because on a slow link the probes can wait behind a large message.
    private const int FirstProbes = 8, MostProbes = 256;

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly OrderedDictionary<Address, Check> _nodes = [];
    private readonly TimeSpan _interval =
        Context.System.Settings.Config.GetTimeSpan("akka.remote.dot-netty.tcp.connection-timeout") / FirstProbes;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Checks all later connections, if the settings of the system need that.</summary>
    public static void Start(ActorSystem system) => Provider.Instance.Apply(system);

    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociatedEvent opened: Begin(opened.RemoteAddress); break;
            case ProbeDue due: Probe(due.Check); break;
            case ActorIdentity { MessageId: long number }
                when _nodes.TryGetValue(Sender.Path.Address, out var check) && check.Number == number:
                check.Limit = FirstProbes;
                Timers.Cancel(check.Node);
                break;
            case AssociationErrorEvent { IsInbound: false } down: Timers.Cancel(down.RemoteAddress); break;
            case BytesMoving slow when _nodes.TryGetValue(slow.Remote, out var check): check.Probes = 0; break;
            default: break;                     // late responses
        }
    }

    private void Begin(Address node)
    {
        if (_nodes.TryAdd(node, new Check(node)) && _nodes.Count > MostNodes)
            _nodes.RemoveAt(0);
        var check = _nodes[node];
        (check.Number, check.Probes) = (check.Number + 1, 0);
        Probe(check);
    }

    private void Probe(Check check)
    {
        if (check.Probes++ >= check.Limit)
        {
            Close(check);
            return;
        }

        // Every system has this actor, also while its node is stopped. Untrusted mode would drop a selection.
        _system.Provider.ResolveActorRef($"{check.Node}/user").Tell(new Identify(check.Number), Self);
        Timers.StartSingleTimer(check.Node, new ProbeDue(check), _interval);
    }

    private void Close(Check check)
    {
        _log.Warning(
            "{0} has not responded on a new connection for {1} s, so this system connects again. If it can connect to "
            + "all its clients, akka.remote.use-passive-connections = off prevents one cause of that",
            check.Node, (_interval * check.Limit).TotalSeconds);
        check.Limit = Math.Min(check.Limit * 2, MostProbes);
        // Akka.Remote has no command for this, so its readers get the event that the transport sends them.
        var reader = $"endpointReader-{WebUtility.UrlEncode($"{check.Node}")}-*";
        string[][] paths = [["endpointManager", "*", reader], ["endpointManager", "*", "*", reader]];
        foreach (var path in paths)
            new ActorSelection(_system.SystemGuardian, path).Tell(new Disassociated(DisassociateInfo.Unknown));
    }

    private sealed class Check(Address node)
    {
        public Address Node => node;

        /// <summary>Counts the connections. A response to the probe of an earlier one proves nothing.</summary>
        public long Number { get; set; }

        public int Probes { get; set; }

        public int Limit { get; set; } = FirstProbes;
    }

    private sealed record ProbeDue(Check Check) : INoSerializationVerificationNeeded;

    private sealed record Running : IExtension;

    private sealed class Provider : ExtensionIdProvider<Running>
    {
        public static readonly Provider Instance = new();

        public override Running CreateExtension(ExtendedActorSystem system)
        {
            if (!system.Provider.DefaultAddress.HasGlobalScope
                || !system.Settings.Config.GetBoolean("akka.remote.use-passive-connections"))
                return new Running();
            var actor = system.SystemActorOf(Props.Create(() => new ConnectionCheck()), "raft-connections");
            system.EventStream.Subscribe(actor, typeof(AssociationEvent));
            system.EventStream.Subscribe(actor, typeof(BytesMoving));
            return new Running();
        }
    }
}
