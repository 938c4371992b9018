using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>A container. It is immutable, so a snapshot can use the same objects.</summary>
/// <param name="WrittenAt">The position of the last write in the log.</param>
internal abstract record Container(long WrittenAt)
{
    /// <summary>The end of an entry without a time to live.</summary>
    public const long Never = long.MaxValue;

    /// <summary>The approximate memory of an item besides its bytes: its arrays, and its nodes in the trees.</summary>
    public const int ItemOverhead = 320, ListItemOverhead = 80;

    /// <summary>The approximate memory of the items.</summary>
    public abstract long Bytes { get; }

    /// <summary>The name of the kind, for refusals.</summary>
    public abstract string Kind { get; }

    /// <summary>Whether the container is empty. Empty containers are not stored.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>The hash of all that an image has of the container.</summary>
    public abstract ulong Hash { get; }

    /// <summary>The cluster's time at which the first entry expires, in milliseconds, or <see cref="Never"/>.</summary>
    public virtual long FirstExpiryMs => Never;

    /// <summary>Whether all entries have expired.</summary>
    public virtual bool IsOver(long clockMs) => false;

    /// <summary>Removes the entry that expires first. Returns null if there is no other one.</summary>
    public virtual Container? WithoutFirstExpiry() => this;
}

/// <summary>A value.</summary>
internal sealed record ValueContainer(long WrittenAt, ReadOnlyMemory<byte> Value, long UntilMs = Container.Never)
    : Container(WrittenAt)
{
    public override string Kind => "a value";

    public override long Bytes => Value.Length;

    public override bool IsEmpty => false;

    public override ulong Hash => FieldHash.Empty.And(WrittenAt).And(Value.Span).And(UntilMs).Value;

    public override long FirstExpiryMs => UntilMs;

    public override bool IsOver(long clockMs) => UntilMs <= clockMs;

    public override Container? WithoutFirstExpiry() => null;
}

/// <summary>A lock. Its time may be over.</summary>
/// <param name="WrittenAt">The position of the last write in the log.</param>
/// <param name="Owner">The owner.</param>
/// <param name="Token">The position at which the owner acquired it.</param>
/// <param name="UntilMs">The cluster's time at which it expires, in milliseconds.</param>
/// <param name="Queue">The waiting owners, in order.</param>
internal sealed record LockContainer(
    long WrittenAt, string Owner, long Token, long UntilMs, ImmutableList<LockWaiter> Queue) : Container(WrittenAt)
{
    public override string Kind => "a lock";

    public override long Bytes => (1L + Queue.Count) * ItemOverhead;

    public override bool IsEmpty => false;

    public override ulong Hash => Queue.Aggregate(
        FieldHash.Empty.And(WrittenAt).And(Owner).And(Token).And(UntilMs),
        static (hash, waiter) => hash.And(waiter.Owner).And(waiter.UntilMs)).Value;
}

/// <summary>An owner that waits for a lock.</summary>
/// <param name="Owner">The owner.</param>
/// <param name="UntilMs">
/// The cluster's time at which its place in the queue expires, in milliseconds. Another request of the owner extends
/// it.
/// </param>
internal sealed record LockWaiter(string Owner, long UntilMs);
