namespace Raft.Actors.Storage.State;

/// <summary>
/// Rows in a B+ tree, sorted by table and key. A write changes its nodes in place, unless a copy or a range shares
/// them. The sorted collections of .NET have an object for each row, which made them most of the cost of a command.
/// </summary>
internal sealed class RowTree
{
    private const int FirstWidth = 8, MaxWidth = 32;

    private Node? _root;
    private object? _owner;                     // of the nodes that nobody shares

    public IEnumerable<Row> All => From(null, Row.Forward);

    /// <summary>A copy that shares the memory. Any threads may read it, as long as none changes it.</summary>
    public RowTree Copy() => new() { _root = Shared() };

    /// <summary>All rows. Those of most commands fit into one leaf.</summary>
    public Row[] ToArray()
    {
        if (_root is not { Children: null } leaf)
            return [.. All];
        var rows = new Row[leaf.Count];
        for (var at = 0; at < rows.Length; at++)
            rows[at] = leaf.Rows[at].Row;
        return rows;
    }

    public Row? Find(Row wanted)
    {
        var (node, key) = (_root, _root is null ? default : new Slot(wanted));
        while (node?.Children is { } children)
            node = children[node.ChildFor(key)];
        return node is not null && node.Search(key, 0) is >= 0 and var at ? node.Rows[at].Row : null;
    }

    /// <summary>Adds a row. Returns the one that it replaces, or null.</summary>
    /// <param name="added">The row.</param>
    /// <param name="inherits">Whether it takes over what that one hides, because it now hides the same.</param>
    public Row? Put(Row added, bool inherits = false)
    {
        var row = new Slot(added);
        var node = _root = _root is null ? new(_owner ??= new(), new Slot[FirstWidth], null, 0) : Own(_root);
        if (node.Count == MaxWidth)
        {
            _root = new(_owner!, new Slot[MaxWidth], new Node[MaxWidth], 0);
            _root.Insert(0, node.Rows[0], node);
            node = _root;
        }

        // A full node is split on the way down, so its parent always has room.
        while (node.Children is { } children)
        {
            var below = node.ChildFor(row);
            var child = children[below] = Own(children[below]);
            if (child.Count < MaxWidth)
                node = child;
            else if (child.Split() is var right)
                node.Insert(below + 1, new(right.Rows[0].Row.CopyKey()), right);
        }

        var at = node.Search(row, 0);
        if (at < 0)
        {
            node.Insert(~at, row, null);
            return null;
        }

        var old = node.Rows[at].Row;
        node.Rows[at] = inherits ? new(added.Over(old.Former, old.IsNew)) : row;
        return old;
    }

    /// <summary>Removes the row with a key, if there is one.</summary>
    public void Remove(Row key)
    {
        _root = _root is null ? null : Without(_root, new(key));
        while (_root is { Count: 1, Children: [var only, ..] })
            _root = only;
    }

    /// <summary>The rows from a key on, or all. Changes after the first row do not affect them.</summary>
    public IEnumerable<Row> From(Row? key, int direction)
    {
        if (Shared() is not { } node)
            yield break;
        Stack<(Node, int)>? above = null;
        for (var at = node.StartOf(key, direction); ; at += direction)
        {
            for (; at >= 0 && at < node.Count && node.Children is { } children; at = node.StartOf(key, direction))
            {
                (above ??= new()).Push((node, at));
                node = children[at];
            }

            key = null;
            if (at >= 0 && at < node.Count)
                yield return node.Rows[at].Row;
            else if (above is { Count: > 0 })
                (node, at) = above.Pop();
            else
                yield break;
        }
    }

    private Node? Shared()
    {
        _owner = null;
        return _root;
    }

    private Node Own(Node node) => node.Owner == _owner ? node
        : new(_owner ??= new(), [.. node.Rows], node.Children is null ? null : [.. node.Children], node.Count);

    /// <summary>Only empty nodes go. Narrow ones need no merging, because a tree lasts only until a snapshot.</summary>
    private Node? Without(Node shared, Slot key)
    {
        var node = Own(shared);
        var at = node.Children is null ? node.Search(key, 0) : node.ChildFor(key);
        if (node.Children is { } children && Without(children[at], key) is { } rest)
            children[at] = rest;
        else if (at >= 0)
            node.RemoveAt(at);
        return node.Count == 0 ? null : node;
    }

    /// <summary>A row with the first bytes of its key. Those decide most comparisons without a cache miss.</summary>
    private readonly struct Slot
    {
        private readonly ulong _head;

        public Slot(Row row)
        {
            var name = (Row = row).Name.Span;
            _head = row.Table.Number;
            for (var at = 0; at < sizeof(ulong) - 1; at++)
                _head = (_head << 8) | (at < name.Length ? name[at] : 0u);
        }

        public Row Row { get; }

        public int CompareTo(Slot other) =>
            _head != other._head ? _head.CompareTo(other._head) : Row.Compare(Row, other.Row);
    }

    /// <summary>A leaf has rows. An inner node has a lower bound for each child, and ignores the first.</summary>
    private sealed class Node(object owner, Slot[] rows, Node[]? children, int count)
    {
        public object Owner => owner;

        public Slot[] Rows => rows;

        public Node[]? Children => children;

        public int Count => count;

        public int ChildFor(Slot key) => Search(key, 1) is var at && at >= 0 ? at : ~at - 1;

        public int StartOf(Row? key, int direction) => key is null ? direction == Row.Forward ? 0 : count - 1
            : children is not null ? ChildFor(new(key))
            : Search(new(key), 0) is var at && at >= 0 ? at : ~at + Math.Min(0, direction);

        /// <summary>A binary search that tries the last row first, because ids and times ascend.</summary>
        public int Search(Slot key, int from)
        {
            for (int to = count - 1, middle = to; from <= to; middle = (from + to) / 2)
            {
                var side = key.CompareTo(rows[middle]);
                if (side == 0)
                    return middle;
                (from, to) = side > 0 ? (middle + 1, to) : (from, middle - 1);
            }

            return ~from;
        }

        public void Insert(int at, Slot row, Node? child)
        {
            if (count == rows.Length)
                Array.Resize(ref rows, MaxWidth);
            Move(at, at + 1, count++ - at);
            Set(at, row, child);
        }

        public void RemoveAt(int at)
        {
            Move(at + 1, at, --count - at);
            Set(count, default, null);
        }

        /// <summary>Moves its upper half into a new node.</summary>
        public Node Split()
        {
            var right = new Node(owner, new Slot[MaxWidth], children is null ? null : new Node[MaxWidth], count /= 2);
            for (var at = count; at < MaxWidth; at++)
            {
                right.Set(at - count, rows[at], children?[at]);
                Set(at, default, null);
            }

            return right;
        }

        private void Set(int at, Slot row, Node? child)
        {
            rows[at] = row;
            children?[at] = child!;
        }

        private void Move(int from, int to, int length)
        {
            Array.Copy(rows, from, rows, to, length);
            if (children is not null)
                Array.Copy(children, from, children, to, length);
        }
    }
}
