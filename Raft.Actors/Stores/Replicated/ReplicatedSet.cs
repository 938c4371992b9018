using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// A set. Its items are in the order in which they were added. It is a dictionary: the keys are the items, and all
/// values are <c>true</c>.
/// </summary>
/// <typeparam name="T">The type of its items. System.Text.Json must write equal items as equal JSON.</typeparam>
public sealed class ReplicatedSet<T>
    where T : notnull
{
    private readonly ReplicatedDictionary<T, bool> _items;

    internal ReplicatedSet(ContainerClient client, string name) => _items = new(client, name);

    /// <summary>The name.</summary>
    public string Name => _items.Name;

    /// <summary>Adds an item. The answer's value is whether it is new.</summary>
    public Task<TypedAnswer<bool>> Add(T item, CancellationToken cancel = default) =>
        _items.TryAdd(item, true, cancel);

    /// <summary>Adds an item for a time. The answer's value is whether it is new.</summary>
    public Task<TypedAnswer<bool>> Add(T item, TimeSpan timeToLive, CancellationToken cancel = default) =>
        _items.TryAdd(item, true, timeToLive, cancel);

    /// <summary>Removes an item. The answer's value is whether it existed.</summary>
    public Task<TypedAnswer<bool>> Remove(T item, CancellationToken cancel = default) => _items.Delete(item, cancel);

    /// <summary>Removes all items. The answer's value is whether there were any.</summary>
    public Task<TypedAnswer<bool>> Clear(CancellationToken cancel = default) => _items.Clear(cancel);

    /// <summary>Reads whether an item is in the set.</summary>
    public async Task<TypedReadAnswer<bool>> Contains(T item, CancellationToken cancel = default)
    {
        var found = await _items.Get(item, cancel).ConfigureAwait(false);
        return new TypedReadAnswer<bool>(found.Outcome, found.Value.Exists);
    }

    /// <summary>Reads the number of items.</summary>
    public Task<TypedReadAnswer<long>> Length(CancellationToken cancel = default) => _items.Length(cancel);

    /// <summary>Reads all items. They are from the same state.</summary>
    public Task<TypedReadAnswer<IReadOnlyList<T>>> Items(CancellationToken cancel = default) => _items.Keys(cancel);
}
