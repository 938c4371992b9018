using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The public form of a <see cref="TableScan"/>.</summary>
/// <param name="scan">Its positions.</param>
/// <param name="itemAt">Returns the item at one of them.</param>
internal sealed class TableRange<TBound, TItem>(TableScan scan, Func<TableScan, Row, TItem> itemAt)
    : RaftRange<TBound, TItem>
{
    public TableScan Scan => scan;

    private protected override int? KnownCount => checked((int?)scan.StoredCount());

    public override RaftRange<TBound, TItem> Descending() => With<TBound>(scan with { IsDescending = true });

    public override RaftPage<TItem> Page(int size, string? token = null)
    {
        CheckPageSize(size);
        var (items, last) = (new List<TItem>(), default(Row));
        foreach (var position in (string.IsNullOrEmpty(token) ? scan : scan.Beyond(token)).Positions())
        {
            if (items.Count == size)
                return new(new(items), scan.TokenOf(last!));
            items.Add(itemAt(scan, last = position));
        }

        return new(new(items), null);
    }

    public override int Count() => KnownCount ?? checked((int)scan.Pass(long.MaxValue).Count);

    public override IEnumerator<TItem> GetEnumerator() =>
        scan.Positions().Select(position => itemAt(scan, position)).GetEnumerator();

    internal override RaftRange<TBound, TKey> KeysBy<TKey>(Func<TItem, TKey> keyOf) =>
        new TableRange<TBound, TKey>(scan, static (from, position) => (TKey)from.KeyAt(position));

    internal override RaftRange<TRest, TItem> Match<TRest>(
        RangeBound bound, Func<TBound, int> sideOf, Func<TBound, TRest> restOf) => With<TRest>(scan.Narrow(bound));

    private protected override (int Skipped, RaftRange<TBound, TItem> Others) Pass(int count)
    {
        var (passed, rest) = scan.Pass(count);
        return ((int)passed, With<TBound>(rest));
    }

    private protected override RaftRange<TBound, TItem> Limit(RangeBound bound, Func<TBound, int> sideOf) =>
        With<TBound>(scan.Narrow(bound));

    private TableRange<TOther, TItem> With<TOther>(TableScan other) => new(other, itemAt);
}
