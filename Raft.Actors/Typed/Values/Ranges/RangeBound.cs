namespace Raft.Actors.Machines;

/// <summary>The methods that narrow a <see cref="RaftRange{TKey, TItem}"/>.</summary>
internal enum BoundKind
{
    From,
    After,
    Through,
    Before,
    At,
    Under,
    StartingWith,
}

/// <summary>A bound as data, for a range that cannot search with a function.</summary>
internal readonly record struct RangeBound(BoundKind Kind, object Value, Type Type);
