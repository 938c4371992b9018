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

    public Row? Find(Row key)
    {
        var node = _root;
        while (node?.Children is { } children)
            node = children[node.ChildFor(key)];
        return node is not null && node.Search(key, 0) is >= 0 and var at ? node.Rows[at] : null;
    }

    /// <summary>Adds a row. Returns the one that it replaces, or null.</summary>
    public Row? Put(Row row)
    {
        var node = _root = _root is null ? new(_owner ??= new(), new Row[FirstWidth], null, 0) : Own(_root);
        if (node.Count == MaxWidth)
        {
            _root = new(_owner!, new Row[MaxWidth], new Node[MaxWidth], 0);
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
                node.Insert(below + 1, Bound(right.Rows[0]), right);
        }

        var at = node.Search(row, 0);
        if (at < 0)
        {
            node.Insert(~at, row, null);
            return null;
        }

        (var old, node.Rows[at]) = (node.Rows[at], row);
        return old;
    }

    /// <summary>Removes the row with a key, if there is one.</summary>
    public void Remove(Row key)
    {
        _root = _root is null ? null : Without(_root, key);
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
                yield return node.Rows[at];
            else if (above is { Count: > 0 })
                (node, at) = above.Pop();
            else
                yield break;
        }
    }

    /// <summary>A bound outlasts its row, and must not keep a large value in memory.</summary>
    private static Row Bound(Row row) => Row.Key(row.Table, row.Name.ToArray(), row.Number);

    private Node? Shared()
    {
        _owner = null;
        return _root;
    }

    private Node Own(Node node) => node.Owner == _owner ? node
        : new(_owner ??= new(), [.. node.Rows], node.Children is null ? null : [.. node.Children], node.Count);

    /// <summary>Only empty nodes go. Narrow ones need no merging, because a tree lasts only until a snapshot.</summary>
    private Node? Without(Node shared, Row key)
    {
        var node = Own(shared);
        var at = node.Children is null ? node.Search(key, 0) : node.ChildFor(key);
        if (node.Children is { } children && Without(children[at], key) is { } rest)
            children[at] = rest;
        else if (at >= 0)
            node.RemoveAt(at);
        return node.Count == 0 ? null : node;
    }

    /// <summary>A leaf has rows. An inner node has a lower bound for each child, and ignores the first.</summary>
    private sealed class Node(object owner, Row[] rows, Node[]? children, int count)
    {
        public object Owner => owner;

        public Row[] Rows => rows;

        public Node[]? Children => children;

        public int Count => count;

        public int ChildFor(Row key) => Search(key, 1) is var at && at >= 0 ? at : ~at - 1;

        public int StartOf(Row? key, int direction) => key is null ? direction == Row.Forward ? 0 : count - 1
            : children is not null ? ChildFor(key)
            : Search(key, 0) is var at && at >= 0 ? at : ~at + Math.Min(0, direction);

        public int Search(Row key, int from)
        {
            var name = key.Name.Span;
            for (var to = count - 1; from <= to;)
            {
                var middle = (from + to) / 2;
                var other = rows[middle];
                var side = key.Table.Number - other.Table.Number;
                side = side != 0 ? side : name.SequenceCompareTo(other.Name.Span);
                side = side != 0 ? side : key.Number.CompareTo(other.Number);
                if (side == 0)
                    return middle;
                (from, to) = side > 0 ? (middle + 1, to) : (from, middle - 1);
            }

            return ~from;
        }

        public void Insert(int at, Row row, Node? child)
        {
            if (count == rows.Length)
                Array.Resize(ref rows, MaxWidth);
            Move(at, at + 1, count++ - at);
            Set(at, row, child);
        }

        public void RemoveAt(int at)
        {
            Move(at + 1, at, --count - at);
            Set(count, null, null);
        }

        /// <summary>Moves its upper half into a new node.</summary>
        public Node Split()
        {
            var right = new Node(owner, new Row[MaxWidth], children is null ? null : new Node[MaxWidth], count /= 2);
            for (var at = count; at < MaxWidth; at++)
            {
                right.Set(at - count, rows[at], children?[at]);
                Set(at, null, null);
            }

            return right;
        }

        private void Set(int at, Row? row, Node? child)
        {
            rows[at] = row!;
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
