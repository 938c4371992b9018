using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>Entries without a gap that begin at a full backup.</summary>
/// <param name="Backups">The full backups within them.</param>
/// <param name="Last">The index of the last one.</param>
internal sealed record LogSpan(List<StoredBackup> Backups, long Last);

/// <summary>
/// The full backups and the log that a folder has of one history of one shard. Files may overlap, because committed
/// entries are the same whoever has copied them. What the files do not prove is refused, with an
/// <see cref="InvalidDataException"/> that names the cause.
/// </summary>
internal sealed class ShardHistory
{
    private readonly HistoryFiles _files;
    private readonly List<StoredBackup> _backups;
    private readonly List<LogSection> _sections;
    private readonly Lazy<string?> _fork;

    /// <param name="files">The folder.</param>
    /// <param name="backups">At least one.</param>
    /// <param name="sections">Those of the same history.</param>
    public ShardHistory(HistoryFiles files, IEnumerable<StoredBackup> backups, IEnumerable<LogSection> sections) =>
        (_files, _backups, _sections, _fork) = (
            files, [.. backups.OrderBy(one => one.Index)], [.. sections.OrderBy(one => (one.After, one.Last))],
            new(FindFork));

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

    public Timeline Timeline => field ??= new(this);

    /// <summary>
    /// Names two files that contradict each other, or is null. Data that was put back to an earlier copy keeps the name
    /// of its history, so a target then gets the files of two logs, and any position may mean either.
    /// </summary>
    public string? Fork => _fork.Value;

    private ILookup<long, StoredBackup> BackupsAt => field ??= _backups.ToLookup(one => one.Index);

    /// <summary>For each index at which sections end, one of them for each entry that they claim there.</summary>
    private ILookup<long, LogSection> Ends => field ??=
        _sections.Where(one => one.Check != 0).DistinctBy(one => (one.Last, one.Check)).ToLookup(one => one.Last);

    /// <summary>A backup comes after the first entry of its history, and from there on positions never jump.</summary>
    public long PositionAt(long index) => Record.Snapshot.Configuration.PositionAt(index);

    public long IndexOf(long position) => position - PositionAt(0);

    /// <summary>
    /// The last entry at a time, twice. If the files do not prove one, the first and the last that it may be.
    /// </summary>
    /// <param name="utcMs">The time.</param>
    /// <param name="isAfter">Whether the commands with exactly that time are included.</param>
    public (long First, long Last) IndexesAt(long utcMs, bool isAfter)
    {
        var (claims, instant) = (Timeline.Around(utcMs), Timeline.InstantOf(utcMs, isAfter));
        if (Timeline.Restorable(claims).Exists(range => range.FromMs <= utcMs && utcMs <= range.ToMs))
        {
            var index = claims.Find(claim => claim.From <= instant && instant <= claim.To).Index;
            return (index, index);
        }

        if (claims.TrueForAll(claim => claim.From > Timeline.InstantOf(utcMs, isAfter: false)))
            throw new InvalidDataException($"the log of {Name} begins after that time");
        if (claims.TrueForAll(claim => claim.To < Timeline.InstantOf(utcMs, isAfter: true)))
            throw new InvalidDataException(
                $"the log of {Name} ends before that time. Its last files may be missing, or not written yet. A group "
                + "on hold writes none");
        var own = claims.FindAll(claim => claim.From / 2 <= utcMs && utcMs <= claim.To / 2);
        var near = own.DistinctBy(claim => claim.Index).Count() > 1 ? own : claims;
        var (first, last) = (near.Min(claim => claim.Index), near.Max(claim => claim.Index));

        // A missing or a damaged file is the better explanation.
        _ = Chain(first, last).SelectMany(Entries).LongCount();
        Chain(BackupUpTo(first).Index, first);
        return first < last ? (first, last) : throw new InvalidDataException(
            $"no file of {Name} has a reading of the clock near that time. The clock may have jumped over it, or the "
            + $"log backup was interrupted. The times around it have position {PositionAt(first)}");
    }

    /// <summary>
    /// The last entry, if it is the latest one. Data that was put back to a copy from before all files contradicts none
    /// of them. Its log then lies before a gap, and only its times show that it is the later one.
    /// </summary>
    public long LatestIndex() =>
        Spans.SkipLast(1).LastOrDefault(span => TimesOf(Spans[^1]) is [_, ..] times
            && TimesOf(span).LastOrDefault() > times.Max() + Timeline.SkewMs) is { Last: var rival }
            ? throw new InvalidDataException(
                $"position {PositionAt(rival)} of {Name} has a later time than {PositionAt(LastIndex)}, so either may "
                + "be the latest. Its data has been put back to an earlier copy, or a clock was wrong. Name position "
                + $"{PositionAt(rival)} or {PositionAt(LastIndex)}, or separate their files into two folders")
            : LastIndex;

    public bool HasBackupWithin(long first, long last) =>
        _backups.Exists(one => first <= one.Index && one.Index <= last);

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

    public IEnumerable<LogEntry> Entries(LogSection section) => Read(section).Select(
        entry => Contradiction(section, entry) is { } fork ? throw new InvalidDataException(fork) : entry);

    private IEnumerable<LogEntry> Read(LogSection section)
    {
        using var file = section.Last > section.After ? _files.Open(section.File) : Stream.Null;
        foreach (var entry in LogFile.EntriesOf(section, file))
            yield return entry;
    }

    /// <summary>Compares an entry with the log files and the backups that end at it.</summary>
    private string? Contradiction(LogSection section, LogEntry entry) =>
        (Ends[entry.Index].FirstOrDefault(end => end.Check != LogFile.CheckOf(entry))?.File
            ?? BackupsAt[entry.Index].FirstOrDefault(backup => backup.Record.Snapshot is var last
                && (last.Term, last.ClockMs) != (entry.Term, entry.ClockMs))?.File) is { } other
            ? $"{section.File} and {other} have different entries at position {PositionAt(entry.Index)} of {Name}, so "
                + "it has lost entries, or its data has been put back to an earlier copy. Separate the files from "
                + "before and after that into two folders"
            : null;

    /// <summary>Reads only the few sections within which another file ends.</summary>
    private string? FindFork()
    {
        SortedSet<long> ends = [.. Ends.Select(some => some.Key)];
        SortedSet<long> compared =
            [.. BackupsAt.Select(some => some.Key), .. Ends.Where(some => some.Count() > 1).Select(some => some.Key)];
        return _sections.Where(one => Has(ends, one.After + 1, one.Last - 1) || Has(compared, one.After + 1, one.Last))
            .Select(ContradictionIn).OfType<string>().FirstOrDefault();

        static bool Has(SortedSet<long> all, long first, long last) =>
            first <= last && all.GetViewBetween(first, last).Count > 0;
    }

    private string? ContradictionIn(LogSection section)
    {
        try
        {
            return Read(section).Select(entry => Contradiction(section, entry)).OfType<string>().FirstOrDefault();
        }
        catch (Exception broken) when (broken is InvalidDataException or FileNotFoundException)
        {
            return null;                        // it matters only to a command that needs this file
        }
    }

    /// <summary>The times that the files of a span prove, in the order of their entries.</summary>
    private List<long> TimesOf(LogSpan span) =>
    [
        .. _sections.Where(one => span.Backups[0].Index <= one.Last && one.Last <= span.Last)
            .Select(one => (Index: one.Last, Ms: one.ProvenMs))
            .Concat(span.Backups.Select(one => (one.Index, Ms: one.Record.TakenMs)))
            .Order().Select(one => one.Ms).Where(time => time > 0),
    ];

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

    private List<LogSpan> FindSpans()
    {
        List<LogSpan> spans = [];
        foreach (var backup in _backups.Where(one => spans.Count == 0 || one.Index > spans[^1].Last))
        {
            var last = Reach(backup.Index, long.MaxValue) is [.., var final] ? final.Last : backup.Index;
            var backups = _backups.FindAll(one => one.Index >= backup.Index && one.Index <= last);
            spans.Add(new(backups, last));
        }

        return spans;
    }
}
