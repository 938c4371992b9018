using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>A dictionary. Its keys are in the order in which they were added.</summary>
/// <typeparam name="TKey">The type of its keys.</typeparam>
/// <typeparam name="TValue">The type of its values.</typeparam>
public sealed class ReplicatedDictionary<TKey, TValue>
    where TKey : notnull
    where TValue : notnull
{
    private readonly ContainerClient _client;

    internal ReplicatedDictionary(ContainerClient client, string name) => (_client, Name) = (client, name);

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>Reads the value of a key.</summary>
    public Task<TypedReadAnswer<Stored<TValue>>> Get(TKey key, CancellationToken cancel = default) =>
        _client.Ask(Frame(ContainerOp.GetKey, _client.Write(key)), _client.Stored<TValue>, cancel);

    /// <summary>Stores the value of a key. The answer's value is the position of the write in the log.</summary>
    public Task<TypedAnswer<long>> Set(TKey key, TValue value, CancellationToken cancel = default) =>
        Update([KeyValuePair.Create(key, value)], cancel);

    /// <summary>
    /// Stores the value of a key for a time. Then the key does not exist any more. A later write starts the time again,
    /// or keeps the key for ever if it has no time to live.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">
    /// The time by the cluster's clock: <see cref="ContainerLimits.MinTimeToLive"/> to
    /// <see cref="ContainerLimits.MaxTimeToLive"/>.
    /// </param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<long>> Set(
        TKey key, TValue value, TimeSpan timeToLive, CancellationToken cancel = default) =>
        Update([KeyValuePair.Create(key, value)], timeToLive, cancel);

    /// <summary>
    /// Stores the values of several keys, all or none. The answer's value is the position of the write in the log.
    /// </summary>
    public Task<TypedAnswer<long>> Update(
        IEnumerable<KeyValuePair<TKey, TValue>> pairs, CancellationToken cancel = default) =>
        _client.Write(new ContainerCommand.SetKeys(Name, BlobsOf(pairs)), cancel);

    /// <summary>Stores the values of several keys for a time, all or none.</summary>
    public Task<TypedAnswer<long>> Update(
        IEnumerable<KeyValuePair<TKey, TValue>> pairs, TimeSpan timeToLive, CancellationToken cancel = default) =>
        _client.Write(
            new ContainerCommand.SetKeys(Name, BlobsOf(pairs), ContainerClient.MillisecondsOf(timeToLive)), cancel);

    /// <summary>
    /// Stores the value of a key if the key does not exist. The answer's value is whether it was stored.
    /// </summary>
    public Task<TypedAnswer<bool>> TryAdd(TKey key, TValue value, CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.AddKey(Name, _client.Write(key), _client.Write(value)), cancel);

    /// <summary>
    /// Stores the value of a key for a time if the key does not exist. The answer's value is whether it was stored.
    /// </summary>
    public Task<TypedAnswer<bool>> TryAdd(
        TKey key, TValue value, TimeSpan timeToLive, CancellationToken cancel = default) =>
        _client.Try(
            new ContainerCommand.AddKey(
                Name, _client.Write(key), _client.Write(value), ContainerClient.MillisecondsOf(timeToLive)),
            cancel);

    /// <summary>Removes a key. The answer's value is the removed value, if there was one.</summary>
    public Task<TypedAnswer<Stored<TValue>>> Pop(TKey key, CancellationToken cancel = default) =>
        _client.Take<TValue>(new ContainerCommand.RemoveKey(Name, _client.Write(key)), cancel);

    /// <summary>Removes a key. The answer's value is whether it existed.</summary>
    public Task<TypedAnswer<bool>> Delete(TKey key, CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.RemoveKey(Name, _client.Write(key)), cancel);

    /// <summary>Removes all keys. The answer's value is whether there were any.</summary>
    public Task<TypedAnswer<bool>> Clear(CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.Clear(Name), cancel);

    /// <summary>Reads the number of keys.</summary>
    public Task<TypedReadAnswer<long>> Length(CancellationToken cancel = default) =>
        _client.Ask(Frame(ContainerOp.Length), answer => answer.Numbers[0], cancel);

    /// <summary>Reads all keys. They are from the same state.</summary>
    public Task<TypedReadAnswer<IReadOnlyList<TKey>>> Keys(CancellationToken cancel = default) =>
        _client.AskAll(ContainerOp.PageOfKeys, Name, 1, (blobs, at) => _client.Read<TKey>(blobs[at]), cancel);

    /// <summary>Reads all values, in the order of <see cref="Keys"/>. They are from the same state.</summary>
    public Task<TypedReadAnswer<IReadOnlyList<TValue>>> Values(CancellationToken cancel = default) =>
        _client.AskAll(ContainerOp.PageOfValues, Name, 1, (blobs, at) => _client.Read<TValue>(blobs[at]), cancel);

    /// <summary>Reads all keys and their values. They are from the same state.</summary>
    public Task<TypedReadAnswer<IReadOnlyList<KeyValuePair<TKey, TValue>>>> Items(CancellationToken cancel = default) =>
        _client.AskAll(
            ContainerOp.PageOfItems,
            Name,
            2,
            (blobs, at) => KeyValuePair.Create(_client.Read<TKey>(blobs[at]), _client.Read<TValue>(blobs[at + 1])),
            cancel);

    private List<ReadOnlyMemory<byte>> BlobsOf(IEnumerable<KeyValuePair<TKey, TValue>> pairs) =>
        [.. pairs.SelectMany(pair => new[] { _client.Write(pair.Key), _client.Write(pair.Value) })];

    private ContainerFrame Frame(ContainerOp op, params IReadOnlyList<ReadOnlyMemory<byte>> blobs) =>
        new(op, Name, [], blobs);
}
