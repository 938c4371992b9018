using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>Where a copy writes. Any build can erase it, and its own build knows the rest from its code.</summary>
/// <param name="Build">The build whose functions fill it.</param>
/// <param name="Revision">The revision of the catalog that has reserved the ids.</param>
/// <param name="FirstId">The id of the first table. Those of the others follow, and then those of the indexes.</param>
/// <param name="Tables">The number of tables.</param>
/// <param name="Indexes">The number of indexes that it writes.</param>
internal sealed record CopyPlace(long Build, long Revision, long FirstId, int Tables, int Indexes)
{
    // Version 0.8.0 knows only the first two.
    private const byte None = 0, Plain = 1, WithKept = 2;

    /// <summary>The stored indexes that the new tables take over: see <see cref="KeptIndexes"/>.</summary>
    public ImmutableArray<(string Name, long Id)> Kept { get; init; } = [];

    public static CopyPlace? Read(ref CompactReader from) => from.UpTo(WithKept) is not None and var form
        ? new(from.Number(), from.Number(), from.Number(), (int)from.Number(), (int)from.Number())
        {
            Kept = form == WithKept ? from.List((ref rest) => (rest.Text(), rest.Number())) : [],
        }
        : null;

    public static void Write(CompactWriter to, CopyPlace? place)
    {
        to.Byte(place is null ? None : place.Kept.IsEmpty ? Plain : WithKept);
        if (place is not null)
            to.Number(place.Build).Number(place.Revision).Number(place.FirstId).Number(place.Tables)
                .Number(place.Indexes);
        if (place is { Kept.IsEmpty: false })
            to.List(place.Kept, (rest, index) => rest.Text(index.Name).Number(index.Id));
    }

    public bool Keeps(TableIndex index) => Kept.Contains((index.Name, index.Id));

    public bool Equals(CopyPlace? other) => other is not null && Kept.SequenceEqual(other.Kept)
        && (Build, Revision, FirstId, Tables, Indexes)
            == (other.Build, other.Revision, other.FirstId, other.Tables, other.Indexes);

    public override int GetHashCode() => (int)FirstId;
}

/// <summary>The tables that a copy fills. Nothing else sees them, because the catalog lacks them.</summary>
internal sealed class HiddenTables
{
    private readonly Dictionary<string, BoundTable> _bound = [], _kept = [];

    /// <param name="schema">The release after the switch.</param>
    /// <param name="names">The names of the tables.</param>
    /// <param name="place">Their ids.</param>
    public HiddenTables(TableSchema schema, ImmutableArray<string> names, CopyPlace place)
    {
        var before = TableCatalog.Empty with { Revision = place.Revision - 1, LastId = place.FirstId - 1 };
        var shapes = names.Select(name => schema.DeclaredRoot.Find(name)!.AddedAt(place.Revision));
        var indexes = schema.Indexes.Where(index => names.Contains(index.Table))
            .Select(index => index with { Id = place.Kept.FirstOrDefault(kept => kept.Name == index.Name).Id });
        Catalog = before.Next(before.Root with { Parts = [.. shapes] }, indexes);
        foreach (var table in Catalog.Tables.Select(table => BoundTable.Of(Catalog, table, schema.Root)))
        {
            var isKept = table.Indexes.ToLookup(one => place.Keeps(one.Index));
            _bound[table.Stored.Name] = table with { Indexes = [.. isKept[false]] };
            _kept[table.Stored.Name] = table with { Indexes = [.. isKept[true]] };
        }
    }

    /// <summary>A catalog that has only these tables.</summary>
    public TableCatalog Catalog { get; }

    /// <summary>A table with the indexes that the copy writes.</summary>
    public BoundTable this[string table] => _bound[table];

    /// <summary>The same with those that it takes over. The old table keeps them up to date until the switch.</summary>
    public BoundTable WithKeptIndexes(string table) => _kept[table];
}
