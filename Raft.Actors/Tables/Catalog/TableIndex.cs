using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>An index of a table.</summary>
/// <param name="Table">The name of the table.</param>
/// <param name="Columns">The stored names of its properties. Those of a nested one are joined by dots.</param>
/// <param name="IsUnique">Whether it refuses duplicates.</param>
/// <param name="Id">The prefix of its entries, once the catalog has it. Each build gets a new one.</param>
/// <param name="Kind">How its entries follow from a row.</param>
/// <param name="Parent">For a reference: the table in which each of its values is a key. Otherwise null.</param>
internal sealed record TableIndex(
    string Table, ImmutableArray<string> Columns, bool IsUnique, long Id = 0, IndexKind Kind = IndexKind.Plain,
    string? Parent = null)
{
    // The byte after the columns has these two, and the kind between them.
    private const int UniqueBit = 1, ParentBit = 64;

    /// <summary>What tells its order from the others of its table, such as <c>Stage,Due</c>.</summary>
    public string Order { get; } = OrderOf(Columns, Kind);

    /// <summary>What identifies it, such as <c>orders:Stage,Due</c> or <c>users:Email:ignore-case:unique</c>.</summary>
    public string Name { get; } = $"{Table}:{OrderOf(Columns, Kind)}{(IsUnique ? ":unique" : "")}"
        + (Parent is null ? "" : $":references-{Parent}");

    /// <summary>For each column, the names that lead to it from the row or the key.</summary>
    public ImmutableArray<string[]> Paths { get; } =
        [.. Columns.Select(column => Kind.HasFlag(IndexKind.Nested) ? column.Split('.') : [column])];

    /// <summary>Whether it can refuse a row because of others.</summary>
    public bool HasRules => IsUnique || Parent is not null;

    public bool HasSeveralEntries => Is(IndexKind.Items) || Is(IndexKind.Words);

    /// <summary>Whether nodes below <see cref="Protocol.FeatureLevel.SafeDefaults"/> could not read it.</summary>
    public bool NeedsLevel => Kind != IndexKind.Plain || Parent is not null;

    public string WhyTooEarly => $"the index {Name} needs RaftAkka 0.9.0 on all members. Upgrade the library first, in "
        + "a release without that index.";

    public static TableIndex Read(ref CompactReader from)
    {
        var (table, columns, bits) = (from.Text(), from.Texts(), from.UpTo((2 * ParentBit) - 1));
        return new(
            table, columns, (bits & UniqueBit) != 0, from.Number(), (IndexKind)(bits % ParentBit / 2),
            bits >= ParentBit ? from.Text() : null);
    }

    public void WriteTo(CompactWriter to)
    {
        var bits = (IsUnique ? UniqueBit : 0) | (2 * (int)Kind) | (Parent is null ? 0 : ParentBit);
        to.Text(Table).Texts(Columns).Byte((byte)bits).Number(Id);
        if (Parent is not null)
            to.Text(Parent);
    }

    public bool Is(IndexKind kind) => (Kind & kind) != 0;

    /// <summary>The position of the one value whose case it folds, or -1. The earlier ones are its scope.</summary>
    /// <param name="values">The shapes of all its values, or of the last ones.</param>
    public int FoldedIn(ReadOnlySpan<Shape> values)
    {
        var at = Is(IndexKind.IgnoresCase | IndexKind.Words) ? values.Length - 1 : -1;
        while (at >= 0 && values[at] is not { Kind: ShapeKind.Atom, Type: nameof(String) })
            at--;
        return at;
    }

    /// <summary>Whether it keeps all rules of another index of the same values.</summary>
    public bool Enforces(TableIndex other) =>
        (IsUnique || !other.IsUnique) && (other.Parent is null || other.Parent == Parent);

    /// <summary>Whether both are the same reference, although one may be unique too.</summary>
    public bool IsSameReference(TableIndex other) =>
        Parent is not null && (Table, Order, Parent) == (other.Table, other.Order, other.Parent);

    /// <summary>The shapes of its values in a table, with null for one that the table lacks.</summary>
    public IEnumerable<Shape?> ValuesIn(Shape? table) => Columns.Select((_, at) =>
        FormsIn(table).Select(form => ValueIn(form, at)).FirstOrDefault(found => found is not null));

    /// <summary>The records in which its paths begin: the key, or all forms of a row.</summary>
    public IEnumerable<Shape> FormsIn(Shape? table) =>
        Is(IndexKind.OfKey) ? table?.Parts.Take(1) ?? [] : TableCatalog.VariantsOf(table);

    /// <summary>The shape of one value in such a record, or null. For a collection, it is that of an item.</summary>
    public Shape? ValueIn(Shape form, int column)
    {
        var property = Paths[column].Aggregate((Shape?)form, (record, name) => record?.Find(name));
        return column > 0 || !Is(IndexKind.Items) ? property
            : property is { Kind: ShapeKind.Collection, Parts: [var item] } ? item : null;
    }

    /// <summary>Whether its table in a root has all its values, and those have an order.</summary>
    public bool Fits(Shape root) => !Table.Contains(':', StringComparison.Ordinal)
        && ValuesIn(root.Find(Table)).All(value => value is not null && KeyBytes.Supports(value)
            && (!Is(IndexKind.Words) || (Columns.Length == 1 && FoldedIn([value]) == 0)))
        && FitsParent(root);

    /// <summary>Whether it is no reference, or one whose values have the bytes of their parent's keys.</summary>
    public bool FitsParent(Shape root) => Parent is null
        || (root.Find(Parent) is { Kind: ShapeKind.Collection, Parts: [var key, _] }
            && ValuesIn(root.Find(Table)).ToList() is [{ } value]
            && TableCatalog.LayoutOf(key) == TableCatalog.LayoutOf(value with { Name = "" }));

    private static string OrderOf(ImmutableArray<string> columns, IndexKind kind) =>
        (kind.HasFlag(IndexKind.OfKey) ? IndexedMembers.KeyPath : "") + string.Join(',', columns)
        + (kind.HasFlag(IndexKind.Words) ? ":words" : kind.HasFlag(IndexKind.IgnoresCase) ? ":ignore-case" : "");
}
