namespace Raft.Actors.Machines;

/// <summary>
/// An immutable B+ tree, or one of its subtrees. A change copies the path to one leaf. That is four nodes for 10,000
/// items, where the binary tree of .NET copies fourteen, and the garbage collector has no node per item to visit.
/// </summary>
internal sealed class SortedTree<TKey, TValue>
{
    public static readonly SortedTree<TKey, TValue> Empty = new([], [], null);

    private const int MaxWidth = 16;

    // A leaf has the keys of its values. An inner node has a lower bound for each child, and ignores that of the first.
    private readonly TKey[] _keys;
    private readonly TValue[]? _values;
    private readonly SortedTree<TKey, TValue>[]? _children;

    private SortedTree(TKey[] keys, TValue[]? values, SortedTree<TKey, TValue>[]? children) =>
        (_keys, _values, _children) = (keys, values, children);

    private int Width => _keys.Length;

    /// <summary>Builds a tree from items whose keys ascend strictly.</summary>
    public static SortedTree<TKey, TValue> Of(IEnumerable<KeyValuePair<TKey, TValue>> sorted)
    {
        var level = sorted.Chunk(MaxWidth).Select(items => new SortedTree<TKey, TValue>(
            Array.ConvertAll(items, item => item.Key), Array.ConvertAll(items, item => item.Value), null)).ToArray();
        while (level.Length > 1)
            level = [.. level.Chunk(MaxWidth).Select(Above)];
        return level is [var root] ? root : Empty;
    }

    /// <summary>Builds a tree while it reads the items. If they are sorted, it holds no other copy of them.</summary>
    /// <param name="items">The items, which are enumerated once.</param>
    /// <param name="order">The order of the keys.</param>
    /// <param name="sort">Sorts all items and removes duplicates. It runs only if that is necessary.</param>
    public static SortedTree<TKey, TValue> Of(
        IEnumerable<KeyValuePair<TKey, TValue>> items, IComparer<TKey> order,
        Func<IEnumerable<KeyValuePair<TKey, TValue>>, IEnumerable<KeyValuePair<TKey, TValue>>> sort)
    {
        using var source = items.GetEnumerator();
        var hasMore = source.MoveNext();
        if (!hasMore)
            return Empty;
        var beginning = Of(Ascending());
        return hasMore ? Of(sort(beginning.Items().Concat(Rest()))) : beginning;

        IEnumerable<KeyValuePair<TKey, TValue>> Ascending()
        {
            KeyValuePair<TKey, TValue> last;
            do
            {
                last = source.Current;
                yield return last;
                hasMore = source.MoveNext();
            }
            while (hasMore && order.Compare(last.Key, source.Current.Key) < 0);
        }

        IEnumerable<KeyValuePair<TKey, TValue>> Rest()
        {
            do
                yield return source.Current;
            while (source.MoveNext());
        }
    }

    /// <summary>Counts the items by visiting every node.</summary>
    public int CountItems() => _children?.Sum(child => child.CountItems()) ?? Width;

    public bool TryFind(TKey key, IComparer<TKey> order, out TValue value)
    {
        var node = this;
        while (node._children is { } children)
            node = children[node.ChildFor(key, order)];
        var at = node.Search(0, key, order);
        value = at >= 0 ? node._values![at] : default!;
        return at >= 0;
    }

    /// <summary>The items in their order.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Items()
    {
        foreach (var leaf in Leaves())
        {
            for (var at = 0; at < leaf.Width; at++)
                yield return new(leaf._keys[at], leaf._values![at]);
        }
    }

    /// <summary>The items of a range. It finds the first one in logarithmic time.</summary>
    /// <param name="sideOf">Negative for a key before the range, 0 within it, and positive after it.</param>
    /// <param name="isDescending">Whether the highest key comes first.</param>
    public IEnumerable<KeyValuePair<TKey, TValue>> Items(Func<TKey, int> sideOf, bool isDescending)
    {
        foreach (var (leaf, first, end) in Leaves(sideOf, isDescending))
        {
            foreach (var at in Positions(first, end, isDescending))
                yield return new(leaf._keys[at], leaf._values![at]);
        }
    }

    /// <summary>Returns the root of a tree in which a key has a value.</summary>
    public SortedTree<TKey, TValue> With(TKey key, TValue value, IComparer<TKey> order, out bool isNew)
    {
        var root = Set(key, value, order, out isNew);
        return root.Width > MaxWidth ? Above(root.Halves()) : root;
    }

    /// <summary>Returns the root of a tree without a key, or this one if it lacks the key.</summary>
    public SortedTree<TKey, TValue> Without(TKey key, IComparer<TKey> order) =>
        Remove(key, order) is var root && root._children is [var only] ? only : root;

    private static SortedTree<TKey, TValue> Above(SortedTree<TKey, TValue>[] children) =>
        new(Array.ConvertAll(children, child => child._keys[0]), null, children);

    /// <summary>A copy of an array in which some items replace a number of others.</summary>
    private static T[] Splice<T>(T[] all, int at, int removed, params ReadOnlySpan<T> added) =>
        [.. all.AsSpan(0, at), .. added, .. all.AsSpan(at + removed)];

    private static IEnumerable<int> Positions(int first, int end, bool isDescending)
    {
        for (var done = 0; done < end - first; done++)
            yield return isDescending ? end - 1 - done : first + done;
    }

    private static T[] Replace<T>(T[] all, int at, T item)
    {
        var copy = new ReadOnlySpan<T>(all).ToArray();
        copy[at] = item;
        return copy;
    }

    private IEnumerable<SortedTree<TKey, TValue>> Leaves() => _children?.SelectMany(child => child.Leaves()) ?? [this];

    /// <summary>The leaves that may reach into a range, each with the positions of its items in that range.</summary>
    private IEnumerable<(SortedTree<TKey, TValue> Leaf, int First, int End)> Leaves(
        Func<TKey, int> sideOf, bool isDescending)
    {
        var first = FirstWithSide(0, sideOf, from: _children is null ? 0 : 1);
        var end = FirstWithSide(1, sideOf, from: first);
        if (_children is null)
            return [(this, first, end)];
        // The range may begin in the child before the first bound. Only the two outer children need comparisons.
        return Positions(first - 1, end, isDescending)
            .SelectMany(at => _children[at].Leaves(at < first || at == end - 1 ? sideOf : _ => 0, isDescending));
    }

    private int FirstWithSide(int atLeast, Func<TKey, int> sideOf, int from)
    {
        for (var end = Width; from < end;)
        {
            var middle = (from + end) / 2;
            if (sideOf(_keys[middle]) >= atLeast)
                end = middle;
            else
                from = middle + 1;
        }

        return from;
    }

    private int Search(int from, TKey key, IComparer<TKey> order)
    {
        for (var to = Width - 1; from <= to;)
        {
            var middle = (from + to) / 2;
            var side = order.Compare(key, _keys[middle]);
            if (side == 0)
                return middle;
            (from, to) = side > 0 ? (middle + 1, to) : (from, middle - 1);
        }

        return ~from;
    }

    private int ChildFor(TKey key, IComparer<TKey> order) => Search(1, key, order) is var at && at >= 0 ? at : ~at - 1;

    /// <summary>The result can be one too wide, and its parent then splits it.</summary>
    private SortedTree<TKey, TValue> Set(TKey key, TValue value, IComparer<TKey> order, out bool isNew)
    {
        if (_children is not null)
        {
            var below = ChildFor(key, order);
            return WithChild(below, 1, _children[below].Set(key, value, order, out isNew));
        }

        var at = Search(0, key, order);
        isNew = at < 0;
        // Keys such as 1.0 and 1.00 have the same place, and the newer one stays. Equal strings cannot differ.
        return isNew
            ? new(Splice(_keys, ~at, 0, key), Splice(_values!, ~at, 0, value), null)
            : new(key is string ? _keys : Replace(_keys, at, key), Replace(_values!, at, value), null);
    }

    /// <summary>The result can be too narrow, and its parent then joins it with a neighbour.</summary>
    private SortedTree<TKey, TValue> Remove(TKey key, IComparer<TKey> order)
    {
        if (_children is null)
            return Search(0, key, order) is >= 0 and var found
                ? new(Splice(_keys, found, 1), Splice(_values!, found, 1), null)
                : this;
        var at = ChildFor(key, order);
        var child = _children[at].Remove(key, order);
        return child == _children[at] ? this
            : child.Width >= MaxWidth / 4 || Width == 1 ? WithChild(at, 1, child)
            : at > 0 ? WithChild(at - 1, 2, _children[at - 1].Join(_keys[at], child))
            : WithChild(0, 2, child.Join(_keys[1], _children[1]));
    }

    /// <summary>Replaces a number of children by one, or by its halves if it is too wide.</summary>
    private SortedTree<TKey, TValue> WithChild(int at, int removed, SortedTree<TKey, TValue> child)
    {
        if (child.Width <= MaxWidth)
            return removed == 1
                ? new(_keys, null, Replace(_children!, at, child))
                : new(Splice(_keys, at + 1, removed - 1), null, Splice(_children!, at, removed, child));
        var halves = child.Halves();
        var keys = Splice(_keys, at + 1, removed - 1, halves[1]._keys[0]);
        return new(keys, null, Splice(_children!, at, removed, halves));
    }

    private SortedTree<TKey, TValue> Join(TKey bound, SortedTree<TKey, TValue> right) => _children is null
        ? new([.. _keys, .. right._keys], [.. _values!, .. right._values!], null)
        : new([.. _keys, bound, .. right._keys.AsSpan(1)], null, [.. _children, .. right._children!]);

    private SortedTree<TKey, TValue>[] Halves() => [Part(..(Width / 2)), Part((Width / 2)..)];

    private SortedTree<TKey, TValue> Part(Range range) => new(_keys[range], _values?[range], _children?[range]);
}
