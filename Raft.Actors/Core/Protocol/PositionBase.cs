namespace Raft.Actors.Protocol;

/// <summary>
/// Where positions (the log indexes that clients see) continue after a restore or a recovery. They must not repeat, but
/// a backup cannot tell which ones were handed out after it, perhaps by an earlier restore. So they continue from a
/// number that is derived from the time of day, which no restore turns back.
/// </summary>
/// <param name="Index">The index of the history's first entry.</param>
/// <param name="Position">The position of that entry, or 0 if the positions follow from the epoch.</param>
internal readonly record struct PositionBase(long Index, long Position)
{
    /// <summary>
    /// In a restored snapshot: the position with which the first leader continues; otherwise 0. It is a part of the
    /// configuration, so every node that receives the snapshot can be that leader.
    /// </summary>
    internal long Jump { get; init; }

    /// <summary>The first day that has positions.</summary>
    public static readonly DateTimeOffset FirstDay = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // Each day gets 2^40 positions, as many as one epoch has. That keeps them below 2^53, which JavaScript reads
    // exactly, until 2048.
    private const int DayShift = 40;

    // Positions per millisecond: 2^23 a second, rounded up. Restores by version 0.3.0 used that rate, so a later one
    // must not fall behind it.
    private const long PerMillisecond = 8389;

    /// <summary>The position of a time. It outruns any cluster with fewer than eight million writes a second.</summary>
    public static long OfTime(DateTimeOffset time) => time - FirstDay is { Ticks: > 0 } since
        ? ((since.Days + 1L) << DayShift) + ((((long)since.TotalMilliseconds % 86_400_000) + 1000) * PerMillisecond)
        : 1;

    /// <summary>Where a counter continues: at the position of the time, unless it is beyond that already.</summary>
    /// <param name="last">Its last known value. Later ones may be lost.</param>
    /// <param name="ofTime">The position of the time.</param>
    public static long After(long last, long ofTime) =>
        last < ofTime ? ofTime : (((last >> DayShift) + 1) << DayShift) + (ofTime & ((1L << DayShift) - 1));
}
