using System.Linq.Expressions;

namespace Raft.Actors.Machines;

/// <summary>The items of a map, sorted by a property of their values and then by their keys. It is immutable.</summary>
internal abstract class MapIndex<TKey, TValue>
{
    private static readonly Lazy<MapIndex<TKey, TValue>[]> Declared =
        new(() => [.. IndexedMembers.Of(typeof(TValue)).Where(index => index.IsPlain).Select(Create)]);

    /// <summary>Builds the indexes that the type of the values declares.</summary>
    /// <exception cref="NotSupportedException">A marked member cannot have an index.</exception>
    public static MapIndex<TKey, TValue>[] AllOf(SortedTree<TKey, TValue> items) =>
        Declared.Value.Length == 0 ? [] : Array.ConvertAll(Declared.Value, empty => empty.Of(items));

    /// <summary>Returns the index after the change of one key. Null means that the map lacks the key.</summary>
    public abstract MapIndex<TKey, TValue> Replace(RaftItem<TKey, TValue>? before, RaftItem<TKey, TValue>? after);

    protected abstract MapIndex<TKey, TValue> Of(SortedTree<TKey, TValue> items);

    /// <summary>A compound index is that of a tuple.</summary>
    private static MapIndex<TKey, TValue> Create(DeclaredIndex index)
    {
        var value = Expression.Parameter(typeof(TValue));
        Expression[] fields = [.. index.Members.Select(member => Expression.Field(value, member.Field))];
        var read = fields is [var only] ? only
            : Expression.Call(typeof(ValueTuple), nameof(ValueTuple.Create), [.. fields.Select(f => f.Type)], fields);
        return (MapIndex<TKey, TValue>)Activator.CreateInstance(
            typeof(MapIndex<,,>).MakeGenericType(typeof(TKey), typeof(TValue), read.Type), index,
            Expression.Lambda(read, value).Compile())!;
    }
}

/// <summary>An index of a property with a certain type. It has the values too, so a range needs no lookups.</summary>
internal sealed class MapIndex<TKey, TValue, TProperty> : MapIndex<TKey, TValue>
{
    private static readonly IComparer<(TProperty, TKey)> Order = KeyOrder.Of<(TProperty, TKey)>();

    private readonly Definition _definition;
    private readonly SortedTree<(TProperty Property, TKey Key), TValue> _tree;

    /// <summary>Creates an empty index.</summary>
    public MapIndex(DeclaredIndex index, Func<TValue, TProperty> read)
    {
        _definition = new Definition(index.Name, read, new(index.Members));
        _tree = SortedTree<(TProperty, TKey), TValue>.Empty;
    }

    private MapIndex(Definition definition, SortedTree<(TProperty, TKey), TValue> tree) =>
        (_definition, _tree) = (definition, tree);

    /// <summary>The names of its properties in the code.</summary>
    public string Name => _definition.Name;

    public RaftRange<TProperty, RaftItem<TKey, TValue>> Seek() =>
        new TreeRange<(TProperty Property, TKey Key), TValue, RaftItem<TKey, TValue>>(
            _tree, (position, value) => new(position.Key, value), _definition.Tokens).By(position => position.Property);

    public override MapIndex<TKey, TValue> Replace(RaftItem<TKey, TValue>? before, RaftItem<TKey, TValue>? after)
    {
        var tree = _tree;
        var next = PositionOf(after);
        if (PositionOf(before) is { } old && (next is null || Order.Compare(old, next.Value) != 0))
            tree = tree.Without(old, Order);
        if (next is not null)
            tree = tree.With(next.Value, after!.Value.Value, Order, out _);
        return new MapIndex<TKey, TValue, TProperty>(_definition, tree);
    }

    protected override MapIndex<TKey, TValue> Of(SortedTree<TKey, TValue> items)
    {
        var entries = new List<KeyValuePair<(TProperty, TKey), TValue>>(items.CountItems());
        foreach (var (key, value) in items.Items())
        {
            if (PositionOf(new(key, value)) is { } position)
                entries.Add(new(position, value));
        }

        entries.Sort((one, other) => Order.Compare(one.Key, other.Key));
        return new MapIndex<TKey, TValue, TProperty>(_definition, SortedTree<(TProperty, TKey), TValue>.Of(entries));
    }

    private (TProperty, TKey)? PositionOf(RaftItem<TKey, TValue>? item) =>
        item is (var key, { } value) && _definition.Read(value) is { } property ? (property, key) : null;

    private sealed record Definition(string Name, Func<TValue, TProperty> Read, PageTokens<(TProperty, TKey)> Tokens);
}
