namespace Raft.Actors.Machines;

/// <summary>How the entries of an index follow from a row. A map has only plain ones. It is stored.</summary>
[Flags]
internal enum IndexKind : byte
{
    /// <summary>One entry, with the values of some properties of the row.</summary>
    Plain = 0,

    /// <summary>The first property is a collection, and each of its items has an entry.</summary>
    Items = 1,

    /// <summary>Each word of a text has an entry.</summary>
    Words = 2,

    IgnoresCase = 4,

    /// <summary>A property lies within another.</summary>
    Nested = 8,

    /// <summary>The property is a part of the key.</summary>
    OfKey = 16,
}

/// <summary>An index that a record declares.</summary>
/// <param name="Paths">For each of its properties, the members that lead to it from the row or the key.</param>
/// <param name="IsUnique">Whether it refuses duplicates.</param>
/// <param name="Kind">How its entries follow from a row.</param>
/// <param name="Reference">The attribute that makes it a reference, or null.</param>
internal sealed record DeclaredIndex(
    StoredMember[][] Paths, bool IsUnique, IndexKind Kind, RaftReferencesAttribute? Reference)
{
    /// <summary>The names of its properties in the code, by which a search finds it.</summary>
    public string Name { get; } = IndexedMembers.NameOf(
        Paths.Select(path => string.Join('.', path.Select(member => member.Declared.Name))), Kind);

    /// <summary>The members of the row itself that it depends on.</summary>
    public StoredMember[] Members => Kind.HasFlag(IndexKind.OfKey) ? [] : Array.ConvertAll(Paths, path => path[0]);

    /// <summary>Whether a <see cref="RaftMap{TKey, TValue}"/> can keep it too.</summary>
    public bool IsPlain => Kind == IndexKind.Plain;

    /// <summary>One of its properties in a row. It is null if a record on the way is.</summary>
    public object? ValueIn(object row, int column) =>
        Paths[column].Aggregate((object?)row, (owner, member) => owner is null ? null : member.Field.GetValue(owner));
}
