using Akka.Actor;

namespace Raft.Actors.Client;

/// <summary>
/// Estimates the bytes of the changes in the mailbox of a subscriber: if it has n messages, at most the last n changes
/// are among them.
/// </summary>
internal sealed class SubscriberBacklog(IActorRef subscriber)
{
    private const long MaxBytes = 64L << 20;

    private readonly Queue<long> _sizes = new();
    private long _bytes;

    /// <summary>Whether the subscriber has missed a change, and does not know it yet.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Returns whether a change may be sent.</summary>
    public bool Admits(long bytes)
    {
        if (HasGap |= Waiting() >= MaxBytes)
            return false;
        _sizes.Enqueue(bytes);
        _bytes += bytes;
        return true;
    }

    /// <summary>Ends a gap if the mailbox has room again. Then the subscriber must hear of it.</summary>
    public bool EndsGap()
    {
        if (!HasGap || Waiting() > MaxBytes / 2)
            return false;
        HasGap = false;
        return true;
    }

    private long Waiting()
    {
        var count = (subscriber as ActorRefWithCell)?.Underlying.NumberOfMessages ?? 0;
        while (_sizes.Count > count)
            _bytes -= _sizes.Dequeue();
        return _bytes;
    }
}
