using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Audit;
using Raft.Host.Security;
using Raft.Host.Store.Watches;

namespace Raft.Host.Store;

/// <summary>
/// The store as clients see it, under all protocols. Only this class has the store. Each method describes its request
/// as an <see cref="AccessRequest"/>, checks it, and reserves the memory of the response. It returns the result, or
/// throws a <see cref="RefusalException"/>.
/// </summary>
internal sealed partial class StoreService : IDisposable
{
    // A node without a connection to the others still answers.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(1);

    // A write with ranges can hold the thread of each node for a whole budget, and a batch could have many of them.
    private const int MaxRangeWrites = 4;

    private static readonly Freshness Latest = new(ReadConsistency.Linearizable);

    private readonly IServedStore _store;
    private readonly IRunningNode _node;
    private readonly WatchHub _watches;
    private readonly SemaphoreSlim _rangeWrites = new(MaxRangeWrites);
    private long _answered;

    /// <param name="store">The store.</param>
    /// <param name="node">The node.</param>
    /// <param name="identities">Finds the rights of a token.</param>
    /// <param name="watches">The changes of this node's store.</param>
    /// <param name="audit">The audit log, or null.</param>
    public StoreService(
        IKeyValueStore store, IRunningNode node, Identities identities, WatchHub watches, AuditLog? audit = null)
    {
        (_store, _node, _watches) = (store as IServedStore ?? new PlainStore(store), node, watches);
        Identities = identities;
        OpenCalls = new OpenCalls(identities, NotServing, watches.Closed);
        Audit = audit is null ? null : new AuditTrail(audit);
    }

    /// <summary>The largest command, and so the largest request and the largest item.</summary>
    public required int MaxCommandBytes { get; init; }

    /// <summary>The memory for the responses of all protocols that their clients have not read yet.</summary>
    public required MemoryBudget Responses { get; init; }

    /// <summary>The room on the disk for the large ones among them.</summary>
    public required SpoolFolder Spools { get; init; }

    /// <summary>The memory for connections, open calls and watches.</summary>
    public required MemoryBudget Connections { get; init; }

    /// <summary>The memory for the bodies of requests.</summary>
    public required MemoryBudget Bodies { get; init; }

    /// <summary>Gets the refusals by limits.</summary>
    public required LimitLog Limits { get; init; }

    /// <summary>Says why a node with a <see cref="Status"/> is not ready, for the probes of all protocols.</summary>
    public required Func<NodeStatus?, string?> WhyNotReady { get; init; }

    /// <summary>The memory that clients use now.</summary>
    public long UsedBytes => Responses.Used + Connections.Used + Bodies.Used + _watches.HeldBytes;

    /// <summary>The most fields of a request: as many as fit into the memory of one address.</summary>
    public long MaxRequestFields => Responses.MostOfOne / RequestSize.PartBytes;

    public Identities Identities { get; }

    public OpenCalls OpenCalls { get; }

    public AuditTrail? Audit { get; }

    /// <summary>The revision of this node's store.</summary>
    public long Revision => _watches.Revision;

    /// <summary>The highest revision that this node has or has answered. It never goes back.</summary>
    public long KnownRevision => Math.Max(Revision, Volatile.Read(ref _answered));

    /// <summary>What the node may serve.</summary>
    public Serving Serving => _node.Serving;

    /// <summary>Whether the node lacks the cluster's data, which may have users.</summary>
    public bool MayLackUsers => Serving.LacksData && !Identities.IsOpenAtLeader;

    /// <summary>The refusal of a request that needs the users, while <see cref="MayLackUsers"/>.</summary>
    public static RefusalException UsersUnknown =>
        new(Refusal.Starting, "The node has no data yet, and so does not know the users.");

    public void Dispose()
    {
        OpenCalls.Dispose();
        Audit?.Dispose();
        _rangeWrites.Dispose();
        _rangeProofs.Dispose();
    }

    /// <summary>The node, for a client that has a right.</summary>
    public IRunningNode NodeFor(Caller caller, AccessRequest demand)
    {
        caller.Require(demand);
        return _node;
    }

    /// <summary>The refusal of all requests for the store while the node differs or is removed; or null.</summary>
    /// <param name="isWatch">Whether the request also needs a node that gets the next changes.</param>
    public RefusalException? NotServing(bool isWatch = false) =>
        _node.Divergence is { StopsServing: true } found ? new(Refusal.Diverged, found.ToString())
        : Serving is var now && now.Has(Blockers.Removed) ? new(Refusal.Removed, WhyStalled(now))
        : isWatch && now.IsStalled ? new(Refusal.Stalled, WhyStalled(now))
        : null;

    /// <summary>The node's status, with what the store adds to its symptoms; null if it does not answer.</summary>
    public async Task<NodeStatus?> Status(CancellationToken cancel)
    {
        var now = await _node.Status(cancel);
        // Without a leader it cannot get its users, and that is the cause to name.
        return now is { Leader: not null } && Identities.Problem is { } problem
            ? now with { Symptoms = [.. now.Symptoms, new(ProblemCode.Starting, now.Node, problem)] }
            : now;
    }

    /// <summary>
    /// The hash of this node's keys at a revision, and that revision; 0 means the present one. A node that differs from
    /// the others answers too.
    /// </summary>
    public async Task<(ulong Hash, long Revision)> HashOfKeys(Caller caller, long revision)
    {
        caller.Require(AccessRequest.ReadAll);
        await SeeAnswered(caller);
        await _watches.Reach(revision, MaxLag, caller.Cancel);
        caller.CheckAgain();                    // the node may have got its users meanwhile
        return _watches.HashAt(revision) ?? throw RefusalException.Of(new KeyValueReply.Rejected(
            revision > Revision ? StoreProblem.FutureRevision : StoreProblem.Compacted, Revision));
    }

    /// <summary>Waits until the node has applied all that was committed before. Returns null, or why not.</summary>
    public Task<string?> CatchUp(TimeSpan timeout, CancellationToken cancel) => _node.CatchUp(timeout, cancel);

    /// <summary>Reads a range. A stale read includes all that this node has answered before.</summary>
    public Task<KeyValueReply.Ranged> Read(Caller caller, RangeRead range, Freshness freshness, TimeSpan timeout)
    {
        caller.Require(AccessRequest.Of("read", Right.Read, range.Keys));
        return freshness.Consistency == ReadConsistency.Stale
            ? ReadStale(caller, range, freshness, timeout)
            : ReadRange(caller, range, freshness, timeout);
    }

    /// <summary>Runs a transaction. One without writes is a read.</summary>
    /// <param name="caller">The request.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="place">Its number in a session, or null.</param>
    /// <param name="mayBeStale">Whether this node may answer alone if the transaction only reads.</param>
    public Task<KeyValueReply.Executed> Execute(
        Caller caller, Transaction transaction, TimeSpan timeout, SessionPlace? place = null, bool mayBeStale = false)
    {
        var access = caller.Require(AccessRequest.Of(transaction));
        caller.Reserve(RequestSize.Of(transaction));
        return transaction.HasWrites
            ? Write(caller, transaction, OwnPlace(access, place), timeout)
            : Query(caller, transaction, mayBeStale, timeout);
    }

    /// <summary>Drops the history before a revision. Returns the revision of the store.</summary>
    public async Task<long> Compact(Caller caller, long revision, TimeSpan timeout)
    {
        caller.Note?.Change = $"compact {revision}";
        caller.Require(AccessRequest.WriteAll);
        await _node.CatchUp(timeout, caller.Cancel);
        var isNew = revision > _watches.OrderedCompaction;
        var reply = await _store.Compact(revision, timeout, caller.Cancel);
        // The store compacts by itself too. Clients expect this error only for what they have compacted.
        var now = isNew && reply is KeyValueReply.Rejected { Problem: StoreProblem.Compacted }
            ? Revision
            : Expect<KeyValueReply.Done>(reply).Revision;
        // The next watch of the client must not begin with a revision that is gone on the other nodes.
        await _node.CatchUp(timeout, caller.Cancel);
        return Answered(now);
    }

    /// <summary>
    /// Waits until the store of this node has all changes that the node has answered. The leader has made them, but a
    /// client expects to see its last change in the next call, also if this node serves that call alone. After a start
    /// that is all that was committed before.
    /// </summary>
    public async Task SeeAnswered(Caller caller, TimeSpan timeout)
    {
        if (Identities.Problem is not null && await _node.CatchUp(timeout, caller.Cancel) is { } behind)
            throw new RefusalException(Refusal.Starting, behind);
        await SeeAnswered(caller);
    }

    /// <summary>The same for a call that a node answers also before it has caught up.</summary>
    public Task SeeAnswered(Caller caller) => _watches.Reach(Volatile.Read(ref _answered), MaxLag, caller.Cancel);

    private async Task<KeyValueReply.Ranged> ReadStale(
        Caller caller, RangeRead range, Freshness freshness, TimeSpan timeout)
    {
        await SeeAnswered(caller, timeout);
        return await ReadRange(caller, range, freshness, timeout);
    }

    private async Task<KeyValueReply.Ranged> ReadRange(
        Caller caller, RangeRead range, Freshness freshness, TimeSpan timeout)
    {
        // One key has a bounded size, so it needs neither pages nor a file.
        var found = range is { Keys.End: null, IsPlain: true, IsValid: true }
            ? Expect<KeyValueReply.Ranged>(await caller.ReadWithMemory(
                () => _store.ReadPage(range, freshness, timeout, caller.Cancel),
                static reply => reply is KeyValueReply.Ranged { Result.Items: [var item] }
                    ? item.Key.Length + item.Value.Length
                    : 0,
                timeout))
            : await new ResponseSpace(this, caller).Fill<KeyValueReply.Ranged>(
                space => _store.Read(range, freshness, space, timeout, caller.Cancel), timeout);
        Answered(found.Revision);
        return found;
    }

    private async Task<KeyValueReply.Executed> Query(
        Caller caller, Transaction transaction, bool mayBeStale, TimeSpan timeout)
    {
        if (mayBeStale)
            await SeeAnswered(caller, timeout);
        var freshness = mayBeStale ? new Freshness(ReadConsistency.Stale) : Latest;
        var done = await new ResponseSpace(this, caller, RequestSize.Of(transaction)).Fill<KeyValueReply.Executed>(
            space => _store.Query(transaction, freshness, space, timeout, caller.Cancel), timeout);
        Answered(done.Result.Revision);
        return done;
    }

    private async Task<KeyValueReply.Executed> Write(
        Caller caller, Transaction transaction, SessionPlace? place, TimeSpan timeout)
    {
        if (caller.Access!.Everywhere < Right.Write)
        {
            foreach (var lease in LeasesOf(transaction).Distinct())
                await CheckKeysOf(caller, lease, timeout);
        }

        var hasRanges = HasRanges(transaction);
        if (hasRanges && !await _rangeWrites.WaitAsync(timeout, caller.Cancel))
            throw RefusalException.Of(Limit.RangeWrites);
        try
        {
            // The response to a write that is applied must be sent. So its worst case is reserved before.
            var request = RequestSize.Of(transaction);
            var worst = Math.Min(request + ResultSize.Worst(transaction, MaxCommandBytes), Responses.MostOfOne);
            await caller.Reserve(worst, timeout, MemoryUse.Estimate);
            var done = Expect<KeyValueReply.Executed>(await _store.Execute(transaction, place, timeout, caller.Cancel));
            caller.Charge(request + ResultSize.Of(done.Result.Results));
            Answered(done.Result.Revision);
            return done;
        }
        finally
        {
            if (hasRanges)
                _rangeWrites.Release();
        }
    }

    /// <summary>A range with a limit counts too: an order or a filter visits all its keys.</summary>
    private static bool HasRanges(Transaction transaction) =>
        transaction.If.Any(condition => condition.Keys.End is not null) || transaction.Has(HasRanges);

    private static bool HasRanges(Operation operation) => operation switch
    {
        Operation.Read read => read.Range.Keys.End is not null,
        Operation.Delete delete => delete.Keys.End is not null,
        Operation.Nested nested => HasRanges(nested.Inner),
        _ => false,
    };

    private static IEnumerable<long> LeasesOf(Transaction transaction) =>
        transaction.Then.Concat(transaction.Else).SelectMany(operation => operation switch
        {
            Operation.Put { Lease: not 0 and var lease } => [lease],
            Operation.Nested nested => LeasesOf(nested.Inner),
            _ => [],
        });

    private static T Expect<T>(KeyValueReply reply)
        where T : KeyValueReply => reply as T ?? throw RefusalException.Of(reply);

    private long Answered(long revision)
    {
        while (Volatile.Read(ref _answered) is var last && last < revision
            && Interlocked.CompareExchange(ref _answered, revision, last) != last)
        {
        }

        return revision;
    }

    private static string WhyStalled(Serving serving) =>
        ServingSymptoms.Of(serving, null, null).Select(one => one.Sentence).FirstOrDefault(ServingSymptoms.NoLeader)
        + " Use another node.";
}
