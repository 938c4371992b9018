using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>A point in a history, as an operator names it. With neither a time nor positions it is the latest.</summary>
/// <param name="UtcMs">A time of day in Unix milliseconds, or null.</param>
/// <param name="Positions">A position for each shard, or null.</param>
internal sealed record RestorePoint(long? UtcMs = null, IReadOnlyList<long>? Positions = null)
{
    public static readonly RestorePoint Latest = new();

    /// <summary>Whether the commands with exactly that time are left out.</summary>
    public bool IsBefore { get; private init; }

    /// <summary>The moment just before this one, for a range that includes it.</summary>
    public RestorePoint Before() =>
        this with { IsBefore = true, Positions = Positions?.Select(position => position - 1).ToList() };

    /// <summary>A time in the form that the commands print and accept, and that SQLite's functions read.</summary>
    public static string TextOf(long utcMs) => DateTimeOffset.FromUnixTimeMilliseconds(utcMs)
        .ToString("yyyy-MM-dd HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
