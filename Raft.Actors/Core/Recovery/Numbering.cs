using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Chooses the position at which a restored or recovered history continues. It comes from the clock: see
/// <see cref="PositionBase"/>. The store uses a slower clock, because its positions are etcd's revisions, and clients
/// in Lua keep only 14 digits of a number.
/// </summary>
/// <param name="IsShort">Whether positions should stay below <see cref="ShortLimit"/>, if they still are.</param>
/// <param name="Least">The least position that the operator demands, or 0.</param>
internal readonly record struct Numbering(bool IsShort = false, long Least = 0)
{
    /// <summary>The first number with 15 digits. The slow clock reaches it in 2052.</summary>
    public const long ShortLimit = 100_000_000_000_000;

    // 100,000 a second: a store must write fewer entries than that, on average since its last restore.
    private const long PerMillisecond = 100, PerDay = PerMillisecond * 86_400_000;

    // A restore without a clock added 2^40. This leaves room for 14 of those before the present one.
    private const long Origin = 1L << 44;

    /// <summary>From this day on, the positions of the fast clock pass 2^53, and never come back.</summary>
    private static readonly DateTimeOffset LastDay = new(2048, 6, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The time as messages show it.</summary>
    public static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>The first position of the new history.</summary>
    /// <param name="before">The last configuration of the data.</param>
    /// <param name="index">The data's last entry. Later ones may be lost.</param>
    /// <param name="now">The time of day.</param>
    public long First(ClusterConfiguration before, long index, DateTimeOffset now)
    {
        var last = Math.Max(Math.Max(before.PositionAt(index), before.Base.Jump), Least - 1);
        var ofTime = OfTime(last, now);
        return last >= ofTime && StaysShort(last)
            ? last + PerDay + (ofTime % PerDay)
            : PositionBase.After(last, ofTime);
    }

    /// <summary>Whether a position is ahead of the clock, so that the clock cannot rule out its repetition.</summary>
    public bool IsAheadOfClock(long position, DateTimeOffset now) => position > OfTime(position, now);

    /// <summary>
    /// Why the clock is evidently wrong, or null. With a wrong one, positions repeat or grow too large.
    /// </summary>
    /// <param name="before">The last configuration of the data.</param>
    /// <param name="now">The time of day.</param>
    public string? ClockProblem(ClusterConfiguration before, DateTimeOffset now)
    {
        var earlier = Math.Max(before.Base.Position, before.Base.Jump);
        var problem = now < PositionBase.FirstDay ? "which is before this program was written"
            : now >= LastDay ? "which would make the numbers too large for JavaScript, and they never come down"
            : Least == 0 && IsAheadOfClock(earlier, now) ? "which is before an earlier restore of this data"
            : null;
        return problem is null ? null : $"the clock says {TextOf(now)}, {problem}";
    }

    private bool StaysShort(long last) => IsShort && last < ShortLimit;

    private long OfTime(long last, DateTimeOffset now) => StaysShort(last)
        ? Origin + (Math.Max(0, (long)(now - PositionBase.FirstDay).TotalMilliseconds) * PerMillisecond)
        : PositionBase.OfTime(now);
}
