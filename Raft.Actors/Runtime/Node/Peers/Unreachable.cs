using System.Collections.Concurrent;
using System.Collections.Immutable;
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
    private const int MostQuarantines = 10_000;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);

    // A peer that is back also connects to this process, which ends the pause. So the limit is for new nodes.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<Address, (TimeSpan Until, TimeSpan Length)> _pauses = [];
    private ImmutableDictionary<Address, TimeSpan> _quarantined = ImmutableDictionary<Address, TimeSpan>.Empty;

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

    /// <summary>Whether one side has quarantined the other, and no message has arrived from there since.</summary>
    public bool IsQuarantined(Address address) => Volatile.Read(ref _quarantined).ContainsKey(address);

    /// <summary>Only a message shows that a quarantine has ended. A connection can still be refused.</summary>
    public void HeardFrom(Address address)
    {
        // Earlier messages may still have been in a mailbox.
        if (!_quarantined.IsEmpty && _quarantined.TryGetValue(address, out var at) && clock() > at + LongestPause)
            ImmutableInterlocked.TryRemove(ref _quarantined, address, out _);
    }

    private void Quarantine(Address address) => ImmutableInterlocked.Update(
        ref _quarantined, all => (all.Count < MostQuarantines ? all : all.Clear()).SetItem(address, clock()));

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
        protected override void PreStart() =>
            Context.System.EventStream.Subscribe(Self, typeof(RemotingLifecycleEvent));

        protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case AssociationErrorEvent { IsInbound: false } failed: unreachable.Add(failed.RemoteAddress); break;
                case AssociatedEvent connected: unreachable.Remove(connected.RemoteAddress); break;
                case QuarantinedEvent other: unreachable.Quarantine(other.Address); break;
                case ThisActorSystemQuarantinedEvent by: unreachable.Quarantine(by.RemoteAddress); break;
                default: break;
            }
        }
    }
}
