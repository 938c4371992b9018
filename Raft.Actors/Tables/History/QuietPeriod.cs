namespace Raft.Actors.Machines;

/// <summary>The time of day of a result, and the cluster's own clock, which never jumps.</summary>
internal readonly record struct ClockReading(long UtcMs, long ClockMs);

/// <summary>The entries from one result up to the next, in which no row changes.</summary>
/// <param name="First">The index of the first.</param>
/// <param name="Start">The time of that result; null if it has none, or if the entries before are missing.</param>
internal readonly record struct QuietPeriod(long First, ClockReading? Start)
{
    public long Last { get; init; }

    /// <summary>The same for the next result.</summary>
    public ClockReading? End { get; init; }

    public bool IsRestorable { get; init; }

    /// <summary>False if its two results are adjacent, because a cluster starts again with another entry.</summary>
    public bool MayHaveStopped => Last > First || Start is null || End is null;

    private long? StartsAt => Start is { } start ? Timeline.InstantOf(start.UtcMs, isAfter: true) : null;

    private long? EndsAt => End is { } end ? Timeline.InstantOf(end.UtcMs, isAfter: false) : null;

    /// <summary>
    /// Whether a proof was taken in this period. One just beyond an end is from another leader's clock, or was
    /// taken while the next command was not acknowledged yet.
    /// </summary>
    public bool IsProvenBy(LogSection proof) => proof.Last >= First
        && (proof.After >= First || proof.ProvenMs >= Start?.UtcMs)
        && Start?.UtcMs - proof.ProvenMs is not (>= 0 and <= Timeline.SkewMs)
        && proof.ProvenMs - End?.UtcMs is not (>= 0 and <= Timeline.SkewMs);

    /// <summary>The instants of all its readings, in their order.</summary>
    public List<long> InstantsWith(List<LogSection> proofs) => Start is { } start && start.UtcMs == End?.UtcMs
        && proofs.Count == 0 ? [] :
    [
        .. TimesOf(proofs, isAfter: false).Concat(TimesOf(proofs, isAfter: true))
            .Concat(new[] { StartsAt, EndsAt }.OfType<long>()).Distinct().Order(),
    ];

    /// <summary>Results with the same time are all in a state, or none, so no instant lies between them.</summary>
    public bool Includes(long instant) =>
        Start is not { } start || start.UtcMs != End?.UtcMs || instant / 2 != start.UtcMs;

    /// <summary>
    /// The instants at which it has begun and ended. In place of a result without a time, the proofs at that end
    /// tell as much as they can: those between the same two entries have no known order.
    /// </summary>
    public (long From, long To) BoundsWith(List<LogSection> proofs) => (
        StartsAt ?? TimesAt(proofs, proofs.FirstOrDefault(), isAfter: true).DefaultIfEmpty(long.MaxValue).Max(),
        EndsAt ?? TimesAt(proofs, proofs.LastOrDefault(), isAfter: false).DefaultIfEmpty(long.MinValue).Min());

    /// <summary>Whether the clock was set back from beyond some instants to before them, which shows none of them.</summary>
    public bool StepsBackOver(TimeClaim instants) => EndsAt < instants.From && instants.To < StartsAt;

    /// <summary>Whether the time of day has moved on no further than the cluster's clock.</summary>
    public bool IsSteady(long toleranceMs) =>
        End?.UtcMs - Start?.UtcMs <= End?.ClockMs - Start?.ClockMs + toleranceMs;

    private static IEnumerable<long> TimesAt(List<LogSection> proofs, LogSection? end, bool isAfter) =>
        TimesOf(proofs.Where(one => one.Last == end!.Last), isAfter);

    private static IEnumerable<long> TimesOf(IEnumerable<LogSection> proofs, bool isAfter) =>
        proofs.Select(one => Timeline.InstantOf(one.ProvenMs, isAfter));
}
