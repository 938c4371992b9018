using System.Globalization;
using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Store.Watches;

namespace Raft.Host.Store;

/// <summary>
/// Locks and elections. Both are a line: the keys below a name, in the order in which they were created. The first one
/// has the lock, or leads. Each key has a lease, so it leaves when its owner is gone. etcd's clients use the same keys
/// when they build a lock themselves.
/// <para>
/// All attempts with one lease share a key, and the delete of an earlier attempt may still be on its way. So each
/// delete names the revision that it means, and an attempt that finds the key writes it before it reports success.
/// </para>
/// </summary>
internal sealed partial class StoreService
{
    // A call without a lease gets one of this time, which nobody renews, as in etcd.
    private static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(60);

    /// <summary>Adds a key to a line, or finds it, and waits until it is the first.</summary>
    /// <param name="caller">The request.</param>
    /// <param name="name">The name of the line.</param>
    /// <param name="lease">The lease of the key, or 0 for a new one.</param>
    /// <param name="value">The value of the key; null for a lock, which has none.</param>
    /// <param name="timeout">The time limit of each request to the store. The wait itself has none.</param>
    public async Task<KeyVersion> Enter(
        Caller caller, ReadOnlyMemory<byte> name, long lease, ReadOnlyMemory<byte>? value, TimeSpan timeout)
    {
        var line = LineOf(name);
        var demand = AccessRequest.Of("enter", Right.Write, line);
        caller.Require(demand);
        using var changes = new WatchSession(_watches, caller, Responses.MostOfOne);
        caller.KeepOpen().Hold(demand);
        if (lease == 0)
        {
            var granted = await _store.Grant(0, DefaultTimeToLive, timeout, caller.Cancel);
            lease = Expect<KeyValueReply.Leased>(granted).Lease.Id;
        }

        var owner = Encoding.ASCII.GetBytes(lease.ToString("x", CultureInfo.InvariantCulture));
        byte[] key = [.. line.Start.Span, .. owner];
        var put = new Operation.Put(key, value ?? default) { Lease = lease };
        while (true)
        {
            var create = new Transaction([Condition.IsAt(key, 0)], [put], []);
            var entered = (await Write(caller, create, null, timeout)).Result;
            try
            {
                if (!entered.Succeeded && value is not null)
                    await Replace(caller, put, timeout);
                var own = await WaitForFirst(caller, line, key, changes, timeout);
                if (own is null && entered.Succeeded)
                    throw RefusalException.Of(new KeyValueReply.Rejected(StoreProblem.NoSuchLease, Revision));
                caller.Check(demand);
                if (own is not null && (entered.Succeeded || await TakeOver(caller, own, entered.Revision, timeout)))
                    return own;
            }
            catch when (entered.Succeeded)
            {
                // The client waits no more, so the others must not wait for it. That needs no right.
                ICheckedRights.Current = null;
                await _store.Execute(Withdrawal(line, key, entered.Revision), null, timeout);
                throw;
            }
        }
    }

    /// <summary>Deletes a key of a line, and returns the revision of the store.</summary>
    /// <param name="caller">The request.</param>
    /// <param name="key">The key.</param>
    /// <param name="created">The revision at which it must have been created, or null for any.</param>
    /// <param name="timeout">The time limit of each request to the store.</param>
    public async Task<long> Leave(Caller caller, ReadOnlyMemory<byte> key, long? created, TimeSpan timeout)
    {
        var delete = new Operation.Delete(KeyRange.Of(key));
        caller.Require(AccessRequest.Of(Transaction.Of(delete)));
        while (true)
        {
            var (now, revision) = await ReadRange(caller, new RangeRead(delete.Keys), Latest, timeout);
            if (now.Items is not [var own] || (created is not null && created != own.Created))
                return revision;
            var ifUnchanged = new Transaction([Condition.IsAt(key, own.Modified)], [delete], []);
            if ((await Write(caller, ifUnchanged, null, timeout)).Result is { Succeeded: true } done)
                return done.Revision;
        }
    }

    /// <summary>Runs an operation on the key of a leader, if it is still the one that was created then.</summary>
    public async Task<TransactionResult> IfLeads(
        Caller caller, ReadOnlyMemory<byte> key, long created, Operation operation, TimeSpan timeout)
    {
        // The condition tells a client nothing that it could not learn by writing the key.
        caller.Require(AccessRequest.Of(Transaction.Of(operation)));
        return (await Write(caller, new Transaction([CreatedAt(key, created)], [operation], []), null, timeout)).Result;
    }

    /// <summary>The first key of a line, or null; and the revision of the store.</summary>
    public async Task<(KeyVersion? First, long Revision)> First(
        Caller caller, ReadOnlyMemory<byte> name, TimeSpan timeout)
    {
        var (found, revision) = await Read(caller, FirstOf(LineOf(name)), Latest, timeout);
        return (found.Items is [var first] ? first : null, revision);
    }

    /// <summary>The first key of a line now, and then each new first key and each new value of it.</summary>
    public async IAsyncEnumerable<(KeyVersion First, long Revision)> Observe(
        Caller caller, ReadOnlyMemory<byte> name, TimeSpan timeout)
    {
        var line = LineOf(name);
        var demand = AccessRequest.Of(AccessRequest.Observe, Right.Read, line);
        await caller.Open(demand);
        using var changes = new WatchSession(_watches, caller, Responses.MostOfOne);
        for (KeyVersion? sent = null; ;)
        {
            var (found, revision) = await ReadRange(caller, FirstOf(line), Latest, timeout);
            var first = found.Items is [var one] ? one : null;
            caller.Check(demand);
            if (first is not null && (first.Modified != sent?.Modified || !first.Key.Span.SequenceEqual(sent.Key.Span)))
                yield return (sent = first, revision);

            // Other keys of the line matter only while it has no first one.
            var watch = changes.Add(0, new WatchFilter(first is null ? line : KeyRange.Of(first.Key)), revision);
            for (var isSame = true; isSame;)
            {
                var news = await changes.Next();
                isSame = first is not null && news.Compacted == 0;
                for (var i = 0; isSame && i < news.Changes.Count; i++)
                {
                    isSame = news.Changes[i].After is not null;
                    if (isSame)
                        yield return (sent = news.Changes[i].After!.ToVersion(), sent.Modified);
                }
            }

            changes.Remove(watch);
        }
    }

    /// <summary>A waiter watches its own key and the one before it, so a released lock wakes one client.</summary>
    /// <returns>The key, or null if it has been deleted.</returns>
    private async Task<KeyVersion?> WaitForFirst(
        Caller caller, KeyRange line, byte[] key, WatchSession changes, TimeSpan timeout)
    {
        var (entered, _) = await ReadRange(caller, new RangeRead(KeyRange.Of(key)), Latest, timeout);
        if (entered.Items is not [var own])
            return null;
        var isWaiting = CreatedAt(key, own.Created);
        var before = FirstOf(line) with { Descending = true, MaxCreated = own.Created, Limit = 2, KeysOnly = true };
        while (true)
        {
            var read = new Transaction([isWaiting], [new Operation.Read(before)], []);
            var now = (await Query(caller, read, mayBeStale: false, timeout)).Result;
            if (now.Results is not [OperationResult.Read { Range.Items: var last }])
                return null;
            if (last.FirstOrDefault(item => item.Created < own.Created) is not { } ahead)
                return own;
            var watches = new[] { own.Key, ahead.Key }.Select((one, id) =>
                changes.Add(id, new WatchFilter(KeyRange.Of(one)) { Puts = false }, now.Revision)).ToList();
            await changes.Next();
            watches.ForEach(changes.Remove);
        }
    }

    /// <summary>Protects the key of an earlier attempt from that attempt's delete. False if it came too late.</summary>
    private async Task<bool> TakeOver(Caller caller, KeyVersion own, long foundAt, TimeSpan timeout)
    {
        if (own.Modified > foundAt)
            return true;
        var touch = new Operation.Put(own.Key, default) { KeepValue = true, KeepLease = true };
        var ifThere = new Transaction([CreatedAt(own.Key, own.Created)], [touch], []);
        return (await Write(caller, ifThere, null, timeout)).Result.Succeeded;
    }

    /// <summary>Deletes the key that an attempt has created, unless a later one may hold the lock with it.</summary>
    private static Transaction Withdrawal(KeyRange line, byte[] key, long created)
    {
        var delete = new Operation.Delete(KeyRange.Of(key));
        var isFirst = new Condition(line, ConditionTarget.Created, ConditionOrder.Greater, created - 1);
        var unlessFirst = new Operation.Nested(new Transaction([isFirst], [], [delete]));
        var ifStillWaiting = new Operation.Nested(new Transaction([CreatedAt(key, created)], [unlessFirst], []));
        return new Transaction([Condition.IsAt(key, created)], [delete], [ifStillWaiting]);
    }

    private static Condition CreatedAt(ReadOnlyMemory<byte> key, long revision) =>
        new(KeyRange.Of(key), ConditionTarget.Created, ConditionOrder.Equal, revision);

    /// <summary>A candidate that campaigns again with another value keeps its place.</summary>
    private async Task Replace(Caller caller, Operation.Put put, TimeSpan timeout)
    {
        var (now, _) = await ReadRange(caller, new RangeRead(KeyRange.Of(put.Key)), Latest, timeout);
        if (now.Items is [var own] && !own.Value.Span.SequenceEqual(put.Value.Span))
            await IfLeads(caller, put.Key, own.Created, put, timeout);
    }

    private static RangeRead FirstOf(KeyRange line) => new(line) { SortBy = RangeOrder.Created, Limit = 1 };

    private static KeyRange LineOf(ReadOnlyMemory<byte> name) => KeyRange.Prefix((byte[])[.. name.Span, (byte)'/']);
}
