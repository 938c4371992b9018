using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;

namespace Raft.Actors.Node;

/// <summary>
/// The addresses to which Akka.Remote could not connect. They get no messages for a moment: each attempt writes several
/// log lines, and Akka.Remote makes one for every message to a quarantined address.
/// </summary>
/// <param name="clock">The monotonic clock.</param>
internal sealed class Unreachable(Func<TimeSpan> clock) : IExtension
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);

    // A peer that is back also connects to this process, which ends the pause. So the limit is for new nodes.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<Address, (TimeSpan Until, TimeSpan Length)> _pauses = [];

    /// <summary>The addresses for all groups of an actor system.</summary>
    public static Unreachable Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>The actor that gets the events of Akka.Remote.</summary>
    public Props Watcher() => Props.Create(() => new Watch(this));

    /// <summary>Whether the address gets no messages now.</summary>
    public bool Has(Address address) => _pauses.TryGetValue(address, out var pause) && clock() < pause.Until;

    /// <summary>An attempt to connect has failed. Each pause is longer than the one before.</summary>
    public void Add(Address address) => _pauses.AddOrUpdate(
        address,
        static (_, now) => (now + FirstPause, FirstPause),
        static (_, last, now) =>
        {
            if (now < last.Until)
                return last;                        // an attempt can report more than one error
            var length = last.Length * 2 < LongestPause ? last.Length * 2 : LongestPause;
            return (now + length, length);
        },
        clock());

    /// <summary>There is a connection with the address.</summary>
    public void Remove(Address address) => _pauses.TryRemove(address, out _);

    private sealed class Provider : ExtensionIdProvider<Unreachable>
    {
        public static readonly Provider Instance = new();

        public override Unreachable CreateExtension(ExtendedActorSystem system)
        {
            var unreachable = new Unreachable(() => system.Scheduler.MonotonicClock);
            system.SystemActorOf(unreachable.Watcher(), "raft-unreachable");
            return unreachable;
        }
    }

    private sealed class Watch(Unreachable unreachable) : UntypedActor
    {
        protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(AssociationEvent));

        protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case AssociationErrorEvent { IsInbound: false } failed: unreachable.Add(failed.RemoteAddress); break;
                case AssociatedEvent connected: unreachable.Remove(connected.RemoteAddress); break;
                default: break;
            }
        }
    }
}
