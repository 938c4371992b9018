using System.Globalization;
using System.Text;
using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Live;
using Raft.Host.Security;

namespace Raft.Host.Etcd;

/// <summary>
/// The keys below a name, in the order in which they were created: the first one has the lock, or leads. Each key has a
/// lease, so it leaves when its owner is gone. etcd's clients use the same keys when they build a lock themselves.
/// </summary>
internal sealed class WaitingLine(EtcdCalls calls, ChangeHistory history)
{
    // A call without a lease gets one of this time, which nobody renews, as in etcd.
    private const long DefaultSeconds = 60;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Adds a key with a value, or finds it, and waits until it is the first.</summary>
    public async Task<KeyVersion> Enter(
        ReadOnlyMemory<byte> name, long lease, ReadOnlyMemory<byte> value, ServerCallContext context)
    {
        var line = Line(name);
        calls.Check(context, Right.Write, line);
        if (lease == 0)
            lease = (await LeaseCalls.Grant(calls, 0, DefaultSeconds, context)).Id;
        var owner = Encoding.ASCII.GetBytes(lease.ToString("x", CultureInfo.InvariantCulture));
        byte[] key = [.. line.Start.Span, .. owner];
        var entered = await Execute(
            new Transaction([Condition.IsAt(key, 0)], [new Operation.Put(key, value) { Lease = lease }], []), context);
        try
        {
            return await WaitForFirst(line, key, context);
        }
        catch when (entered.Succeeded)
        {
            // The client waits no more, so the others must not wait for it.
            await calls.Store.Execute(
                Transaction.Of(new Operation.Delete(KeyRange.Of(key))), null, calls.DefaultTimeout);
            throw;
        }
    }

    private async Task<KeyVersion> WaitForFirst(KeyRange line, byte[] key, ServerCallContext context)
    {
        while (true)
        {
            var (items, revision) = await Read(line, context);
            var own = items.FirstOrDefault(item => item.Key.Span.SequenceEqual(key)) ?? throw EtcdError.NoLease;
            if (items.Where(item => item.Created < own.Created).MaxBy(item => item.Created) is not { } before)
                return own;
            await Gone(before.Key, revision, context.CancellationToken);
        }
    }

    /// <summary>The first key below a name; null if there is none.</summary>
    public async Task<(KeyVersion? First, long Revision)> First(ReadOnlyMemory<byte> name, ServerCallContext context)
    {
        var line = Line(name);
        calls.Check(context, Right.Read, line);
        var (items, revision) = await Read(line, context);
        return (items.MinBy(item => item.Created), revision);
    }

    /// <summary>Changes the store, and returns the result with its revision.</summary>
    public async Task<TransactionResult> Execute(Transaction transaction, ServerCallContext context) =>
        await calls.Store.Execute(transaction, null, calls.Timeout(context), context.CancellationToken) switch
        {
            KeyValueReply.Executed done => done.Result,
            var reply => throw EtcdError.Of(reply),
        };

    private static KeyRange Line(ReadOnlyMemory<byte> name) => KeyRange.Prefix((byte[])[.. name.Span, (byte)'/']);

    private async Task<(IReadOnlyList<KeyVersion> Items, long Revision)> Read(
        KeyRange line, ServerCallContext context) =>
        await calls.Store.Read(
            new RangeRead(line), new Freshness(ReadConsistency.Linearizable), calls.Timeout(context),
            context.CancellationToken) switch
        {
            KeyValueReply.Ranged found => (found.Result.Items, found.Revision),
            var reply => throw EtcdError.Of(reply),
        };

    /// <summary>Waits until a key may have been deleted.</summary>
    private async Task Gone(ReadOnlyMemory<byte> key, long after, CancellationToken cancel)
    {
        while (true)
        {
            await history.Wait(after, CheckInterval, cancel);
            cancel.ThrowIfCancellationRequested();
            history.Closed.ThrowIfCancellationRequested();
            if (history.Index <= after)
                continue;
            var page = history.Read(after);
            if (page.Compacted > 0
                || page.Changes.Any(change => change.After is null && change.Either.Key.SequenceEqual(key.Span)))
                return;
            after = page.UpTo;
        }
    }
}
