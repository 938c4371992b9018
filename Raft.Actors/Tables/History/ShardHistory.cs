using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>Entries without a gap that begin at a full backup, and the times that they prove.</summary>
/// <param name="Backups">The full backups within them.</param>
/// <param name="Last">The index of the last one.</param>
/// <param name="FromMs">The first time, or 0 if they prove none.</param>
/// <param name="ToMs">The last time.</param>
internal sealed record LogSpan(List<StoredBackup> Backups, long Last, long FromMs, long ToMs);

/// <summary>
/// The full backups and the log that a folder has of one history of one shard. Files may overlap, because committed
/// entries are the same whoever has copied them. What the files do not prove is refused, with an
/// <see cref="InvalidDataException"/> that names the cause.
/// </summary>
internal sealed class ShardHistory
{
    /// <summary>Two leaders' clocks can differ by this much, although a majority has confirmed each.</summary>
    private const long SkewMs = 2 * WallClock.ToleranceMs;

    private readonly HistoryFiles _files;
    private readonly List<StoredBackup> _backups;
    private readonly List<LogSection> _sections;

    /// <param name="files">The folder.</param>
    /// <param name="backups">At least one.</param>
    /// <param name="sections">Those of the same history.</param>
    public ShardHistory(HistoryFiles files, IEnumerable<StoredBackup> backups, IEnumerable<LogSection> sections) =>
        (_files, _backups, _sections) = (
            files, [.. backups.OrderBy(one => one.Index)], [.. sections.OrderBy(one => (one.After, one.Last))]);

    /// <summary>The record of one of its backups.</summary>
    public LedgerSnapshot Record => _backups[^1].Record;

    public string Name => Backup.GroupOf(Record) ?? "the group";

    /// <summary>Only tables have a log. A backup shows that it is of tables once they have had a command.</summary>
    public bool HasTables => _sections.Count > 0 || Record.Snapshot.Configuration.Level >= FeatureLevel.Tables;

    /// <summary>The position of the shard in its set, or null for a single group.</summary>
    public int? Shard => Record.Shards > 0 ? ShardPlace.Of(Name)?.Index : null;

    /// <summary>The last entry of which any file knows.</summary>
    public long LastIndex => Math.Max(_backups[^1].Index, _sections.Count > 0 ? _sections.Max(one => one.Last) : 0);

    /// <summary>The name of its newest file. The name that somebody has given to a backup has no time.</summary>
    public string LastFile => _sections.Select(one => one.File)
        .Concat(_backups.Select(one => one.File).Where(name => name.StartsWith("raft-", StringComparison.Ordinal)))
        .DefaultIfEmpty("").Max(StringComparer.Ordinal)!;

    public IReadOnlyList<LogSection> Sections => _sections;

    public List<LogSpan> Spans => field ??= FindSpans();

    /// <summary>For each index at which sections end, one of them for each entry that they claim there.</summary>
    private ILookup<long, LogSection> Ends => field ??=
        _sections.Where(one => one.Check != 0).DistinctBy(one => (one.Last, one.Check)).ToLookup(one => one.Last);

    /// <summary>A backup comes after the first entry of its history, and from there on positions never jump.</summary>
    public long PositionAt(long index) => Record.Snapshot.Configuration.PositionAt(index);

    public long IndexOf(long position) => position - PositionAt(0);

    /// <summary>
    /// The first and the last entry after which a time may have come. They differ if the clocks were set back, or if
    /// the results around it have no time.
    /// </summary>
    public (long First, long Last) IndexesAt(long utcMs)
    {
        var low = LastNotAfter(utcMs) ?? throw new InvalidDataException($"the log of {Name} begins after that time");
        var high = BeforeFirstAfter(utcMs, low) ?? throw new InvalidDataException(
            $"the log of {Name} ends before that time. Its last files may be missing, or not written yet");
        return low > high ? (high, low)
            : Chain(low, high).SelectMany(Entries).Any(entry =>
                entry.Index > low && entry.Index <= high && LogFile.TimeOf(entry) is not null) ? (low, high)
            : (high, high);
    }

    /// <summary>The latest time that the files prove to be before the entry after an index, or 0.</summary>
    public long ProvenAt(long index) => _sections.Where(one => one.Last == index).Select(one => one.ProvenMs)
        .Concat(_backups.Where(one => one.Index == index).Select(one => one.Record.TakenMs)).DefaultIfEmpty().Max();

    /// <summary>The latest full backup that has no entry after an index.</summary>
    public StoredBackup BackupUpTo(long index) => _backups.FindLast(one => one.Index <= index)
        ?? throw new InvalidDataException($"the oldest backup of {Name} is later than that");

    /// <summary>The sections that have the entries from after one index up to another.</summary>
    public List<LogSection> Chain(long after, long last)
    {
        var chain = Reach(after, last);
        var end = chain is [.., var final] ? final.Last : after;
        if (end >= last)
            return chain;
        throw new InvalidDataException(_sections.Find(one => one.After > end) is { } next
            ? $"the log of {Name} lacks the positions {PositionAt(end + 1)} to {PositionAt(next.After)}, before "
                + $"{next.File}. A file is missing there, or the log backup had a gap"
            : $"the log of {Name} ends at position {PositionAt(end)}. Its next file may not be written yet");
    }

    public IEnumerable<LogEntry> Entries(LogSection section)
    {
        using var file = section.Last > section.After ? _files.Open(section.File) : Stream.Null;
        foreach (var entry in LogFile.EntriesOf(section, file))
        {
            if (Ends[entry.Index].FirstOrDefault(end => end.Check != LogFile.CheckOf(entry)) is { } other)
                throw new InvalidDataException(
                    $"{section.File} and {other.File} have different entries at position {PositionAt(entry.Index)} of "
                    + $"{Name}, so it has lost entries, or its data has been put back to an earlier copy. Separate "
                    + "the files from before and after that into two folders");
            yield return entry;
        }
    }

    private List<LogSection> Reach(long after, long last)
    {
        List<LogSection> chain = [];
        foreach (var section in _sections.TakeWhile(one => one.After <= after && after < last))
        {
            if (section.Last <= after)
                continue;
            chain.Add(section);
            after = section.Last;
        }

        return chain;
    }

    /// <summary>The last entry that is known to be from a time or earlier.</summary>
    private long? LastNotAfter(long utcMs)
    {
        var low = _sections.Where(one => one.ProvenMs > 0 && one.ProvenMs <= utcMs).Max(one => (long?)one.After);
        foreach (var section in Enumerable.Reverse(_sections)
            .Where(one => one.EarliestMs > 0 && one.EarliestMs <= utcMs && !(one.Last <= low)))
        {
            var last = Entries(section).Last(one => LogFile.TimeOf(one) is > 0 and var time && time <= utcMs);
            low = Math.Max(low ?? 0, last.Index);
        }

        return low;
    }

    /// <summary>The first entry after which a later time is known to have come.</summary>
    private long? BeforeFirstAfter(long utcMs, long low)
    {
        // A command can have an earlier time than a proof that lacks it, because it was not acknowledged yet.
        var high = _sections.Where(one => one.ProvenMs >= utcMs)
            .Min(one => (long?)(one.ProvenMs > utcMs + SkewMs ? one.Last : Math.Max(one.Last, low)));
        foreach (var section in _sections.Where(one => one.LatestMs > utcMs && !(one.After >= high)))
        {
            var first = Entries(section).First(one => LogFile.TimeOf(one) > utcMs);
            high = Math.Min(high ?? long.MaxValue, first.Index - 1);
        }

        return high;
    }

    private List<LogSpan> FindSpans()
    {
        List<LogSpan> spans = [];
        foreach (var backup in _backups.Where(one => spans.Count == 0 || one.Index > spans[^1].Last))
        {
            var last = Reach(backup.Index, long.MaxValue) is [.., var final] ? final.Last : backup.Index;
            var within = _sections.FindAll(one => one.Last >= backup.Index && one.Last <= last);

            // A section that begins before the backup may have all its times from before it too.
            var from = within.Where(one => one.After >= backup.Index)
                .SelectMany(one => new[] { one.ProvenMs, one.EarliestMs })
                .Where(time => time > 0).DefaultIfEmpty().Min();
            var to = within.Select(one => Math.Max(one.ProvenMs, one.LatestMs - 1)).DefaultIfEmpty().Max();
            var backups = _backups.FindAll(one => one.Index >= backup.Index && one.Index <= last);
            spans.Add(new(backups, last, from <= to ? from : 0, to));
        }

        return spans;
    }
}
