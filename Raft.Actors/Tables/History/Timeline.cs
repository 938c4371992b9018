using Raft.Actors.Driver;

namespace Raft.Actors.Machines;

/// <summary>
/// A range of instants in which a shard had one state. Each millisecond has two instants, one before the commands with
/// that time and one after them: see <see cref="Timeline.InstantOf"/>.
/// </summary>
/// <param name="From">The first instant.</param>
/// <param name="To">The last one.</param>
/// <param name="Index">The last entry of the state.</param>
/// <param name="IsRestorable">Whether a backup and its log lead to that entry.</param>
internal readonly record struct TimeClaim(long From, long To, long Index, bool IsRestorable);

/// <summary>
/// Says which state a shard had at which time. It is the only rule for that, so the times that a folder lists are
/// exactly those that it accepts.
/// <para>
/// The files have readings of the clock: the time of each result, and a proof in each log file, which is how a quiet
/// period shows. The state between two results holds for the times between their readings. A clock can jump, so only
/// the times between close readings have certainly occurred. A longer silence counts too if the cluster's own clock
/// agrees with its length. Or the cluster may have been stopped: then it counts if no later reading is lower than its
/// end, as far as all earlier ones are lower. A time that two states claim has occurred twice, and is refused like one
/// that none claims. So is a time that the clock may have jumped over, if it has gone back below it later.
/// </para>
/// </summary>
internal sealed class Timeline
{
    /// <summary>Two leaders' clocks can differ by this much, although a majority has confirmed each.</summary>
    public const long SkewMs = 2 * WallClock.ToleranceMs;

    /// <summary>Two readings are close if no more than this many log files would have been due between them.</summary>
    private const int CloseIntervals = 3;

    /// <summary>Without a jump, the time of day gains at most this on the cluster's clock between results.</summary>
    private const long JitterMs = 500;

    private readonly ShardHistory _history;
    private readonly List<LogSection> _proofs;
    private readonly long _intervalMs, _closeMs;

    public Timeline(ShardHistory history)
    {
        _history = history;
        _proofs = [.. history.Sections.Where(one => one.ProvenMs > 0).OrderBy(one => one.Last)];
        var times = _proofs.Select(one => one.ProvenMs).Distinct().Order().ToList();
        var intervals = times.Zip(times.Skip(1), (one, next) => next - one).Order().ToList();
        _intervalMs = intervals.ElementAtOrDefault((intervals.Count - 1) / 2);
        _closeMs = Math.Max(SkewMs, CloseIntervals * _intervalMs);
    }

    /// <summary>The ranges of milliseconds that can be restored, in their order. This reads the whole log.</summary>
    public List<(long FromMs, long ToMs)> Times => field ??= Restorable(Claims(_history.Sections.ToHashSet()));

    /// <summary>The instant before the commands of a millisecond, or the one after them.</summary>
    public static long InstantOf(long utcMs, bool isAfter) => (2 * utcMs) + (isAfter ? 1 : 0);

    /// <summary>The claims for a time and for its surroundings. This reads only the files that it depends on.</summary>
    public List<TimeClaim> Around(long utcMs)
    {
        var (first, last) = (InstantOf(utcMs, isAfter: false), InstantOf(utcMs, isAfter: true));
        var (before, after, found) = (default(TimeClaim?), default(TimeClaim?), new List<TimeClaim>());
        foreach (var claim in Claims(SectionsNear(utcMs)))
        {
            if (claim.To < first)
                before = before?.To > claim.To ? before : claim;
            else if (claim.From > last)
                after = after?.From < claim.From ? after : claim;
            else
                found.Add(claim);
        }

        return [.. found, .. new[] { before, after }.OfType<TimeClaim>()];
    }

    /// <summary>The milliseconds whose two instants have exactly one claim each, which can be restored.</summary>
    public static List<(long FromMs, long ToMs)> Restorable(IEnumerable<TimeClaim> claims)
    {
        // A claim that cannot be restored counts like two. Adjacent ones cancel out, so few changes remain.
        SortedDictionary<long, int> changes = [];
        foreach (var (from, to, _, isRestorable) in claims)
        {
            Change(from, isRestorable ? 1 : 2);
            Change(to + 1, isRestorable ? -1 : -2);
        }

        var (ranges, count) = (new List<(long FromMs, long ToMs)>(), 0);
        foreach (var ((from, change), end) in changes.Zip(changes.Keys.Skip(1)))
        {
            if ((count += change) == 1 && (from + 1) / 2 < end / 2)
                ranges.Add(((from + 1) / 2, (end / 2) - 1));
        }

        return ranges;

        void Change(long instant, int by)
        {
            if ((changes[instant] = changes.GetValueOrDefault(instant) + by) == 0)
                changes.Remove(instant);
        }
    }

    /// <summary>
    /// The sections whose single results matter for a time. Of any other, it is enough to know on which side of that
    /// time it lies, because its neighbours and the proofs between them lie on the same.
    /// </summary>
    private HashSet<LogSection> SectionsNear(long utcMs)
    {
        var all = Stretches();
        var timed = Enumerable.Range(0, all.Count).Where(at => all[at].Exists(one => one.EarliestMs > 0)).ToList();
        var far =
            from at in Enumerable.Range(0, timed.Count)
            let first = at > 0 ? timed[at - 1] : 0
            let last = at + 1 < timed.Count ? timed[at + 1] : all.Count - 1
            let times = all[first..(last + 1)].SelectMany(some => some).SelectMany(one => one.Times)
                .Where(time => time > 0).ToList()
            where times.Max() < utcMs - SkewMs || times.Min() > utcMs + SkewMs
            from section in all[timed[at]]
            where section.EarliestMs > 0
            select section;
        return [.. _history.Sections.Except(far)];
    }

    /// <summary>The sections in the order of the log. Those that overlap have no order, and so stay together.</summary>
    private List<List<LogSection>> Stretches()
    {
        var (all, reached) = (new List<List<LogSection>>(), -1L);
        foreach (var section in _history.Sections)
        {
            if (section.After >= reached)
                all.Add([]);
            all[^1].Add(section);
            reached = Math.Max(reached, section.Last);
        }

        return all;
    }

    private IEnumerable<TimeClaim> Claims(HashSet<LogSection> wanted)
    {
        var (silences, jumps) = (new Stack<TimeClaim>(), new Stack<TimeClaim>());
        var (highest, proof) = (long.MinValue, 0);
        foreach (var quiet in Periods(wanted))
        {
            List<LogSection> proofs = [];
            for (; proof < _proofs.Count && _proofs[proof].Last <= quiet.Last; proof++)
            {
                if (quiet.IsProvenBy(_proofs[proof]))
                    proofs.Add(_proofs[proof]);
                else            // it proves no state, but is a reading too
                    DropFrom(silences, InstantOf(_proofs[proof].ProvenMs + _closeMs, isAfter: true));
            }

            if (quiet.InstantsWith(proofs) is not [var lowest, ..] instants)
                continue;

            // The clock has gone back below this reading, so an earlier silence may have been a jump ahead.
            DropFrom(silences, lowest);

            // The times of a small jump may have come since, without a reading. A second claim refuses them.
            while (jumps.TryPeek(out var jump) && jump.To >= lowest)
                yield return jumps.Pop();

            var (from, to) = quiet.BoundsWith(proofs);
            var claim = new TimeClaim(0, 0, quiet.Last, quiet.IsRestorable);
            var isSteady = quiet.IsSteady(_closeMs);
            foreach (var (at, instant) in instants.Index())
            {
                if (quiet.Includes(instant))
                    yield return claim with { From = instant, To = instant };
                if (at + 1 == instants.Count || instants[at + 1] == instant + 1)
                    continue;
                var between = claim with { From = instant + 1, To = instants[at + 1] - 1 };
                var isInside = from < between.From && between.To < to;
                if (quiet.StepsBackOver(between) && proofs.Count == 0)
                    continue;
                if (between.To - between.From < 2 * _closeMs || (isSteady && isInside))
                {
                    yield return between;
                    if (!(isInside && quiet.IsSteady(JitterMs)) && !(proofs.Count > 0 && IsOneInterval(between)))
                        jumps.Push(between);
                }
                else if (isInside && quiet.MayHaveStopped && between.To > highest)
                    silences.Push(between with { From = Math.Max(between.From, highest + 1) });
            }

            highest = Math.Max(highest, instants[^1]);
        }

        foreach (var silence in silences)
            yield return silence;
    }

    private bool IsOneInterval(TimeClaim instants) => (instants.To - instants.From) / 2 <= _intervalMs + JitterMs;

    /// <summary>Not even its beginning stays, because nothing tells when the clock came back.</summary>
    private static void DropFrom(Stack<TimeClaim> silences, long instant)
    {
        while (silences.TryPeek(out var last) && last.To >= instant)
            silences.Pop();
    }

    /// <summary>Divides the log at each result, and where entries are missing or cannot be read.</summary>
    private IEnumerable<QuietPeriod> Periods(HashSet<LogSection> wanted)
    {
        var (open, reached, chainStart) = (default(QuietPeriod), -1L, 0L);
        foreach (var section in _history.Sections.Where(one => one.Last > reached))
        {
            if (ResultsOf(section, wanted.Contains(section)) is not { } results)
                continue;
            if (section.After > reached)
            {
                if (reached >= 0)
                    yield return Ended(reached, null);
                (open, reached, chainStart) = (new(section.After, null), section.After, section.After);
            }

            foreach (var (index, reading) in results.Where(one => one.Index > reached))
            {
                yield return Ended(index - 1, reading);
                open = new(index, reading);
            }

            reached = section.Last;
        }

        if (reached >= 0)
            yield return Ended(reached, null);

        QuietPeriod Ended(long last, ClockReading? end) =>
            open with { Last = last, End = end, IsRestorable = _history.HasBackupWithin(chainStart, last) };
    }

    /// <summary>The results of a section, or two that stand for all; null if its file is damaged or gone.</summary>
    private List<(long Index, ClockReading? Reading)>? ResultsOf(LogSection section, bool isWanted)
    {
        if (!isWanted)
            return [(section.Last, new(section.EarliestMs, 0)), (section.Last, new(section.LatestMs, 0))];
        try
        {
            return
            [
                .. from entry in _history.Entries(section)
                   let ms = LogFile.TimeOf(entry)
                   where ms is not null
                   select (entry.Index, ms > 0 ? new ClockReading(ms.Value, entry.ClockMs) : default(ClockReading?)),
            ];
        }
        catch (Exception broken) when (broken is InvalidDataException or FileNotFoundException)
        {
            return null;
        }
    }
}
