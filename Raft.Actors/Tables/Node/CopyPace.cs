namespace Raft.Actors.Machines;

/// <summary>
/// How long a copy pauses between two steps while commands arrive. They need most of the time, because they write both
/// forms of their rows.
/// </summary>
internal static class CopyPace
{
    /// <summary>
    /// A step begins after this multiple of the time in which the leader has computed the last one. Sending, applying
    /// and saving its rows costs the group several times as much as that.
    /// </summary>
    private const int TimesTheWork = 20;

    /// <summary>That would be too long if most of the cost is in the user's function, so this limits a pause.</summary>
    private const int TimesTheLatency = 3;

    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(500);

    /// <param name="work">The time in which the leader has computed the step.</param>
    /// <param name="latency">
    /// The time from its proposal to its commit. That includes waiting for commands, which get slower as tables grow.
    /// </param>
    public static TimeSpan PauseAfter(TimeSpan work, TimeSpan latency) => TimeSpan.FromTicks(Math.Clamp(
        Math.Min((TimesTheWork * work.Ticks) - latency.Ticks, TimesTheLatency * latency.Ticks), 0, Longest.Ticks));
}
