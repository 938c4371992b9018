namespace Raft.Actors.Store;

/// <summary>
/// The leases of the store, by the cluster's clock. The clock stands still without a leader, and a holder cannot renew
/// its lease then. So each term begins with a grace period, in which no lease expires.
/// </summary>
internal sealed class LeaseTable
{
    /// <summary>The bounds of a time to live, in milliseconds.</summary>
    public const long MinTimeToLiveMs = 1_000, MaxTimeToLiveMs = 9_000_000_000_000;

    /// <summary>After a change of leader each lease has this time left, or its whole TTL if that is less.</summary>
    public const long GraceMs = 5_000;

    /// <summary>The memory of a lease, with its copies while a snapshot is written or installed.</summary>
    public const int BytesOfLease = 512;

    // An entry has room for this many leases with ids of its own.
    private const int IdsPerEntry = 128;

    // The next leader continues the clock from the last entry. So a quiet cluster writes an entry after a tenth of the
    // time that the first lease has left, within these bounds.
    private const long MinQuietMs = GraceMs, MaxQuietMs = 60_000;

    private readonly Dictionary<long, StoredLease> _leases = [];
    private SortedSet<(long EndMs, long Id)> _ends = [];
    private ulong _sum;

    /// <summary>The number of leases.</summary>
    public int Count => _leases.Count;

    /// <summary>The ids of all leases, in order.</summary>
    public IReadOnlyList<long> Ids => [.. _leases.Keys.Order()];

    /// <summary>The term of the last command, and when a term last gave all leases their whole TTL again.</summary>
    public (long Term, long SinceMs) Term { get; private set; }

    /// <summary>The cluster's time of the last command, or an earlier time after a restore.</summary>
    public long ClockMs { get; private set; }

    /// <summary>When the first lease ends, by the cluster's clock; null if there is none.</summary>
    public long? FirstEndMs => _leases.Count == 0 ? null : _ends.Min.EndMs;

    /// <summary>The hash of all that an image has of the leases.</summary>
    public ulong Hash => new Protocol.FieldHash(_sum).And(Term.Term).And(Term.SinceMs).Value;

    /// <summary>
    /// When a leader must write an entry, because the cluster's clock moves only with entries; null without leases. A
    /// new term needs one at once, which begins its grace period.
    /// </summary>
    public long? EntryDueMs(long term) => FirstEndMs is not { } endMs ? null
        : Term.Term != term ? 0
        : Math.Min(endMs, ClockMs + Math.Clamp((endMs - ClockMs) / 10, MinQuietMs, MaxQuietMs));

    /// <summary>Returns a lease, or null.</summary>
    public StoredLease? Find(long id) => _leases.GetValueOrDefault(id);

    /// <summary>The cluster's time at which a lease ends.</summary>
    public long EndMs(StoredLease lease) => Math.Max(lease.RenewedMs, Term.SinceMs) + lease.TimeToLiveMs;

    /// <summary>Records the term and the time of a command.</summary>
    public void Enter(Moment at, StoreLimits limits)
    {
        ClockMs = at.ClockMs;
        if (at.Term == Term.Term)
            return;
        if (!limits.HasLeaseGrace)
        {
            Term = (at.Term, at.ClockMs);
            _ends = new SortedSet<(long, long)>(_leases.Values.Select(lease => (EndMs(lease), lease.Id)));
            return;
        }

        Term = (at.Term, Term.SinceMs);
        // The grace period is stored as an earlier renewal, so an image needs no more fields.
        foreach (var lease in EndedAt(at.ClockMs + GraceMs).ToList())
            Renew(lease, at.ClockMs - Math.Max(0, lease.TimeToLiveMs - GraceMs));
    }

    /// <summary>The first id that a command tries for a new lease.</summary>
    public static long FirstIdOf(Moment at) => at.Index * IdsPerEntry;

    /// <summary>Adds a lease.</summary>
    /// <param name="id">Its id, or 0 for a new one.</param>
    /// <param name="timeToLiveMs">Its time to live.</param>
    /// <param name="at">The command.</param>
    /// <param name="isOwn">Whether it belongs to one key.</param>
    public StoredLease Add(long id, long timeToLiveMs, Moment at, bool isOwn = false)
    {
        if (id == 0)
        {
            for (id = FirstIdOf(at); _leases.ContainsKey(id);)
                id++;
        }

        return Add(new StoredLease(id, timeToLiveMs, at.ClockMs, isOwn));
    }

    /// <summary>Gives a lease its whole time to live again, from a time of the cluster's clock on.</summary>
    public void Renew(StoredLease lease, long clockMs)
    {
        _ends.Remove((EndMs(lease), lease.Id));
        _sum -= lease.Hash;
        lease.RenewedMs = clockMs;
        _sum += lease.Hash;
        _ends.Add((EndMs(lease), lease.Id));
    }

    /// <summary>Removes a lease if it exists. Its items must be deleted.</summary>
    public void Remove(long id)
    {
        if (!_leases.Remove(id, out var lease))
            return;
        _ends.Remove((EndMs(lease), id));
        _sum -= lease.Hash;
    }

    /// <summary>The leases that have ended at a time, in the order of their ends.</summary>
    public IEnumerable<StoredLease> EndedAt(long clockMs) =>
        _ends.TakeWhile(end => end.EndMs <= clockMs).Select(end => _leases[end.Id]);

    /// <summary>Copies the leases for an image.</summary>
    public LeaseImage Capture() => new(
        Term.Term, Term.SinceMs,
        [.. _leases.Values.Select(
            lease => new StoredLease(lease.Id, lease.TimeToLiveMs, lease.RenewedMs, lease.IsOwn))]);

    /// <summary>The leases of an image.</summary>
    public static LeaseTable Of(LeaseImage image)
    {
        // The image lacks the clock. With an earlier time than its renewal a lease would have more left than its TTL.
        var clockMs = image.Leases.Select(lease => lease.RenewedMs).Append(image.TermSinceMs).Max();
        var table = new LeaseTable { Term = (image.Term, image.TermSinceMs), ClockMs = clockMs };
        foreach (var lease in image.Leases)
            table.Add(lease);
        return table;
    }

    private StoredLease Add(StoredLease lease)
    {
        _leases.Add(lease.Id, lease);
        _sum += lease.Hash;
        _ends.Add((EndMs(lease), lease.Id));
        return lease;
    }
}
