using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// A counter: a 64-bit integer that starts at 0. It is a value, so <see cref="ReplicatedValue{T}"/> with the same name
/// can set and delete it.
/// </summary>
public sealed class ReplicatedCounter
{
    private readonly ContainerClient _client;

    internal ReplicatedCounter(ContainerClient client, string name) => (_client, Name) = (client, name);

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>
    /// Adds an amount to the number, with one entry of the log and without conflicts. The answer's value is the new
    /// number. The command is refused if the new number needs more than 64 bits or if the value is not an integer.
    /// </summary>
    /// <param name="amount">The amount. It can be negative.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<long>> Add(long amount = 1, CancellationToken cancel = default) =>
        _client.Execute(
            new ContainerCommand.AddToValue(Name, amount), answer => _client.Read<long>(answer.Blobs[0]), cancel);

    /// <summary>Reads the number.</summary>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<TypedReadAnswer<long>> Get(CancellationToken cancel = default) => _client.Ask(
        new ContainerFrame(ContainerOp.GetValue, Name, [], []), answer => _client.Stored<long>(answer).Value, cancel);
}
