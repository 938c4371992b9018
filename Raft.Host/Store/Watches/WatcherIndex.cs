using Raft.Actors.Store;

namespace Raft.Host.Store.Watches;

/// <summary>
/// Finds the watches of a key without visiting the others. It is an interval tree: a search tree by the first key, in
/// which each node knows the highest end below it. Priorities that look random keep it balanced (a treap). The
/// watches of one range share a node.
/// </summary>
internal sealed class WatcherIndex
{
    private readonly Dictionary<Watcher, LinkedListNode<Watcher>> _places = [];
    private Node? _root;
    private ulong _added;

    /// <summary>How many nodes all searches have visited.</summary>
    public long Visits { get; private set; }

    public IEnumerable<Watcher> All => _places.Keys;

    public bool IsEmpty => _root is null;

    public void Add(Watcher watch)
    {
        var wanted = new Node(watch.Filter.Keys, ++_added);
        if (Like(wanted) is not { } node)
        {
            var (before, after) = Split(_root, node = wanted);
            _root = Join(Join(before, node.Update()), after);
        }

        _places[watch] = node.Watches.AddLast(watch);
    }

    public void Remove(Watcher watch)
    {
        if (!_places.Remove(watch, out var place))
            return;
        if (place.List!.Count == 1)
            _root = Without(_root!, Like(new Node(watch.Filter.Keys, 0))!);
        place.List.Remove(place);
    }

    /// <summary>Adds the watches whose ranges have a key to a list.</summary>
    public void Find(ReadOnlySpan<byte> key, List<Watcher> found) => Find(_root, key, found);

    private void Find(Node? node, ReadOnlySpan<byte> key, List<Watcher> found)
    {
        for (; node is not null && IsBefore(key, node.HighestEnd.Span); node = node.Right)
        {
            Visits++;
            Find(node.Left, key, found);
            if (key.SequenceCompareTo(node.Start.Span) < 0)
                return;
            if (IsBefore(key, node.End.Span))
                found.AddRange(node.Watches);
        }
    }

    /// <summary>The node of the tree with the same range, or null.</summary>
    private Node? Like(Node other)
    {
        var node = _root;
        while (node is not null && node.CompareTo(other) is var order and not 0)
            node = order < 0 ? node.Right : node.Left;
        return node;
    }

    // An empty end means that there is none.
    private static bool IsBefore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) =>
        end.IsEmpty || key.SequenceCompareTo(end) < 0;

    private static (Node? Before, Node? After) Split(Node? tree, Node at)
    {
        if (tree is null)
            return default;
        if (tree.CompareTo(at) < 0)
        {
            (tree.Right, var after) = Split(tree.Right, at);
            return (tree.Update(), after);
        }

        (var before, tree.Left) = Split(tree.Left, at);
        return (before, tree.Update());
    }

    private static Node? Join(Node? before, Node? after)
    {
        if (before is null || after is null)
            return before ?? after;
        if (before.Priority > after.Priority)
        {
            before.Right = Join(before.Right, after);
            return before.Update();
        }

        after.Left = Join(before, after.Left);
        return after.Update();
    }

    private static Node? Without(Node tree, Node node)
    {
        if (tree == node)
            return Join(node.Left, node.Right);
        if (tree.CompareTo(node) < 0)
            tree.Right = Without(tree.Right!, node);
        else
            tree.Left = Without(tree.Left!, node);
        return tree.Update();
    }

    private sealed class Node(KeyRange keys, ulong number)
    {
        public LinkedList<Watcher> Watches { get; } = [];

        public ReadOnlyMemory<byte> Start { get; } = keys.Start;

        // The first key after a key is the same key with a zero byte.
        public ReadOnlyMemory<byte> End { get; } = keys.End ?? (byte[])[.. keys.Start.Span, 0];

        public ReadOnlyMemory<byte> HighestEnd { get; private set; }

        public ulong Priority { get; } = Scatter(Scatter(number));

        public Node? Left { get; set; }

        public Node? Right { get; set; }

        public int CompareTo(Node other) => Start.Span.SequenceCompareTo(other.Start.Span) is var order and not 0
            ? order
            : End.Span.SequenceCompareTo(other.End.Span);

        public Node Update()
        {
            HighestEnd = Higher(Higher(End, Left), Right);
            return this;
        }

        private static ReadOnlyMemory<byte> Higher(ReadOnlyMemory<byte> end, Node? tree) =>
            tree is not null && !end.IsEmpty && IsBefore(end.Span, tree.HighestEnd.Span) ? tree.HighestEnd : end;

        // The factor is 2^64 divided by the golden ratio.
        private static ulong Scatter(ulong value) => (value ^ (value >> 31)) * 0x9E3779B97F4A7C15;
    }
}
