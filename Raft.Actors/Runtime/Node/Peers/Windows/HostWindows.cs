using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Protocol;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>
/// Gives each other host one <see cref="HostWindow{TRoute}"/>. Its probes are Akka's <see cref="Identify"/>, which
/// every version and every transport answers. Any thread may use this class.
/// </summary>
internal sealed class HostWindows : IExtension
{
    private readonly ConcurrentDictionary<Address, Host> _hosts = [];
    private readonly ExtendedActorSystem _system;
    private readonly Bundles _bundles;
    private readonly IActorRef _listener = ActorRefs.Nobody;
    private long _probes;

    private HostWindows(ExtendedActorSystem system)
    {
        (_system, _bundles) = (system, Bundles.Of(system));
        if (!system.Provider.DefaultAddress.HasGlobalScope)
            return;
        _listener = system.SystemActorOf(
            Props.Create(() => new Listener(this)).WithDispatcher(NodeThreads.DispatcherOf(system)), "raft-windows");
        system.EventStream.Subscribe(_listener, typeof(AssociationEvent));
    }

    private TimeSpan Now => _system.Scheduler.HighResMonotonicClock;

    public static HostWindows Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Sends a message to a node of a group, or to its caller. One with data may have to wait.</summary>
    /// <remarks>Without a group it goes in no bundle, which only a node's own messages can use.</remarks>
    public void Send(string? group, IActorRef to, object message, IActorRef sender)
    {
        if (to.IsRemote() && message is PeerEnvelope { Message: AppendEntries or InstallSnapshot }
            or ClientCall or CallBatch or ClientReturn or ReturnBatch or AnswerPart)
            _hosts.GetOrAdd(to.Path.Address, static (address, all) => new(all, address), this)
                .Send(new(group, to, sender, message is PeerEnvelope), message);
        else
            Pass(group, to, message, sender);
    }

    private void Pass(string? group, IActorRef to, object message, IActorRef sender)
    {
        if (group is null)
            to.Tell(message, sender);
        else
            _bundles.Send(group, to, message, sender);
    }

    private readonly record struct Route(string? Group, IActorRef To, IActorRef Sender, bool IsOfLeader = false);

    private sealed class Host
    {
        private readonly Queue<(Route Route, object Message)> _released = [];
        private readonly HostWindows _all;
        private readonly HostWindow<Route> _window;
        private readonly Route _probeRoute;
        private bool _isSending;

        public Host(HostWindows all, Address address)
        {
            // That actor needs no thread of the pool. If the host lacks it, Akka responds in its place.
            var reader = all._system.Provider.ResolveActorRef($"{address}/system/{BundleReader.Name}");
            (_all, _probeRoute) = (all, new("", reader, all._listener));
            _window = new((route, message) => _released.Enqueue((route, message)), Probe);
        }

        public void Send(Route route, object message)
        {
            lock (_released)
                _window.Send(route, message, _all.Now);
            SendReleased();
        }

        public void Confirmed(long number)
        {
            lock (_released)
                _window.Confirmed(number, _all.Now);
            SendReleased();
        }

        private long Probe()
        {
            var number = Interlocked.Increment(ref _all._probes);
            _released.Enqueue((_probeRoute, new Identify(number)));
            return number;
        }

        /// <summary>One thread at a time keeps the order. It holds no lock, as Akka.Remote may run on it.</summary>
        private void SendReleased()
        {
            while (Take() is var ((group, to, sender, _), message))
            {
                try
                {
                    if (message is Identify probe)
                        _all._bundles.SendBehind(to, probe, sender);
                    else
                        _all.Pass(group, to, message, sender);
                }
                finally
                {
                    Volatile.Write(ref _isSending, false);
                }
            }
        }

        private (Route Route, object Message)? Take()
        {
            lock (_released)
            {
                if (_isSending || !_released.TryDequeue(out var next))
                    return null;
                _isSending = true;
                return next;
            }
        }
    }

    private sealed class Listener(HostWindows all) : UntypedActor
    {
        protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ActorIdentity { MessageId: long number }:
                    foreach (var (_, host) in all._hosts)       // a response in place of an actor has no sender
                        host.Confirmed(number);
                    break;
                // What waits is lost with the connection, as it would be in Akka.Remote's own queue.
                case AssociationEvent ended and not AssociatedEvent:
                    all._hosts.TryRemove(ended.RemoteAddress, out _);
                    break;
                default: break;
            }
        }
    }

    private sealed class Provider : ExtensionIdProvider<HostWindows>
    {
        public static readonly Provider Instance = new();

        public override HostWindows CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
