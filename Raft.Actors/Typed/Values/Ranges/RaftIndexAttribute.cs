namespace Raft.Actors.Machines;

/// <summary>
/// Declares an index, which each table and each <see cref="RaftMap{TKey, TValue}"/> of such records keeps. Mark a
/// property for <c>Seek(loan =&gt; loan.Due)</c>; an item whose property is null is not in that index. For a compound
/// index, mark the record: <c>[RaftIndex(nameof(Stage), nameof(Due))]</c>. It has all items, with nulls first.
/// </summary>
/// <remarks>
/// The properties must be stored and not computed, and have types that can be keys. Any release can add or remove an
/// index.
/// </remarks>
[AttributeUsage(
    AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Class
    | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RaftIndexAttribute : Attribute
{
    /// <summary>Declares an index of the marked property.</summary>
    public RaftIndexAttribute() => Properties = [];

    /// <summary>Declares an index of the marked record.</summary>
    /// <param name="properties">The names of one to four properties, by which it is sorted in turn.</param>
    public RaftIndexAttribute(params string[] properties) => Properties = properties;

    /// <summary>The names of the properties, if a record is marked.</summary>
    public IReadOnlyList<string> Properties { get; }

    /// <summary>
    /// Whether a command fails if it gives two rows of a table the same values. A row with a null in one of the
    /// properties never collides. A <see cref="RaftMap{TKey, TValue}"/> does not support this, and a set of shards
    /// needs <see cref="UniqueInShard"/>.
    /// </summary>
    public bool Unique { get; init; }

    /// <summary>
    /// As <see cref="Unique"/>, but rows in different shards may have the same values. The two are the same stored
    /// index, so any release can replace one by the other.
    /// </summary>
    public bool UniqueInShard { get; init; }

    internal bool RefusesDuplicates => Unique || UniqueInShard;
}
