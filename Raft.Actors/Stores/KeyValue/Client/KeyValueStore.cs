using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>A client of a group's key-value store.</summary>
/// <param name="client">The client of a group whose state machine is a <see cref="KeyValueMachine"/>.</param>
public sealed partial class KeyValueStore(RaftClient client) : IKeyValueStore
{
    /// <inheritdoc/>
    public Task<KeyValueReply> Put(
        string key,
        ReadOnlyMemory<byte> value,
        long? ifIndex,
        SessionPlace? place,
        TimeSpan timeout,
        CancellationToken cancel = default)
    {
        if ((KeyValueLimits.KeyProblem(key) ?? KeyValueLimits.ValueProblem(value.Length)) is { } problem)
            return Task.FromResult<KeyValueReply>(new KeyValueReply.Refused(problem));
        if (ifIndex < 0)
            return Invalid();
        KeyValueCommand command = ifIndex is { } expected
            ? new KeyValueCommand.CompareAndPut(key, value, expected)
            : new KeyValueCommand.Put(key, value);
        return Execute(command, place, timeout, cancel);
    }

    /// <inheritdoc/>
    public async Task<KeyValueReply> Delete(
        string key, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default) =>
        KeyValueLimits.KeyProblem(key) is { } problem
            ? new KeyValueReply.Refused(problem)
            : await Execute(new KeyValueCommand.Delete(key), place, timeout, cancel).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<KeyValueReply> OpenSession(TimeSpan timeout, CancellationToken cancel = default) =>
        await client.OpenSession(timeout, cancel).ConfigureAwait(false) switch
        {
            CommandAnswer.Committed opened => new KeyValueReply.Opened(opened.Index),
            var answer => Failure(answer),
        };

    /// <inheritdoc/>
    public Task<KeyValueReply> Get(
        string key, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default) =>
        KeyValueLimits.KeyProblem(key) is { } problem
            ? Task.FromResult<KeyValueReply>(new KeyValueReply.Refused(problem))
            : Read(new KeyValueQuery.Get(key), freshness, timeout, cancel);

    /// <inheritdoc/>
    public Task<KeyValueReply> List(
        KeyValueQuery.List page, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default) =>
        page is { Limit: < 0 } ? Invalid() : Read(page, freshness, timeout, cancel);

    private async Task<KeyValueReply> Execute(
        KeyValueCommand command, SessionPlace? place, TimeSpan timeout, CancellationToken cancel)
    {
        var numbered = new ClientCommand(KeyValueCodec.Encode(command))
        {
            Session = place?.Session ?? 0,
            Sequence = place?.Sequence ?? 0,
        };
        return await client.Submit(numbered, timeout, cancel).ConfigureAwait(false) switch
        {
            CommandAnswer.Committed committed => Reply(committed),
            var answer => Failure(answer),
        };
    }

    internal static KeyValueReply Failure(CommandAnswer answer) => answer switch
    {
        CommandAnswer.NotCommitted not => new KeyValueReply.NotCommitted(not.Reason),
        CommandAnswer.Unknown unknown => new KeyValueReply.Unknown(unknown.Reason),
        CommandAnswer.Busy busy => new KeyValueReply.Busy(busy.Reason),
        CommandAnswer.NoSession lost => new KeyValueReply.NoSession(lost.Reason),
        CommandAnswer.StateFull full => new KeyValueReply.Full(full.Reason),
        CommandAnswer.NeedsUpgrade old => new KeyValueReply.NeedsUpgrade(old.Reason),
        CommandAnswer.Refused refused => new KeyValueReply.Refused(refused.Reason) { Code = refused.Code },
        CommandAnswer.Failed failed => new KeyValueReply.Refused(failed.Reason),
        CommandAnswer.Forgotten applied => new KeyValueReply.Unknown(applied.Reason),
        _ => throw new InvalidOperationException($"unexpected response: {answer.GetType().Name}"),
    };

    internal static KeyValueReply Reply(CommandAnswer.Committed committed) =>
        KeyValueCodec.DecodeAnswer(committed.Result) switch
        {
            KeyValueAnswer.Written => new KeyValueReply.Written(committed.Index, committed.Term),
            KeyValueAnswer.Deleted deleted =>
                new KeyValueReply.Deleted(committed.Index, committed.Term, deleted.Existed),
            KeyValueAnswer.Mismatch mismatch => new KeyValueReply.Mismatch(mismatch.CurrentIndex),
            KeyValueAnswer.OverQuota over => new KeyValueReply.OverQuota(over.Prefix, over.Bytes),
            KeyValueAnswer.Unreadable unreadable => Unexpected(unreadable),
            var other => ReplyOf(other, committed)
                ?? new KeyValueReply.Unknown(Unexpected(other).Reason),            // the command is applied
        };

    private async Task<KeyValueReply> Read(
        KeyValueQuery query, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        Reply(await client.Read(freshness.Query(KeyValueCodec.Encode(query)), timeout, cancel).ConfigureAwait(false));

    internal static KeyValueReply Reply(ReadAnswer answer) => answer switch
    {
        ReadAnswer.Value value => Reply(value),
        ReadAnswer.Busy busy => new KeyValueReply.Busy(busy.Reason),
        ReadAnswer.Unavailable none => new KeyValueReply.Unavailable(none.Reason),
        _ => throw new InvalidOperationException($"unexpected response: {answer.GetType().Name}"),
    };

    internal static KeyValueReply Reply(ReadAnswer.Value value) => KeyValueCodec.DecodeAnswer(value.Result) switch
    {
        KeyValueAnswer.Found found => new KeyValueReply.Found(found.Item),
        KeyValueAnswer.Missing => new KeyValueReply.Missing(),
        KeyValueAnswer.Listed listed => new KeyValueReply.Listed(listed.Items, listed.More),
        var other => ReplyOf(other) ?? Unexpected(other),
    };

    // During an upgrade the nodes of a group have different versions.
    internal static KeyValueReply.Refused Unexpected(KeyValueAnswer answer) =>
        new(answer is KeyValueAnswer.Unreadable unreadable
            ? $"The cluster could not read the request: {unreadable.Problem}."
            : $"The cluster sent an unexpected response: {answer.GetType().Name}.");
}
