using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>Where a copy writes. Any build can erase it, and its own build knows the rest from its code.</summary>
/// <param name="Build">The build whose functions fill it.</param>
/// <param name="Revision">The revision of the catalog that has reserved the ids.</param>
/// <param name="FirstId">The id of the first table. Those of the others follow, and then those of the indexes.</param>
/// <param name="Tables">The number of tables.</param>
/// <param name="Indexes">The number of indexes.</param>
internal sealed record CopyPlace(long Build, long Revision, long FirstId, int Tables, int Indexes)
{
    public static CopyPlace Read(ref CompactReader from) =>
        new(from.Number(), from.Number(), from.Number(), (int)from.Number(), (int)from.Number());

    public CompactWriter WriteTo(CompactWriter to) =>
        to.Number(Build).Number(Revision).Number(FirstId).Number(Tables).Number(Indexes);
}

/// <summary>The tables that a copy fills. Nothing else sees them, because the catalog lacks them.</summary>
internal sealed class HiddenTables
{
    private readonly Dictionary<string, BoundTable> _bound;

    /// <param name="schema">The release after the switch.</param>
    /// <param name="names">The names of the tables.</param>
    /// <param name="place">Their ids.</param>
    public HiddenTables(TableSchema schema, ImmutableArray<string> names, CopyPlace place)
    {
        var before = TableCatalog.Empty with { Revision = place.Revision - 1, LastId = place.FirstId - 1 };
        var shapes = names.Select(name => schema.DeclaredRoot.Find(name)!.AddedAt(place.Revision));
        Catalog = before.Next(
            before.Root with { Parts = [.. shapes] }, schema.Indexes.Where(index => names.Contains(index.Table)));
        _bound = Catalog.Tables.ToDictionary(table => table.Name, table => BoundTable.Of(Catalog, table, schema.Root));
    }

    /// <summary>A catalog that has only these tables.</summary>
    public TableCatalog Catalog { get; }

    public BoundTable this[string table] => _bound[table];
}
