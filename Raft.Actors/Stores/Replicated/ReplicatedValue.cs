using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>A value.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class ReplicatedValue<T>
    where T : notnull
{
    // Each try costs a round trip. After so many conflicts, more tries would only increase the load.
    private const int MaxTries = 64;

    private readonly ContainerClient _client;

    internal ReplicatedValue(ContainerClient client, string name) => (_client, Name) = (client, name);

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>Reads the value.</summary>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<TypedReadAnswer<Stored<T>>> Get(CancellationToken cancel = default) =>
        _client.Ask(new ContainerFrame(ContainerOp.GetValue, Name, [], []), _client.Stored<T>, cancel);

    /// <summary>
    /// Stores a value, also if there is one already. The answer's value is the position of the write in the log.
    /// </summary>
    /// <param name="value">The value.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<long>> Set(T value, CancellationToken cancel = default) =>
        _client.Write(new ContainerCommand.SetValue(Name, _client.Write(value)), cancel);

    /// <summary>
    /// Stores a value for a time. Then there is no value. A later write without a time to live keeps the value for
    /// ever; <see cref="ReplicatedCounter.Add"/> keeps the end of the time.
    /// </summary>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">
    /// The time by the cluster's clock: <see cref="ContainerLimits.MinTimeToLive"/> to
    /// <see cref="ContainerLimits.MaxTimeToLive"/>.
    /// </param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<long>> Set(T value, TimeSpan timeToLive, CancellationToken cancel = default) =>
        _client.Write(
            new ContainerCommand.SetValue(Name, _client.Write(value), ContainerClient.MillisecondsOf(timeToLive)),
            cancel);

    /// <summary>
    /// Stores a value if there was no other write since a read. The answer's value is whether it was stored.
    /// </summary>
    /// <param name="value">The value.</param>
    /// <param name="ifIndex">
    /// The <see cref="Stored{T}.Index"/> of the read value; 0 means that there must be no value.
    /// </param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<bool>> TrySet(T value, long ifIndex, CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.SetValueIf(Name, _client.Write(value), ifIndex), cancel);

    /// <summary>
    /// Replaces the value by the result of a function. If another client writes the value in between, the function runs
    /// again with the new value, so no write is lost. The answer's value is the stored one.
    /// </summary>
    /// <param name="change">Computes the new value from the present one. It may run several times.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public async Task<TypedAnswer<T>> Update(Func<Stored<T>, T> change, CancellationToken cancel = default)
    {
        for (var tries = 0; tries < MaxTries; tries++)
        {
            var now = await Get(cancel).ConfigureAwait(false);
            if (!now.IsAnswered)
                return new TypedAnswer<T>(new CommandAnswer.NotCommitted(ReasonOf(now.Outcome)), default);
            var next = change(now.Value);
            var written = await TrySet(next, now.Value.Index, cancel).ConfigureAwait(false);
            if (!written.IsCommitted || written.Value)
                return new TypedAnswer<T>(written.Outcome, written.IsCommitted ? next : default);
        }

        return new TypedAnswer<T>(
            new CommandAnswer.NotCommitted($"other clients wrote {Name} during each of {MaxTries} tries"), default);
    }

    /// <summary>Deletes the value. The answer's value is whether there was one.</summary>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<bool>> Delete(CancellationToken cancel = default) =>
        _client.Try(new ContainerCommand.DeleteValue(Name), cancel);

    private static string ReasonOf(ReadAnswer outcome) => outcome switch
    {
        ReadAnswer.Busy busy => busy.Reason,
        ReadAnswer.Unavailable none => none.Reason,
        _ => "it could not be read",
    };
}
