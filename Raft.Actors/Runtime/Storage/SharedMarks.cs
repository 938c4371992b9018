using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Threads;

namespace Raft.Actors.Storage;

/// <summary>A high-water mark that may wait for those of other nodes, to share their transaction.</summary>
/// <param name="Owner">The persistence id of the node.</param>
/// <param name="Mark">The mark.</param>
/// <param name="Pause">The time from the last transaction to the one with this mark.</param>
/// <param name="Done">Gets the exception or null, on the thread of the store.</param>
internal sealed record SharedMark(string Owner, HighWaterMark Mark, TimeSpan Pause, Action<Exception?> Done)
    : INoSerializationVerificationNeeded;

/// <summary>The marks that wait in a <see cref="SqliteSnapshotStore"/>: at most one of each node.</summary>
internal sealed class SharedMarks
{
    private static readonly ConditionalWeakTable<IActorRef, SharedMarks> Stores = [];

    private readonly ITimer _timer;
    private List<SharedMark> _waiting = [];
    private long _takenAt;
    private int _nodes;

    private SharedMarks(IActorRef store) => _timer = TimerThread.Shared.CreateTimer(
        _ => store.Tell(new MarksDue(), ActorRefs.NoSender), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Whether several running nodes use the store. Any thread can read it.</summary>
    public bool HasSeveralNodes => Volatile.Read(ref _nodes) > 1;

    /// <summary>The marks of a store's actor.</summary>
    public static SharedMarks Of(IActorRef store) => Stores.GetValue(store, static actor => new(actor));

    /// <summary>A node has started. Any thread can call it.</summary>
    public void Join() => Interlocked.Increment(ref _nodes);

    /// <summary>A node has stopped. Any thread can call it.</summary>
    public void Leave() => Interlocked.Decrement(ref _nodes);

    /// <summary>Adds a mark. The store gets <see cref="MarksDue"/> after its pause.</summary>
    public void Add(SharedMark mark)
    {
        var left = mark.Pause - TimerThread.Shared.GetElapsedTime(_takenAt);
        if (_waiting.TrueForAll(other => mark.Pause < other.Pause))
            _timer.Change(left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        _waiting.Add(mark);
    }

    /// <summary>Removes the marks for the next transaction. Returns null if there are none.</summary>
    public List<SharedMark>? Take()
    {
        if (_waiting is not { Count: > 0 } taken)
            return null;
        (_waiting, _takenAt) = ([], TimerThread.Shared.GetTimestamp());
        _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        return taken;
    }

    /// <summary>The pause is over.</summary>
    internal sealed record MarksDue : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;
}
