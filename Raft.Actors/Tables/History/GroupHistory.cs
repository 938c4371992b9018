using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>One history of a group, or of all shards of a set. A restore of any shard begins another one.</summary>
/// <param name="Name">The name of the group or the set.</param>
/// <param name="Ids">The history of each shard.</param>
/// <param name="Shards">Their files. There are none if the folder has a log, but no full backup for it.</param>
/// <param name="Damaged">The names of the files that may belong to it, and cannot be read.</param>
internal sealed record GroupHistory(string Name, List<long> Ids, List<ShardHistory> Shards, List<string> Damaged)
{
    private const int MostShownRanges = 5;

    /// <summary>No log backup is this many entries behind, and every recent Unix time is larger.</summary>
    private const long UnixTimes = 1_000_000_000;

    /// <summary>Its name for operators. That of a single group is the one in its status.</summary>
    public string Id => IdOf(Ids);

    /// <summary>Whether some of its shards were restored, while the others went on in a later history.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Whether the latest log file belongs to it, although it has no full backup.</summary>
    public bool LacksBackup { get; init; }

    public bool IsSet => Shards is [var first, ..] && first.Name != Name;

    public bool HasTables => Shards.Exists(one => one.HasTables) || Shards.Count == 0;

    /// <summary>The ranges of time that all shards prove.</summary>
    public List<(long FromMs, long ToMs)> Times => Shards.Count == 0 || Fork is not null ? []
        : Shards.Select(shard => shard.Timeline.Times).Aggregate((some, others) =>
        [
            .. from one in some
               from other in others
               let both = (From: Math.Max(one.FromMs, other.FromMs), To: Math.Min(one.ToMs, other.ToMs))
               where both.From <= both.To
               select both,
        ]);

    /// <summary>The latest of those, as a part of a sentence.</summary>
    public string TimesInWords => Shards.Count == 0 ? "nothing, because it has no full backup yet"
        : Fork is not null ? "nothing, because its files contradict each other"
        : Times is not [_, ..] times ? "no time, at most positions and latest"
        : (times.Count > MostShownRanges ? "… and " : "") + string.Join(
            " and ", times.TakeLast(MostShownRanges)
                .Select(range => $"{RestorePoint.TextOf(range.FromMs)} to {RestorePoint.TextOf(range.ToMs)}"));

    private string? Fork => Shards.Select(shard => shard.Fork).OfType<string>().FirstOrDefault();

    public static string IdOf(List<long> ids) =>
        $"{(ids is [var only] ? only : (long)ids.Aggregate(FieldHash.Empty, (hash, id) => hash.And(id)).Value):x16}";

    /// <summary>
    /// The last entry of each shard at a moment. Everything that was acknowledged before a time is in, and nothing that
    /// began after it.
    /// </summary>
    /// <param name="moment">The moment.</param>
    /// <param name="since">The entries from which the log must reach it. By default any backup will do.</param>
    /// <exception cref="InvalidDataException">The files do not prove that moment. The message has the cause.</exception>
    public List<long> IndexesAt(RestorePoint moment, List<long>? since = null)
    {
        if (Fork is { } fork)
            throw new InvalidDataException(fork);
        try
        {
            if (Shards.Count == 0)
                throw new InvalidDataException($"history {Id} has log files, but no full backup to begin at");
            var indexes = moment.UtcMs is { } time ? At(time, !moment.IsBefore)
                : moment.Positions is { } given ? At(given) : Latest();
            if (since?.Zip(indexes).Any(range => range.First > range.Second) == true)
                throw new InvalidDataException("the range ends before it begins");
            foreach (var (shard, first, last) in Shards.Zip(since ?? indexes, indexes))
                shard.Chain(shard.BackupUpTo(first).Index, last);
            return indexes;
        }
        catch (InvalidDataException refused) when (Shards.Count > 0)
        {
            throw new InvalidDataException($"{refused.Message}. The files can restore {TimesInWords}", refused);
        }
    }

    private List<long> At(long utcMs, bool isAfter)
    {
        var found = Shards.ConvertAll(shard => shard.IndexesAt(utcMs, isAfter));
        return found.TrueForAll(one => one.First == one.Last)
            ? found.ConvertAll(one => one.First)
            : throw new InvalidDataException(
                "that time is ambiguous, because the clocks have shown it twice or jumped over it, or because the "
                + "commands around it have no time. Name a position instead: from "
                + $"{PositionsOf(found.Select(one => one.First))} to {PositionsOf(found.Select(one => one.Last))}");
    }

    private List<long> At(IReadOnlyList<long> positions) => positions.Count == Shards.Count
        ? [.. Shards.Zip(positions, IndexOf)]
        : throw new InvalidDataException(Shards.Count == 1
            ? $"{Name} needs one position"
            : $"{Name} needs a position for each of its {Shards.Count} shards, with commas between them");

    private static long IndexOf(ShardHistory shard, long position) =>
        shard.IndexOf(position) is var index && index >= 0 && index < shard.LastIndex + UnixTimes
            ? index
            : throw new InvalidDataException(
                $"{position} is no position of {shard.Name}, whose log ends at {shard.PositionAt(shard.LastIndex)}. "
                + "If it is a Unix time, write it as a date, such as 2027-01-31T14:05Z");

    private List<long> Latest()
    {
        var last = Shards.Select(shard => shard.LastFile).Max(StringComparer.Ordinal);
        return Damaged.Find(file => string.CompareOrdinal(file, last) > 0) is { } later
            ? throw new InvalidDataException(
                $"{later} cannot be read, and may have later writes. To go on without it, move it out of the folder")
            : Shards.ConvertAll(shard => shard.LatestIndex());
    }

    private string PositionsOf(IEnumerable<long> indexes) =>
        string.Join(',', Shards.Zip(indexes, (shard, index) => shard.PositionAt(index)));
}
