using Raft.Actors.Machines;

namespace Raft.Actors.Store;

/// <summary>
/// Applies one command to a store. Each command first knows all its changes, then asks the quotas, and only then
/// writes.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="at">The command's position and time.</param>
/// <param name="limits">The limits of the log's level.</param>
/// <param name="quotas">The quotas, or null if there are none.</param>
internal readonly struct StoreCommands(VersionedStore store, Moment at, StoreLimits limits, IStoreQuotas? quotas)
{
    // To end a lease costs as much as to visit this many keys, also if it has none.
    private const int KeysOfALease = 16;

    /// <exception cref="Protocol.ResultDroppedException">The command is applied, but has no result.</exception>
    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> bytes)
    {
        var command = KeyValueCodec.IsLater(bytes) ? KeyValueCodec.DecodeCommand(bytes, out _) : null;
        if (quotas?.Refuse(Estimate(command, bytes)) is { } over)
            return KeyValueCodec.Encode(over);
        if (command is not null || store.HasHistory)
            store.Begin(at, limits);
        try
        {
            return command switch
            {
                null => KeyValueCodec.Encode(Write(bytes)),
                KeyValueCommand.Execute run => Execute(run.Transaction),
                _ => KeyValueCodec.Encode(Execute(command)),
            };
        }
        finally
        {
            store.Trim(at.ClockMs, limits);
        }
    }

    /// <summary>
    /// What quotas see of a command before it begins: of a write of one key, without its condition, and of a
    /// transaction below level 4. From that level on they see the real changes of a transaction.
    /// </summary>
    private IEnumerable<KeyGrowth> Estimate(KeyValueCommand? command, ReadOnlyMemory<byte> bytes) => command switch
    {
        null when KeyValueCodec.TryReadWrite(bytes, out var write, out _) && write.Value is { } value =>
            [KeyGrowth.OfPut(write.Key.Span, value.Length, store.Find(write.Key.Span))],
        KeyValueCommand.Execute run when !limits.HasBudget => NewPlan().Estimate(run.Transaction),
        _ => [],
    };

    /// <summary>Applies a write of one key that is a text. It needs no history.</summary>
    private KeyValueAnswer Write(ReadOnlyMemory<byte> command)
    {
        if (!KeyValueCodec.TryReadWrite(command, out var write, out var problem))
            return new KeyValueAnswer.Unreadable(problem);
        var before = store.Find(write.Key.Span);
        if (write.IfIndex is { } expected && (before?.Index ?? 0) is var current && current != expected)
            return new KeyValueAnswer.Mismatch(current);
        var after = write.Value is { } value
            ? StoredItem.After(store.HasHistory ? before : null, write.Key, value, at.Index, at.Term, lease: 0)
            : null;
        if ((after ?? before) is not null)
            store.Write(new ItemChange(before, after, at), quotas);
        return after is null ? new KeyValueAnswer.Deleted(before is not null) : KeyValueAnswer.Written.Instance;
    }

    private TransactionPlan NewPlan() =>
        new(store, at, limits, limits.HasBudget ? Budget.OfTransaction(limits) : Budget.Unlimited(), store.Compacted);

    private ReadOnlyMemory<byte> Execute(Transaction transaction)
    {
        if (TryPut(transaction))
            return ResultWriter.OfPut(store.Revision);
        var plan = NewPlan();
        if (plan.Plan(transaction) is { } problem)
            return KeyValueCodec.Encode(Rejected(problem));
        if (limits.HasBudget && quotas?.Refuse(plan.Changes.Growth) is { } over)
            return KeyValueCodec.Encode(over);
        store.Write(plan.Changes, at, quotas);
        return plan.Result.Finish(store.Revision);
    }

    /// <summary>
    /// Applies the most common transaction without a plan: one small put, which no lease and no quota concerns. This
    /// never refuses anything. If a rule might, it returns false and the plan decides.
    /// </summary>
    private bool TryPut(Transaction transaction)
    {
        if (quotas is not null || transaction is not { If: [], Then: [Operation.Put put], Else: [] }
            || put is not { Lease: 0, TimeToLiveMs: 0, KeepValue: false, KeepLease: false, WithPrevious: false }
            || put.Key.Length is 0 or > StoreLimits.MaxCommonPrefixBytes)
            return false;
        var before = store.Find(put.Key.Span);
        if (before is { Lease: not 0 }
            || !limits.AllowOneKey((before?.DataBytes ?? 0L) + put.Key.Length + put.Value.Length))
            return false;
        var after = StoredItem.After(before, put.Key, put.Value, at.Index, at.Term, lease: 0);
        store.Write(new ItemChange(before, after, at), quotas: null);
        return true;
    }

    private KeyValueAnswer Execute(KeyValueCommand command) => command switch
    {
        KeyValueCommand.Compact compact =>
            store.Compact(compact.Revision, isOrdered: !compact.IsOwn) is { } refused ? Rejected(refused) : Done(),
        KeyValueCommand.Grant grant => Grant(grant),
        KeyValueCommand.Renew renew => new KeyValueAnswer.Renewed([.. renew.Leases.Select(Renew)]),
        KeyValueCommand.Revoke revoke => Revoke(revoke),
        _ => EndLeases(),
    };

    private KeyValueAnswer Grant(KeyValueCommand.Grant grant) =>
        !TransactionRules.IsTimeToLive(grant.TimeToLiveMs) ? Rejected(StoreProblem.InvalidRequest)
        : store.Leases.Find(grant.Lease) is not null ? Rejected(StoreProblem.LeaseExists)
        : limits.HasBudget && store.Leases.Count >= limits.Leases ? Rejected(StoreProblem.TooManyLeases)
        : Done(store.Leases.Add(grant.Lease, grant.TimeToLiveMs, at).Id);

    private long Renew(long id)
    {
        if (store.Leases.Find(id) is not { } lease)
            return 0;
        store.Leases.Renew(lease, at.ClockMs);
        return lease.TimeToLiveMs;
    }

    private KeyValueAnswer Revoke(KeyValueCommand.Revoke revoke)
    {
        if (store.Leases.Find(revoke.Lease) is null)
            return Rejected(StoreProblem.NoSuchLease);
        var changes = new ChangeSet();
        changes.DeleteAll(store.WithLease(revoke.Lease));
        foreach (var change in revoke.IfUnchangedSince == 0 ? [] : changes.All)
        {
            if (change.Before!.Index > revoke.IfUnchangedSince)
                return Rejected(StoreProblem.LeaseChanged);
        }

        return End([revoke.Lease], changes);
    }

    /// <summary>Ends the leases that are over and fit into one entry. The leader writes another for the rest.</summary>
    private KeyValueAnswer.Done EndLeases()
    {
        var (ended, changes, oldBytes) = (new List<long>(), new ChangeSet(), 0L);
        var over = store.Leases.EndedAt(at.ClockMs);
        foreach (var lease in limits.HasBudget
            ? over.Take((int)limits.VisitedKeys / KeysOfALease)
            : over.OrderBy(lease => lease.Id))
        {
            if (limits.HasBudget
                ? ended.Count > 0 && changes.MemoryBytes + store.MemoryOf(lease) > limits.ChangedBytes
                : oldBytes > limits.DeletedBytes)
                break;
            ended.Add(lease.Id);
            oldBytes += changes.DeleteAll(store.WithLease(lease.Id));
        }

        return End(ended, changes);
    }

    private KeyValueAnswer.Done End(List<long> leases, ChangeSet changes)
    {
        // First the leases, so that no change asks whether its lease has other keys.
        foreach (var lease in leases)
            store.Leases.Remove(lease);
        store.Write(changes, at, quotas);
        return Done();
    }

    private KeyValueAnswer.Done Done(long lease = 0) => new(store.Revision, lease);

    private KeyValueAnswer.Rejected Rejected(StoreProblem problem) =>
        new(problem, problem == StoreProblem.Compacted ? store.Compacted : store.Revision);
}
