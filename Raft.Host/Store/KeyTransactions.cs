using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Host.Http;

/// <summary>Writes of one key that need a transaction, with the replies of other writes.</summary>
/// <param name="store">The store.</param>
internal sealed class KeyTransactions(ITransactionStore store)
{
    /// <summary>Stores a value that is deleted after a time.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="ifIndex">As for <see cref="IKeyValueStore.Put"/>.</param>
    /// <param name="timeToLiveMs">How long the key lives.</param>
    /// <param name="place">The write's number in a session, or null.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request.</param>
    public Task<KeyValueReply> Put(
        string key, ReadOnlyMemory<byte> value, long? ifIndex, long timeToLiveMs, SessionPlace? place, TimeSpan timeout,
        CancellationToken cancel) =>
        Write(
            key, ifIndex, new Operation.Put(Encoding.UTF8.GetBytes(key), value) { TimeToLiveMs = timeToLiveMs }, place,
            timeout, cancel);

    /// <summary>Deletes a key if its last write is at a position.</summary>
    public Task<KeyValueReply> Delete(
        string key, long ifIndex, SessionPlace? place, TimeSpan timeout, CancellationToken cancel) =>
        Write(key, ifIndex, new Operation.Delete(KeyRange.Of(key)), place, timeout, cancel);

    private async Task<KeyValueReply> Write(
        string key, long? ifIndex, Operation write, SessionPlace? place, TimeSpan timeout, CancellationToken cancel)
    {
        var present = new Operation.Read(new RangeRead(KeyRange.Of(key)) { KeysOnly = true });
        var transaction = new Transaction(
            ifIndex is { } index ? [Condition.IsAt(Encoding.UTF8.GetBytes(key), index)] : [], [write], [present]);
        return await store.Execute(transaction, place, timeout, cancel) switch
        {
            KeyValueReply.Executed { Result: { Succeeded: true, Results: [OperationResult.Delete delete] } } done =>
                new KeyValueReply.Deleted(done.Index, done.Term, delete.Count > 0),
            KeyValueReply.Executed { Result.Succeeded: true } done => new KeyValueReply.Written(done.Index, done.Term),
            KeyValueReply.Executed { Result.Results: [OperationResult.Read { Range.Items: var items }] } =>
                new KeyValueReply.Mismatch(items is [var item] ? item.Modified : 0),
            var reply => reply,
        };
    }
}
