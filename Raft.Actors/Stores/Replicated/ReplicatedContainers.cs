using System.Text.Json;
using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// The client for containers: named values, counters, dictionaries, sets, lists, queues and locks in a group whose
/// state machine is a <see cref="ContainerMachine"/>. Each write is one entry of the log and is applied once. Reads are
/// linearizable. A problem in the cluster is an answer and not an exception. This class is thread-safe, and creating it
/// costs little.
/// </summary>
/// <param name="client">The client of the group.</param>
/// <param name="timeout">The time limit of an operation; 5 s by default.</param>
/// <param name="json">
/// The options for the JSON of keys and values. All clients of the group need the same options, because two keys are
/// equal if their JSON is equal.
/// </param>
/// <param name="maxClockDrift">
/// The largest difference between the speeds of two nodes' clocks, as a fraction, as in <c>raft.max-clock-drift</c>.
/// The owner of a lock stops using it earlier by this fraction. A read uses it to decide whether an entry may have
/// expired.
/// </param>
public sealed class ReplicatedContainers(
    RaftClient client, TimeSpan? timeout = null, JsonSerializerOptions? json = null, double maxClockDrift = 0.1)
{
    private readonly ContainerClient _client =
        new(client, timeout ?? TimeSpan.FromSeconds(5), json, LockRenewer.Of(client), maxClockDrift);

    /// <summary>A value.</summary>
    /// <typeparam name="T">The type of the value. System.Text.Json must be able to write and read it.</typeparam>
    /// <param name="name">
    /// The name, 1 to <see cref="ContainerLimits.MaxNameBytes"/> bytes. Containers of all kinds must have different
    /// names.
    /// </param>
    public ReplicatedValue<T> Value<T>(string name)
        where T : notnull => new(_client, name);

    /// <summary>A dictionary.</summary>
    /// <typeparam name="TKey">The type of its keys. System.Text.Json must write equal keys as equal JSON.</typeparam>
    /// <typeparam name="TValue">The type of its values.</typeparam>
    /// <param name="name">The name.</param>
    public ReplicatedDictionary<TKey, TValue> Dictionary<TKey, TValue>(string name)
        where TKey : notnull
        where TValue : notnull => new(_client, name);

    /// <summary>A list.</summary>
    /// <typeparam name="T">The type of its items.</typeparam>
    /// <param name="name">The name.</param>
    public ReplicatedList<T> List<T>(string name)
        where T : notnull => new(_client, name);

    /// <summary>A counter.</summary>
    /// <param name="name">The name.</param>
    public ReplicatedCounter Counter(string name) => new(_client, name);

    /// <summary>A set.</summary>
    /// <typeparam name="T">The type of its items. System.Text.Json must write equal items as equal JSON.</typeparam>
    /// <param name="name">The name.</param>
    public ReplicatedSet<T> Set<T>(string name)
        where T : notnull => new(_client, name);

    /// <summary>A queue.</summary>
    /// <typeparam name="T">The type of its items.</typeparam>
    /// <param name="name">The name.</param>
    public ReplicatedQueue<T> Queue<T>(string name)
        where T : notnull => new(_client, name);

    /// <summary>A lock.</summary>
    /// <param name="name">The name.</param>
    /// <param name="owner">
    /// The owner's name. By default it is unique, and each call of this method returns a lock of another owner. Two
    /// callers with the same name have the lock at the same time, and the first release ends it for both. Set a name
    /// only if the same owner must get the lock again after a restart, and use it for one caller.
    /// </param>
    public ReplicatedLock Lock(string name, string? owner = null) =>
        new(_client, name, owner ?? Guid.NewGuid().ToString("N"), maxClockDrift);
}
