using System.Diagnostics;
using Raft.Actors.Client;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// Leases. A lease decides when its keys end. So a client that adds a key to it, renews it or revokes it needs the
/// right to write all its keys.
/// </summary>
internal sealed partial class StoreService
{
    /// <summary>Creates a lease. An id of 0 lets the store choose one.</summary>
    public async Task<KeyValueReply.Leased> Grant(Caller caller, long id, TimeSpan timeToLive, TimeSpan timeout)
    {
        caller.Require(AccessRequest.WriteSome);
        var granted = Expect<KeyValueReply.Leased>(await _store.Grant(id, timeToLive, timeout, caller.Cancel));
        caller.Note?.Change = $"grant lease {granted.Lease.Id:x}";
        Answered(granted.Revision);
        return granted;
    }

    /// <summary>Ends a lease and deletes its keys. Returns the revision of the store.</summary>
    public async Task<long> Revoke(Caller caller, long id, TimeSpan timeout)
    {
        caller.Note?.Change = $"revoke lease {id:x}";
        if (caller.Require(AccessRequest.WriteSome).Everywhere >= Right.Write)
            return Answered(Expect<KeyValueReply.Done>(await _store.Revoke(id, timeout, caller.Cancel)).Revision);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < timeout;)
        {
            var checkedAt = await CheckKeysOf(caller, id, timeout)
                ?? throw RefusalException.Of(new KeyValueReply.Rejected(StoreProblem.NoSuchLease, Revision));
            var reply = await _store.Revoke(id, checkedAt, timeout, caller.Cancel);
            if (reply is not KeyValueReply.Rejected { Problem: StoreProblem.LeaseChanged })
                return Answered(Expect<KeyValueReply.Done>(reply).Revision);
        }

        throw RefusalException.Of(new KeyValueReply.Busy("Other clients add keys to the lease all the time."));
    }

    /// <summary>Reads a lease; null if there is none. For its keys the client must be able to read all.</summary>
    public async Task<LeaseState?> ReadLease(Caller caller, long id, bool withKeys, TimeSpan timeout)
    {
        var access = caller.Require(AccessRequest.ReadSome);
        var reply = await caller.ReadWithMemory(
            () => _store.ReadLease(id, withKeys, timeout, caller.Cancel),
            read => (read as KeyValueReply.Leased)?.Lease.Keys.Sum(key => (long)key.Length + ResultSize.ItemBytes) ?? 0,
            timeout);
        if (reply is KeyValueReply.Rejected { Problem: StoreProblem.NoSuchLease })
            return null;
        var lease = Expect<KeyValueReply.Leased>(reply).Lease;
        if (!lease.Keys.All(key => access.May(Right.Read, KeyRange.Of(key))))
            throw new RefusalException(Refusal.Forbidden, "The lease has keys that this client may not read.");
        return lease;
    }

    /// <summary>The ids of all leases.</summary>
    public async Task<IReadOnlyList<long>> ReadLeases(Caller caller, TimeSpan timeout)
    {
        caller.Require(AccessRequest.ReadSome);
        return await caller.ReadWithMemory(
            async () => Expect<KeyValueReply.Leases>(await _store.ReadLeases(timeout, caller.Cancel)).Ids,
            ids => ids.Count * 4L * sizeof(long), timeout);
    }

    /// <summary>Opens a stream of renewals.</summary>
    public async Task<Renewals> OpenRenewals(Caller caller)
    {
        caller.Note?.Change = "renew leases";
        await caller.Open(AccessRequest.WriteSome);
        return new Renewals(this, caller);
    }

    /// <summary>Checks the keys of a lease. Returns the revision of that check; null if there is no lease.</summary>
    private async Task<long?> CheckKeysOf(Caller caller, long lease, TimeSpan timeout)
    {
        var reply = await _store.ReadKeysOf(lease, timeout, caller.Cancel);
        if (reply is KeyValueReply.Rejected { Problem: StoreProblem.NoSuchLease })
            return null;
        var (found, access) = (Expect<KeyValueReply.Leased>(reply), caller.Check(AccessRequest.WriteSome));
        return found.Lease.Keys.All(key => access.May(Right.Write, KeyRange.Of(key)))
            ? found.Revision
            : throw new RefusalException(Refusal.Forbidden, $"{access.Who} may not write all keys of the lease.");
    }

    /// <summary>The renewals of one stream. Several may be under way at a time.</summary>
    public sealed class Renewals(StoreService service, Caller caller)
    {
        private const int MostRemembered = 100_000;

        // Whoever adds a key to a lease may write all its keys. So one check is enough until rights change.
        private readonly HashSet<long> _checked = [];
        private Access? _checkedFor;

        /// <summary>Renews a lease. Returns its TTL, or zero if it has ended.</summary>
        public async Task<TimeSpan> Renew(long lease, TimeSpan timeout)
        {
            var access = caller.Check(AccessRequest.WriteSome);
            // Many callers share one command, so the leader cannot check their rights.
            if (access == Access.Open && service.Identities is { Problem: not null, IsOpenAtLeader: false })
            {
                await service.SeeAnswered(caller, timeout);
                access = caller.Check(AccessRequest.WriteSome);
            }

            if (access.Everywhere < Right.Write && !IsChecked(lease, access))
            {
                if (await service.CheckKeysOf(caller, lease, timeout) is null)
                    return TimeSpan.Zero;
                lock (_checked)
                    _checked.Add(lease);
            }

            var reply = await service._store.Renew(lease, timeout, caller.Cancel);
            return reply is KeyValueReply.Rejected { Problem: StoreProblem.NoSuchLease }
                ? TimeSpan.Zero
                : Expect<KeyValueReply.Leased>(reply).Lease.TimeToLive;
        }

        private bool IsChecked(long lease, Access access)
        {
            lock (_checked)
            {
                if (access != _checkedFor || _checked.Count >= MostRemembered)
                    _checked.Clear();
                _checkedFor = access;
                return _checked.Contains(lease);
            }
        }
    }
}
