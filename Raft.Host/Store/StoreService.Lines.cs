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
        var demand = Demand.Of("enter", Right.Write, line);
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
        var entered = await Write(caller, new Transaction([Condition.IsAt(key, 0)], [put], []), null, timeout);
        try
        {
            if (!entered.Result.Succeeded && value is not null)
                await Replace(caller, put, timeout);
            var own = await WaitForFirst(caller, line, key, changes, timeout);
            caller.Check(demand);
            return own;
        }
        catch when (entered.Result.Succeeded)
        {
            // The client waits no more, so the others must not wait for it. That needs no right.
            ICheckedRights.Current = null;
            await _store.Execute(Transaction.Of(new Operation.Delete(KeyRange.Of(key))), null, timeout);
            throw;
        }
    }

    /// <summary>Runs an operation on the key of a leader, if it is still the one that was created then.</summary>
    public async Task<TransactionResult> IfLeads(
        Caller caller, ReadOnlyMemory<byte> key, long created, Operation operation, TimeSpan timeout)
    {
        // The condition tells a client nothing that it could not learn by writing the key.
        caller.Require(Demand.Of(Transaction.Of(operation)));
        var isSame = new Condition(KeyRange.Of(key), ConditionTarget.Created, ConditionOrder.Equal, created);
        return (await Write(caller, new Transaction([isSame], [operation], []), null, timeout)).Result;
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
        var demand = Demand.Of(Demand.Observe, Right.Read, line);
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
    private async Task<KeyVersion> WaitForFirst(
        Caller caller, KeyRange line, byte[] key, WatchSession changes, TimeSpan timeout)
    {
        var (entered, _) = await ReadRange(caller, new RangeRead(KeyRange.Of(key)), Latest, timeout);
        var own = entered.Items is [var found] ? found : throw NoLease();
        var isWaiting = new Condition(KeyRange.Of(key), ConditionTarget.Created, ConditionOrder.Equal, own.Created);
        var before = FirstOf(line) with { Descending = true, MaxCreated = own.Created, Limit = 2, KeysOnly = true };
        while (true)
        {
            var read = new Transaction([isWaiting], [new Operation.Read(before)], []);
            var now = (await Query(caller, read, mayBeStale: false, timeout)).Result;
            if (now.Results is not [OperationResult.Read { Range.Items: var last }])
                throw NoLease();
            if (last.FirstOrDefault(item => item.Created < own.Created) is not { } ahead)
                return own;
            var watches = new[] { own.Key, ahead.Key }.Select((one, id) =>
                changes.Add(id, new WatchFilter(KeyRange.Of(one)) { Puts = false }, now.Revision)).ToList();
            await changes.Next();
            watches.ForEach(changes.Remove);
        }

        RefusalException NoLease() =>
            RefusalException.Of(new KeyValueReply.Rejected(StoreProblem.NoSuchLease, Revision));
    }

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
