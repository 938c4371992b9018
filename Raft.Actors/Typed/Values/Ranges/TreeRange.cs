namespace Raft.Actors.Machines;

/// <summary>
/// A range of a <see cref="SortedTree{TKey, TValue}"/>. The tree's keys are called positions here, because a user's
/// bounds may apply to only a part of them. All bounds together are one function, which tells on which side of the
/// range a position lies: negative before it, 0 within it, and positive after it.
/// </summary>
internal sealed record TreeRange<TPosition, TValue, TItem>(
    SortedTree<TPosition, TValue> Tree, Func<TPosition, TValue, TItem> ItemOf, PageTokens<TPosition> Tokens)
{
    private Func<TPosition, int> SideOf { get; init; } = _ => 0;

    /// <summary>Only the bounds that say which list this is. A token outside them is from another list.</summary>
    private Func<TPosition, int> SideOfList { get; init; } = _ => 0;

    /// <summary>The positions that an upper bound leaves out, although they lie below it.</summary>
    private Func<TPosition, bool> IsInGap { get; init; } = _ => false;

    private bool IsDescending { get; init; }

    private int? PrefixLength { get; init; }

    /// <summary>The public form of this range, whose bounds apply to a part of the position.</summary>
    public RaftRange<TKey, TItem> By<TKey>(Func<TPosition, TKey> keyOf) => new Keyed<TKey>(this, keyOf);

    // The inner bound may look at the rest of a tuple, which is sorted only within the outer one.
    private static Func<TPosition, int> Narrow(Func<TPosition, int> outer, Func<TPosition, int> inner) =>
        position => outer(position) is not 0 and var side ? side : inner(position);

    private IEnumerable<KeyValuePair<TPosition, TValue>> Entries(Func<TPosition, int> sideOf) =>
        Tree.Items(sideOf, IsDescending).Where(entry => !IsInGap(entry.Key));

    private RaftPage<TItem> Page(int size, string? token)
    {
        var sideOf = string.IsNullOrEmpty(token) ? SideOf : Narrow(SideOf, Beyond(token));
        var found = Entries(sideOf).Take(size + 1).ToList();
        var next = found.Count > size ? Tokens.Write(found[size - 1].Key, IsDescending, PrefixLength) : null;
        return new(new(found.Take(size).Select(entry => ItemOf(entry.Key, entry.Value))), next);
    }

    private Func<TPosition, int> Beyond(string token)
    {
        var last = Tokens.Read(token, IsDescending, PrefixLength);
        if (SideOfList(last) != 0)
            throw new InvalidPageTokenException();
        return After(last);
    }

    private Func<TPosition, int> After(TPosition last)
    {
        var order = KeyOrder.Of<TPosition>();
        if (IsDescending)
            return position => order.Compare(position, last) < 0 ? 0 : 1;
        return position => order.Compare(position, last) > 0 ? 0 : -1;
    }

    private sealed class Keyed<TKey>(TreeRange<TPosition, TValue, TItem> range, Func<TPosition, TKey> keyOf)
        : RaftRange<TKey, TItem>
    {
        public override RaftRange<TKey, TItem> Descending() => (range with { IsDescending = true }).By(keyOf);

        public override RaftPage<TItem> Page(int size, string? token = null)
        {
            CheckPageSize(size);
            return range.Page(size, token);
        }

        public override int Count() => range.Entries(range.SideOf).Count();

        public override IEnumerator<TItem> GetEnumerator() =>
            range.Entries(range.SideOf).Select(entry => range.ItemOf(entry.Key, entry.Value)).GetEnumerator();

        internal override RaftRange<TKey, TItemKey> KeysBy<TItemKey>(Func<TItem, TItemKey> ofItem) =>
            new TreeRange<TPosition, TValue, TItemKey>(
                range.Tree, (position, value) => ofItem(range.ItemOf(position, value)), range.Tokens)
            {
                SideOf = range.SideOf,
                SideOfList = range.SideOfList,
                IsInGap = range.IsInGap,
                IsDescending = range.IsDescending,
                PrefixLength = range.PrefixLength,
            }.By(keyOf);

        internal override RaftRange<TRest, TItem> Match<TRest>(
            RangeBound bound, Func<TKey, int> sideOf, Func<TKey, TRest> restOf)
        {
            var matching = range with
            {
                SideOf = Narrow(range.SideOf, position => sideOf(keyOf(position))),
                SideOfList = Narrow(range.SideOfList, position => sideOf(keyOf(position))),
                PrefixLength = bound is (BoundKind.StartingWith, string prefix, _)
                    ? Math.Max(prefix.Length, range.PrefixLength ?? 0)
                    : range.PrefixLength,
            };
            return matching.By(position => restOf(keyOf(position)));
        }

        private protected override (int Skipped, RaftRange<TKey, TItem> Others) Pass(int count)
        {
            var (skipped, last) = range.Entries(range.SideOf).Take(count)
                .Aggregate((Count: 0, Last: default(TPosition)!), (passed, entry) => (passed.Count + 1, entry.Key));
            var rest = skipped == 0 ? range : range with { SideOf = Narrow(range.SideOf, range.After(last)) };
            return (skipped, rest.By(keyOf));
        }

        private protected override RaftRange<TKey, TItem> Limit(RangeBound bound, Func<TKey, int> sideOf)
        {
            var limited = range with { SideOf = Narrow(range.SideOf, position => sideOf(keyOf(position))) };
            if (bound is (BoundKind.Before or BoundKind.Through, TKey upper, _) && !EarlierRules.Apply)
                limited = limited with { IsInGap = at => range.IsInGap(at) || KeyOrder.IsUnordered(keyOf(at), upper) };
            return limited.By(keyOf);
        }
    }
}
