namespace Raft.Actors.Storage.State;

/// <summary>
/// Rows in a B+ tree, sorted by table and key. A write changes its nodes in place, unless a copy or a range shares
/// them. The sorted collections of .NET have an object for each row, which made them most of the cost of a command.
/// </summary>
/// <remarks>Its nodes have only the places of their rows on a <see cref="RowShelf"/>.</remarks>
internal sealed class RowTree
{
    private const int FirstWidth = 8, MaxWidth = 32;

    private Node? _root;
    private RowShelf _shelf = null!;            // it comes with the root
    private Owner? _owner;                      // of the nodes and the rows that nobody shares

    public IEnumerable<Row> All => From(null, Row.Forward);

    /// <summary>
    /// A copy that shares the memory. Any threads may read it, as long as none changes it. Only one at a time may
    /// change a tree or any of its copies.
    /// </summary>
    public RowTree Copy() => new() { _root = Shared(), _shelf = _shelf };

    /// <summary>All rows. Those of most commands fit into one leaf.</summary>
    public Row[] ToArray()
    {
        if (_root is not { Children: null } leaf)
            return [.. All];
        var rows = new Row[leaf.Count];
        for (var at = 0; at < rows.Length; at++)
            rows[at] = _shelf[leaf.Slots[at].Place];
        return rows;
    }

    public Row? Find(Row wanted)
    {
        if (_root is not { } node)
            return null;
        var key = new Key(wanted, _shelf);
        while (node.Children is { } children)
            node = children[node.ChildFor(key)];
        return node.Search(key, 0) is >= 0 and var at ? _shelf[node.Slots[at].Place] : null;
    }

    /// <summary>Adds a row. Returns the one that it replaces, or null.</summary>
    /// <param name="added">The row.</param>
    /// <param name="inherits">Whether it takes over what that one hides, because it now hides the same.</param>
    public Row? Put(Row added, bool inherits = false)
    {
        if (_root is null)
            (_shelf, _owner) = (new(), new(0));
        var key = new Key(added, _shelf);
        var node = _root = _root is null ? new(_owner!, new Slot[FirstWidth], null, 0) : Own(_root);
        if (node.Count == MaxWidth)
        {
            _root = new(_owner!, new Slot[MaxWidth], new Node[MaxWidth], 0);
            _root.Insert(0, node.Slots[0], node);
            node = _root;
        }

        // A full node is split on the way down, so its parent always has room.
        while (node.Children is { } children)
        {
            var below = node.ChildFor(key);
            var child = children[below];
            if (child.Owner != _owner)
                children[below] = child = Own(child);
            if (child.Count < MaxWidth)
                node = child;
            else if (child.Split() is { Slots: [var first, ..] } right)
                node.Insert(below + 1, first with { Place = _shelf.Add(_shelf[first.Place].CopyKey()) }, right);
        }

        var at = node.Search(key, 0);
        if (at < 0)
        {
            node.Insert(~at, new(key.Head, _shelf.Add(added)), null);
            return null;
        }

        var place = node.Slots[at].Place;
        var old = _shelf[place];
        var row = inherits ? added.Over(old.Former, old.IsNew) : added;
        if (place >= _owner!.FirstPlace)
        {
            _shelf.Replace(place, row);
            return old;
        }

        node.Slots[at] = new(key.Head, _shelf.Add(row));
        Abandon(old);
        return old;
    }

    /// <summary>Removes the row with a key, if there is one.</summary>
    public void Remove(Row key)
    {
        if (Find(key) is not { } gone)
            return;
        _root = Without(_root!, new(key, _shelf));
        while (_root is { Count: 1, Children: [var only, ..] })
            _root = only;
        Abandon(gone);
    }

    /// <summary>The rows from a key on, or all. Changes after the first row do not affect them.</summary>
    public IEnumerable<Row> From(Row? key, int direction)
    {
        if (Shared() is not { } node)
            yield break;
        var (shelf, above) = (_shelf, default(Stack<(Node, int)>));
        for (var at = node.StartOf(key, shelf, direction); ; at += direction)
        {
            while (at >= 0 && at < node.Count && node.Children is { } children)
            {
                (above ??= new()).Push((node, at));
                node = children[at];
                at = node.StartOf(key, shelf, direction);
            }

            key = null;
            if (at >= 0 && at < node.Count)
                yield return shelf[node.Slots[at].Place];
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

    private Node Own(Node node) => node.Owner == _owner ? node : new(
        _owner ??= new(_shelf.Count), [.. node.Slots], node.Children is null ? null : [.. node.Children], node.Count);

    /// <summary>Only empty nodes go. Narrow ones need no merging, because a tree lasts only until a snapshot.</summary>
    private Node? Without(Node shared, Key key)
    {
        var node = Own(shared);
        var at = node.Children is null ? node.Search(key, 0) : node.ChildFor(key);
        if (node.Children is { } children && Without(children[at], key) is { } rest)
            children[at] = rest;
        else if (at >= 0)
            node.RemoveAt(at);
        return node.Count == 0 ? null : node;
    }

    /// <summary>Moves to a shelf without the rows that are gone. Copies and ranges keep the old one.</summary>
    private void Abandon(Row gone)
    {
        if (!_shelf.Abandon(gone) || _root is null)
            return;
        var old = _shelf;
        (_shelf, _owner) = (new(), new(0));
        _root = Moved(_root, old);
    }

    private Node Moved(Node node, RowShelf from)
    {
        var moved = Own(node);
        for (var at = 0; at < moved.Count; at++)
        {
            moved.Slots[at] = moved.Slots[at] with { Place = _shelf.Add(from[moved.Slots[at].Place]) };
            moved.Children?[at] = Moved(moved.Children[at], from);
        }

        return moved;
    }

    /// <summary>Marks the nodes that only one tree has. So it is with the rows that it has added since.</summary>
    private sealed class Owner(int firstPlace)
    {
        public int FirstPlace => firstPlace;
    }

    /// <summary>The first bytes of a key decide most comparisons without a cache miss.</summary>
    private readonly record struct Slot(ulong Head, int Place);

    private readonly struct Key
    {
        private readonly Row _row;
        private readonly RowShelf _shelf;

        public Key(Row row, RowShelf shelf)
        {
            (_row, _shelf) = (row, shelf);
            var name = row.Name.Span;
            ulong head = row.Table.Number;
            for (var at = 0; at < sizeof(ulong) - 1; at++)
                head = (head << 8) | (at < name.Length ? name[at] : 0u);
            Head = head;
        }

        public ulong Head { get; }

        public int CompareTo(Slot other) =>
            Head != other.Head ? Head.CompareTo(other.Head) : Row.Compare(_row, _shelf[other.Place]);
    }

    /// <summary>A leaf has rows. An inner node has a lower bound for each child, and ignores the first.</summary>
    private sealed class Node(Owner owner, Slot[] slots, Node[]? children, int count)
    {
        public Owner Owner => owner;

        public Slot[] Slots => slots;

        public Node[]? Children => children;

        public int Count => count;

        public int ChildFor(in Key key) => Search(key, 1) is var at && at >= 0 ? at : ~at - 1;

        public int StartOf(Row? key, RowShelf shelf, int direction) =>
            key is null ? direction == Row.Forward ? 0 : count - 1
            : children is not null ? ChildFor(new(key, shelf))
            : Search(new(key, shelf), 0) is var at && at >= 0 ? at : ~at + Math.Min(0, direction);

        /// <summary>A binary search that tries the last row first, because ids and times ascend.</summary>
        public int Search(in Key key, int from)
        {
            for (int to = count - 1, middle = to; from <= to; middle = (from + to) / 2)
            {
                var side = key.CompareTo(slots[middle]);
                if (side == 0)
                    return middle;
                (from, to) = side > 0 ? (middle + 1, to) : (from, middle - 1);
            }

            return ~from;
        }

        public void Insert(int at, Slot slot, Node? child)
        {
            if (count == slots.Length)
                Array.Resize(ref slots, MaxWidth);
            Move(at, at + 1, count++ - at);
            Set(at, slot, child);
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
                right.Set(at - count, slots[at], children?[at]);
                Set(at, default, null);
            }

            return right;
        }

        private void Set(int at, Slot slot, Node? child)
        {
            slots[at] = slot;
            children?[at] = child!;
        }

        private void Move(int from, int to, int length)
        {
            slots.AsSpan(from, length).CopyTo(slots.AsSpan(to));
            if (children is not null)
                Array.Copy(children, from, children, to, length);
        }
    }
}
