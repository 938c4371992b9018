using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>Keys that are texts, and sessions. Nodes of every version know the plain forms of these requests.</summary>
internal sealed partial class StoreService
{
    /// <summary>The number of bits of a user's sequence number. The bits above them are for the user itself.</summary>
    private const int SequenceBits = 32;

    // No write has this position, so no write with this condition is applied.
    private const long NoWrite = long.MaxValue;

    private const int MaxListTries = 5;

    /// <summary>Reads a key; null if there is none.</summary>
    /// <param name="caller">The request.</param>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision to read, 0 for the present one; or null.</param>
    /// <param name="freshness">The consistency of the response.</param>
    /// <param name="timeout">The time limit.</param>
    public async Task<KeyValueItem?> Get(
        Caller caller, string key, long? revision, Freshness freshness, TimeSpan timeout)
    {
        var keys = KeyRange.Of(key);
        caller.Require(AccessRequest.Of("read", Right.Read, keys));
        if (revision is { } past)
        {
            var read = await ReadRange(caller, new RangeRead(keys) { Revision = past }, freshness, timeout);
            return read.Result.Items is [var then] ? KeyValueItem.Of(then) : null;
        }

        var reply = await caller.ReadWithMemory(
            () => _store.Get(key, freshness, timeout, caller.Cancel),
            static reply => (reply as KeyValueReply.Found)?.Item.Value.Length ?? 0, timeout);
        return reply is KeyValueReply.Missing ? null : Expect<KeyValueReply.Found>(reply).Item;
    }

    /// <summary>Reads a page of the keys with a prefix that the client may read.</summary>
    public async Task<KeyPage> List(
        Caller caller, KeyValueQuery.List page, long? revision, Freshness freshness, TimeSpan timeout)
    {
        var access = caller.Require(AccessRequest.Filtered("list", KeyRange.Prefix(page.Prefix)));
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await caller.ReadWithMemory(
                    () => new KeyListing(_store, access, revision, _watches.MayHaveBinaryKeys, freshness, timeout)
                        .Read(page, caller.Cancel),
                    found => found.Items.Sum(item => (long)item.Key.Length + item.Value.Length + ResultSize.ItemBytes),
                    timeout);
            }
            catch (RefusalException lost)
                when (revision == 0 && lost.Reply is KeyValueReply.Rejected { Problem: StoreProblem.Compacted })
            {
                // The list has passed pages without a readable key, and the client has named no revision.
                if (tries == MaxListTries)
                    throw RefusalException.Of(Limit.Overtaken);
            }
        }
    }

    /// <summary>
    /// Stores or deletes a key. The reply is <see cref="KeyValueReply.Written"/>, <see cref="KeyValueReply.Deleted"/>
    /// or <see cref="KeyValueReply.Mismatch"/>.
    /// </summary>
    public async Task<KeyValueReply> Write(Caller caller, KeyWrite write, TimeSpan timeout)
    {
        var access = caller.Require(
            AccessRequest.Of(write.Value is null ? "delete" : "put", Right.Write, KeyRange.Of(write.Key)));
        var place = OwnPlace(access, write.Place);
        var reply = await (write.MayFollow is null
            ? WriteAt(write, write.IfIndex, place, timeout, caller.Cancel)
            : WriteIf(write, place, timeout, caller.Cancel));
        return reply is KeyValueReply.Written or KeyValueReply.Deleted or KeyValueReply.Mismatch
            ? reply
            : throw RefusalException.Of(reply);
    }

    /// <summary>The part of a range that has its first keys, for a delete, and whether more keys follow.</summary>
    public async Task<(KeyRange Keys, bool More)> FirstKeys(Caller caller, KeyRange keys, int limit, TimeSpan timeout)
    {
        caller.Require(AccessRequest.Of("delete", Right.Write, keys));
        var read = new RangeRead(keys) { KeysOnly = true, Limit = limit + 1L };
        var found = (await ReadRange(caller, read, Latest, timeout)).Result.Items;
        return found.Count > limit ? (keys.Before(found.Skip(limit).First().Key.ToArray()), true) : (keys, false);
    }

    /// <summary>Opens a session, and returns its id.</summary>
    public async Task<long> OpenSession(Caller caller, TimeSpan timeout)
    {
        caller.Require(AccessRequest.WriteSome);
        return Expect<KeyValueReply.Opened>(await _store.OpenSession(timeout, caller.Cancel)).Session;
    }

    /// <summary>
    /// Writes if the condition holds for the last write. The write itself has the condition that this is still the last
    /// one, so none can come between.
    /// </summary>
    private async Task<KeyValueReply> WriteIf(
        KeyWrite write, SessionPlace? place, TimeSpan timeout, CancellationToken cancel)
    {
        for (var clock = Stopwatch.StartNew(); ;)
        {
            var now = await _store.Get(write.Key, Latest, timeout - clock.Elapsed, cancel);
            if (now is not (KeyValueReply.Found or KeyValueReply.Missing))
                return now;
            var index = (now as KeyValueReply.Found)?.Item.Index ?? 0;
            var holds = write.MayFollow!(index);
            if (!holds && place is null)
                return new KeyValueReply.Mismatch(index);
            // With a session the request may be a retry: the cluster then answers as the first time.
            var reply = await WriteAt(write, holds ? index : NoWrite, place, timeout - clock.Elapsed, cancel);
            if (reply is not KeyValueReply.Mismatch || place is not null || clock.Elapsed >= timeout)
                return reply;
        }
    }

    private Task<KeyValueReply> WriteAt(
        KeyWrite write, long? ifIndex, SessionPlace? place, TimeSpan timeout, CancellationToken cancel) => write switch
        {
            { Value: { } value, TimeToLiveMs: 0 } => _store.Put(write.Key, value, ifIndex, place, timeout, cancel),
            { Value: null } when ifIndex is null => _store.Delete(write.Key, place, timeout, cancel),
            _ => WriteAsTransaction(write, ifIndex, place, timeout, cancel),
        };

    private async Task<KeyValueReply> WriteAsTransaction(
        KeyWrite write, long? ifIndex, SessionPlace? place, TimeSpan timeout, CancellationToken cancel)
    {
        var key = Encoding.UTF8.GetBytes(write.Key);
        Operation operation = write.Value is { } value
            ? new Operation.Put(key, value) { TimeToLiveMs = write.TimeToLiveMs }
            : new Operation.Delete(KeyRange.Of(key));
        var present = new Operation.Read(new RangeRead(KeyRange.Of(key)) { KeysOnly = true });
        var transaction = new Transaction(
            ifIndex is { } index ? [Condition.IsAt(key, index)] : [], [operation], [present]);
        return await _store.Execute(transaction, place, timeout, cancel) switch
        {
            KeyValueReply.Executed { Result: { Succeeded: true, Results: [OperationResult.Delete delete] } } done =>
                new KeyValueReply.Deleted(done.Index, done.Term, delete.Count > 0),
            KeyValueReply.Executed { Result.Succeeded: true } done => new KeyValueReply.Written(done.Index, done.Term),
            KeyValueReply.Executed { Result.Results: [OperationResult.Read { Range.Items: var items }] } =>
                new KeyValueReply.Mismatch(items is [var item] ? item.Modified : 0),
            var reply => reply,
        };
    }

    // The ids of sessions are easy to guess. So each user has its own numbers in a session: otherwise a user could use
    // another one's next number, and the other's write would get that answer without being applied.
    private static SessionPlace? OwnPlace(Access access, SessionPlace? place)
    {
        if (place is not { } sent || !access.IsUser)
            return place;
        return sent.Sequence >> SequenceBits == 0
            ? sent with { Sequence = (OwnerNumber(access.Who) << SequenceBits) + sent.Sequence }
            : throw RefusalException.Of(
                new KeyValueReply.Refused("The sequence number of a user must be below 2^32."));
    }

    /// <summary>
    /// A number from 1 to 8,388,607, the same on all nodes. So the numbers of all users are below those that a node
    /// gives to writes without a session: see <see cref="CallerVersion.SequenceBase"/>.
    /// </summary>
    private static long OwnerNumber(string user) =>
        1 + (BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(user))) % 8_388_607);
}
