using System.Runtime.CompilerServices;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>How a node's release relates to the catalog of its tables.</summary>
internal enum TableFit
{
    /// <summary>The catalog has all that the release declares.</summary>
    Fits,

    /// <summary>The release adds something, which the catalog must get before the node uses it.</summary>
    Undeclared,

    /// <summary>The release would misread the data.</summary>
    Incompatible,
}

/// <summary>A stored shape, and that of this release.</summary>
internal sealed class ShapePair(Shape stored, Shape own)
{
    public Shape Stored => stored;

    public Shape Own => own;

    /// <summary>
    /// Whether the release has all stored names, so that it can read and write complete JSON as it is.
    /// </summary>
    public bool KnowsAll { get; } = Agree(stored, own, comparesDefaults: false);

    /// <summary>Whether it also has the catalog's defaults, so that it can read incomplete JSON as it is.</summary>
    public bool IsSame { get; } = Agree(stored, own, comparesDefaults: true);

    /// <summary>Whether a sender can lack one of its properties.</summary>
    public bool HasDefaults { get; } = stored.Flatten().Any(part => part.Default is not null);

    private static bool Agree(Shape stored, Shape? own, bool comparesDefaults) =>
        own is not null && stored.HasTypeOf(own) && (!comparesDefaults || HasDefaultOf(stored, own))
        && stored.Parts.Index().All(part => Agree(
            part.Item,
            stored.Kind == ShapeKind.Collection ? own.Parts[part.Index] : own.Find(part.Item.Name, part.Item.IsChoice),
            comparesDefaults));

    private static bool HasDefaultOf(Shape stored, Shape own) => stored.Default == own.Default && !own.HasOtherFallback;
}

/// <summary>A table with all that its reads and writes look up.</summary>
/// <param name="Stored">The table.</param>
/// <param name="Key">The shapes of its keys. If the release lacks the table, both are the stored one.</param>
/// <param name="Row">The same for its rows.</param>
/// <param name="Indexes">Its indexes, each with the shapes of its properties.</param>
internal sealed record BoundTable(
    StoredTable Stored, ShapePair Key, ShapePair Row, (TableIndex Index, Shape[] Columns)[] Indexes)
{
    /// <summary>The references to its rows.</summary>
    public TableIndex[] Referrers { get; private init; } = [];

    public static BoundTable Of(TableCatalog catalog, StoredTable table, Shape ownRoot)
    {
        var stored = catalog.Root.Find(table.Name)!;
        var own = ownRoot.Find(table.Name) ?? stored;
        var indexes = catalog.Indexes.Where(index => index.Table == table.Name)
            .Select(index => (index, index.ValuesIn(stored).Select(value => value!).ToArray()));
        return new(table, Pair(0), Pair(1), [.. indexes])
        {
            Referrers = [.. catalog.Indexes.Where(index => index.Parent == table.Name)],
        };

        ShapePair Pair(int part) => new(stored.Parts[part] with { Name = table.Name }, own.Parts[part]);
    }

    /// <summary>The key in <see cref="TableHead.Data"/> of the row with some <see cref="KeyBytes"/>.</summary>
    public Row KeyOf(ReadOnlySpan<byte> key) =>
        Storage.State.Row.Key(TableHead.Data, (byte[])[.. Stored.Prefix, .. key]);

    /// <summary>The <see cref="KeyBytes"/> of one of its rows.</summary>
    public ReadOnlyMemory<byte> KeyIn(Row row) => row.Name[Stored.Prefix.Length..];

    /// <summary>The JSON of a row with exactly the properties that the catalog has now.</summary>
    public ReadOnlyMemory<byte> Complete(TableRow row) =>
        row.Revision >= Stored.Revision ? row.Json : StoredJson.Complete(row.Json, Row.Stored, row.Revision);
}

/// <summary>One revision of the catalog, as this release sees it. It is immutable.</summary>
internal sealed class CatalogBinding
{
    private readonly Dictionary<string, BoundTable> _tables = [];
    private readonly Dictionary<long, BoundTable> _byId = [];
    private readonly Dictionary<(MessageKind, string), ShapePair> _messages = [];

    public CatalogBinding(TableCatalog catalog, TableSchema release)
    {
        var schema = release.For(catalog);
        (Catalog, Release, Schema) = (catalog, release, schema);
        (Declared, var differences) = CatalogMerge.Of(catalog, release);
        (Mismatch, HasFacts) = (CatalogAdvice.For(differences, catalog), CatalogFacts.ExistIn(catalog));
        (WithOwnFacts, HasTooManyFacts) = !differences.IsEmpty ? (catalog, false) : CatalogFacts.Learn(
            CatalogReplies.Learn(Removals.Learn(Declared, release), schema.Replies), schema.Root);
        Fit = Mismatch is not null ? TableFit.Incompatible
            : ReferenceEquals(Declared, catalog) ? TableFit.Fits : TableFit.Undeclared;
        foreach (var table in catalog.Tables)
            _byId[table.Id] = _tables[table.Name] = BoundTable.Of(catalog, table, schema.Root);
        foreach (var (kind, own) in Enum.GetValues<MessageKind>().SelectMany(_ => schema.Root.Parts, ValueTuple.Create))
        {
            var group = TableSchema.GroupOf(own);
            if (group == TableSchema.NameOf(kind, "") && catalog.Root.Find(own.Name) is { } stored)
                _messages[(kind, own.Name[group.Length..])] = new(stored, own);
        }
    }

    public TableCatalog Catalog { get; }

    /// <summary>What the release declares, with all its stages.</summary>
    public TableSchema Release { get; }

    /// <summary>The stage that it declares to this catalog.</summary>
    public TableSchema Schema { get; }

    /// <summary>The catalog with the additions of this release.</summary>
    public TableCatalog Declared { get; }

    /// <summary>The revision of the latest stored property that this release has, if it lacks any; or null.</summary>
    public long? KnowsUpTo => LatestKnown.Value;

    private StrongBox<long?> LatestKnown => field ??= new(FindLatestKnown());

    /// <summary>
    /// The same with what it records when it leads: its replies, removals and <see cref="CatalogFacts"/>.
    /// </summary>
    public TableCatalog WithOwnFacts { get; }

    public OlderMessages OlderMessages => field ??= new(Catalog, Mismatch is null ? Declared : Catalog, Schema);

    public bool HasFacts { get; }

    /// <summary>Whether <see cref="WithOwnFacts"/> lacks the facts of this release, because of their size.</summary>
    public bool HasTooManyFacts { get; }

    public TableFit Fit { get; }

    /// <summary>Why the release is incompatible, with the remedies; or null.</summary>
    public string? Mismatch { get; }

    public BoundTable this[string table] => _tables[table];

    /// <summary>The table of a row in <see cref="TableHead.Data"/>; null if it is hidden or gone.</summary>
    public BoundTable? TableOf(Row row) => _byId.GetValueOrDefault(new CompactReader(row.Name).Number());

    /// <summary>Whether a table is in the catalog, and not the hidden one of a copy.</summary>
    public bool Has(BoundTable table) => _byId.ContainsKey(table.Stored.Id);

    /// <summary>The shapes of a message that this release handles.</summary>
    public ShapePair this[MessageKind kind, string name] => _messages[(kind, name)];

    /// <summary>The binding after the rows of a result, or of a whole state.</summary>
    public CatalogBinding After(Row[] rows, long position) =>
        CatalogFacts.After(Catalog, HasFacts, rows, position) is var next && ReferenceEquals(next, Catalog)
            ? this
            : new(next, Release);

    /// <exception cref="CommandFailedException">This release must run no handler.</exception>
    public void CheckFits()
    {
        if (Fit != TableFit.Fits)
            throw TableFailure.NotNow(Mismatch is null
                ? "the catalog of the tables does not have this node's release yet"
                : $"this node's release would misread the tables: {Mismatch}");
    }

    private long? FindLatestKnown() => Catalog.Tables
        .SelectMany(table => ReplyFit.Pairs(Catalog.Root.Find(table.Name), Schema.Root.Find(table.Name), ""))
        .Where(two => two.One is not null).ToList() is var parts && parts.Exists(two => two.Other is null)
        ? parts.Max(two => two.Other is null ? 0 : two.One!.Since)
        : null;
}
