using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// A queue: first in, first out. It is a list, so <see cref="ReplicatedList{T}"/> with the same name can read all
/// items.
/// </summary>
/// <typeparam name="T">The type of its items.</typeparam>
public sealed class ReplicatedQueue<T>
    where T : notnull
{
    private readonly ReplicatedList<T> _items;

    internal ReplicatedQueue(ContainerClient client, string name) => _items = new(client, name);

    /// <summary>The name.</summary>
    public string Name => _items.Name;

    /// <summary>
    /// Adds an item at the end. The answer's value is the position of the write in the log. The command is refused if
    /// the queue has <see cref="ContainerLimits.MaxItems"/> items already.
    /// </summary>
    /// <param name="item">The item.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<long>> Enqueue(T item, CancellationToken cancel = default) => _items.Append(item, cancel);

    /// <summary>
    /// Removes the first item and returns it, if there is one. Two calls never get the same item. After an unknown
    /// outcome an item may be removed that no call has returned.
    /// </summary>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<Stored<T>>> Dequeue(CancellationToken cancel = default) => _items.Pop(0, cancel);

    /// <summary>Reads the first item. It stays in the queue.</summary>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<TypedReadAnswer<Stored<T>>> Peek(CancellationToken cancel = default) => _items.Get(0, cancel);

    /// <summary>Reads the number of items.</summary>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<TypedReadAnswer<long>> Length(CancellationToken cancel = default) => _items.Length(cancel);
}
