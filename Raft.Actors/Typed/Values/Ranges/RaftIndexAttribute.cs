namespace Raft.Actors.Machines;

/// <summary>
/// Declares an index, which each table and each <see cref="RaftMap{TKey, TValue}"/> of such records keeps. Mark a
/// property for <c>Seek(loan =&gt; loan.Due)</c>; an item whose property is null is not in that index. For a compound
/// index, mark the record: <c>[RaftIndex(nameof(Stage), nameof(Due))]</c>. It has all items, with nulls first.
/// </summary>
/// <remarks>
/// The properties must be stored and not computed, and have types that can be keys. Any release can add or remove an
/// index. A table can also index a nested property (<c>[RaftIndex("Address.City")]</c> on the record), a part of its
/// key (<c>[RaftIndex("key.Item2")]</c>), and the items of a <see cref="RaftList{T}"/> or <see cref="RaftSet{T}"/> that
/// is the first property of the index.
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

    /// <summary>
    /// Whether the string of a table's index is compared without its case, in searches and for
    /// <see cref="Unique"/>. It uses Unicode's case folding, and no culture.
    /// </summary>
    public bool IgnoreCase { get; init; }

    /// <summary>
    /// As <see cref="IgnoreCase"/>, for an index with several strings. It names the last of them. The earlier ones,
    /// such as a tenant, keep their case.
    /// </summary>
    public string? IgnoreCaseOf { get; init; }

    /// <summary>
    /// Whether a table's index has each word of a string, in any case, for <c>SeekWords</c>. A word is a run of letters
    /// and digits in any script.
    /// </summary>
    public bool Words { get; init; }

    internal bool RefusesDuplicates => Unique || UniqueInShard;
}
