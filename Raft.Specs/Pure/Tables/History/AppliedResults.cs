using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>A result as the first node has applied it.</summary>
/// <param name="Before">The one before it. After a restore that is one of an earlier history.</param>
/// <param name="Position">Its position.</param>
/// <param name="UtcMs">Its time of day, or 0.</param>
/// <param name="Hash">The hash of the node's rows after it.</param>
/// <param name="Catalog">The catalog after it.</param>
/// <param name="Rows">All rows after it, by their stored name.</param>
/// <param name="Written">The names of the visible rows that a command has written.</param>
internal sealed record AppliedResult(
    AppliedResult? Before, long Position, long UtcMs, ulong Hash, TableCatalog Catalog,
    ImmutableDictionary<string, TableRow> Rows, List<string> Written)
{
    /// <summary>The names of those that it has removed although they did not exist.</summary>
    public List<string> Missed { get; init; } = [];

    /// <summary>This result and all before it, the latest first.</summary>
    public IEnumerable<AppliedResult> Past
    {
        get
        {
            for (var one = this; one is not null; one = one.Before)
                yield return one;
        }
    }

    public static string Text(ReadOnlyMemory<byte> json) => Encoding.UTF8.GetString(json.Span);

    public StoredTable? TableOf(string name) =>
        Catalog.Tables.FirstOrDefault(table => Convert.FromHexString(name).AsSpan().StartsWith(table.Prefix));

    /// <summary>Some rows as a user sees them: their JSON by their table and key.</summary>
    public Dictionary<string, string> Visible(ImmutableDictionary<string, TableRow> rows) => rows
        .Where(row => TableOf(row.Key) is not null)
        .ToDictionary(row => $"{TableOf(row.Key)!.Name} {Text(row.Value.Key)}", row => Text(row.Value.Json));
}

/// <summary>What the nodes of a simulation have applied, in each history. It knows nothing of backups.</summary>
internal sealed class AppliedResults
{
    private readonly Dictionary<long, AppliedResult> _all =
        new() { [0] = new(null, 0, 0, 0, TableCatalog.Empty, [], []) };

    private readonly Dictionary<long, AppliedResult> _lastOf = [];

    /// <summary>The last result of the present history.</summary>
    public AppliedResult Last { get => field ?? _all[0]; private set; }

    public void Add(long position, TableResult result, ulong hash)
    {
        if (_all.ContainsKey(position))
            return;
        var (before, written) = (_all[result.Previous], new List<string>());
        var next = before with { Before = before, Position = position, Hash = hash, Written = written, Missed = [] };
        if (result.Rows.FirstOrDefault(row => MetaRows.KindOf(row) == MetaKind.Catalog) is { } catalog)
            next = next with { Catalog = TableCatalog.Read(catalog.Value) };
        foreach (var row in result.Rows.Where(row => row.Table == TableHead.Data))
        {
            var name = Convert.ToHexString(row.Name.Span);
            if (TypedBytes.NameIn(result.Cause.Command) == "work" && next.TableOf(name) is not null)
                (!row.IsDeleted || next.Rows.ContainsKey(name) ? written : next.Missed).Add(name);
            next = next with
            {
                Rows = row.IsDeleted ? next.Rows.Remove(name) : next.Rows.SetItem(name, TableRow.Of(row)),
            };
        }

        Last = _all[position] = next with { UtcMs = result.Cause.Stamp?.UtcMs ?? 0 };
    }

    /// <summary>A restore ends a history, and begins the next after one of its results.</summary>
    public void Restore(IEnumerable<long> histories, long position)
    {
        foreach (var history in histories)
            _lastOf.TryAdd(history, Last);
        Last = _all[position];
    }

    /// <summary>The last result of a history up to a position.</summary>
    public AppliedResult UpTo(long history, long position) =>
        _lastOf.GetValueOrDefault(history, Last).Past.First(one => one.Position <= position);
}
