using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Actors.Client;

// Leases.
public sealed partial class KeyValueStore
{
    private readonly LeaseRenewals _renewals = new(client);
    private readonly long _begun = client.Time.GetTimestamp();
    private readonly LeaseClock _clock = new();

    /// <inheritdoc/>
    public async Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel = default)
    {
        var grant = new KeyValueCommand.Grant(lease, Math.Max(0, (long)timeToLive.TotalMilliseconds));
        var reply = await Execute(grant, null, timeout, cancel).ConfigureAwait(false);
        return reply is KeyValueReply.Done done
            ? new KeyValueReply.Leased(new LeaseState(done.Lease, timeToLive, timeToLive, []))
            {
                Revision = done.Revision,
            }
            : reply;
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        _renewals.Renew(lease, timeout, cancel);

    /// <inheritdoc/>
    public Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        Execute(new KeyValueCommand.Revoke(lease), null, timeout, cancel);

    /// <inheritdoc/>
    public Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        ((IServedStore)this).ReadLease(lease, withKeys: true, timeout, cancel);

    /// <inheritdoc/>
    public Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel = default) =>
        Read(new KeyValueQuery.Leases(), Latest, timeout, cancel);

    /// <summary>
    /// Reads a lease with its remaining time. The state knows only the time of its last command, which can be long ago.
    /// So the first call in a term writes an entry to learn the cluster's time, and later calls add the time that has
    /// passed locally. If the lease has run out, the call also writes an entry, which deletes it.
    /// </summary>
    async Task<KeyValueReply> IServedStore.ReadLease(
        long lease, bool withKeys, TimeSpan timeout, CancellationToken cancel)
    {
        var query = Latest.Query(KeyValueCodec.Encode(new KeyValueQuery.LeaseTime(lease, withKeys)));
        for (var hasWritten = false; ; hasWritten = true)
        {
            var answer = await client.Read(query, timeout, cancel).ConfigureAwait(false);
            if (answer is not ReadAnswer.Value value
                || KeyValueCodec.DecodeAnswer(value.Result) is not KeyValueAnswer.LeaseTime time
                || time.Lease.TimeToLiveMs == 0)
                return Reply(answer);
            long? leftMs;
            lock (_clock)
                leftMs = _clock.LeftMs(time, client.Time.GetElapsedTime(_begun), isJustWritten: hasWritten);
            if (leftMs > 0 || hasWritten)
                return ReplyOf(time.Lease with { LeftMs = Math.Max(0, leftMs ?? 0) }, time.Revision);
            var ended = await Execute(new KeyValueCommand.EndLeases(), null, timeout, cancel).ConfigureAwait(false);
            if (ended is not KeyValueReply.Done)
                return ended;
        }
    }

    Task<KeyValueReply> IServedStore.ReadKeysOf(long lease, TimeSpan timeout, CancellationToken cancel) =>
        Read(new KeyValueQuery.LeaseTime(lease, WithKeys: true), Latest, timeout, cancel);

    Task<KeyValueReply> IServedStore.Revoke(
        long lease, long ifUnchangedSince, TimeSpan timeout, CancellationToken cancel) =>
        Execute(new KeyValueCommand.Revoke(lease, ifUnchangedSince), null, timeout, cancel);

    private static KeyValueReply ReplyOf(KeyValueAnswer.Leased lease, long revision) => lease.TimeToLiveMs == 0
        ? new KeyValueReply.Rejected(StoreProblem.NoSuchLease, 0)
        : new KeyValueReply.Leased(new LeaseState(
            lease.Id, TimeSpan.FromMilliseconds(lease.TimeToLiveMs), TimeSpan.FromMilliseconds(lease.LeftMs),
            lease.Keys))
        { Revision = revision };
}
