using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// A list. The first item is at position 0, and the last one at <c>^1</c>. If the list has no item at a position, this
/// is an answer and not an exception.
/// </summary>
/// <typeparam name="T">The type of its items.</typeparam>
public sealed class ReplicatedList<T>
    where T : notnull
{
    private readonly ContainerClient _client;

    internal ReplicatedList(ContainerClient client, string name) => (_client, Name) = (client, name);

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>
    /// Reads the item at a position. <see cref="Stored{T}.Index"/> is the position of the list's last write.
    /// </summary>
    public Task<TypedReadAnswer<Stored<T>>> Get(Index at, CancellationToken cancel = default)
    {
        var query = new ContainerFrame(ContainerOp.GetAt, Name, ListPlace.Of(at).ToNumbers(), []);
        return _client.Ask(query, _client.Stored<T>, cancel);
    }

    /// <summary>Replaces the item at a position. The answer's value is whether it existed.</summary>
    public Task<TypedAnswer<bool>> Set(Index at, T value, CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.Replace(Name, ListPlace.Of(at), _client.Write(value)), cancel);

    /// <summary>Adds an item at the end. The answer's value is the position of the write in the log.</summary>
    public Task<TypedAnswer<long>> Append(T item, CancellationToken cancel = default) => Extend([item], cancel);

    /// <summary>
    /// Adds several items at the end, all or none. The answer's value is the position of the write in the log.
    /// </summary>
    public Task<TypedAnswer<long>> Extend(IEnumerable<T> items, CancellationToken cancel = default) =>
        _client.Write(new ContainerCommand.Append(Name, [.. items.Select(_client.Write)]), cancel);

    /// <summary>
    /// Removes the item at a position, by default the last one. The answer's value is the removed item, if there was
    /// one.
    /// </summary>
    public Task<TypedAnswer<Stored<T>>> Pop(Index? at = null, CancellationToken cancel = default) =>
        _client.Take<T>(new ContainerCommand.RemoveAt(Name, ListPlace.Of(at ?? ^1)), cancel);

    /// <summary>Removes the item at a position. The answer's value is whether it existed.</summary>
    public Task<TypedAnswer<bool>> Delete(Index at, CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.RemoveAt(Name, ListPlace.Of(at)), cancel);

    /// <summary>Removes all items. The answer's value is whether there were any.</summary>
    public Task<TypedAnswer<bool>> Clear(CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.Clear(Name), cancel);

    /// <summary>Reads the number of items.</summary>
    public Task<TypedReadAnswer<long>> Length(CancellationToken cancel = default) =>
        _client.Ask(new ContainerFrame(ContainerOp.Length, Name, [], []), answer => answer.Numbers[0], cancel);

    /// <summary>Reads all items. They are from the same state.</summary>
    public Task<TypedReadAnswer<IReadOnlyList<T>>> Items(CancellationToken cancel = default) =>
        _client.AskAll(ContainerOp.PageOfList, Name, 1, (blobs, at) => _client.Read<T>(blobs[at]), cancel);
}
