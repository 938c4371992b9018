using System.Globalization;

namespace Raft.Actors.Configuration;

/// <summary>
/// Durations as text: <c>500ms</c>, <c>2s</c>, <c>1.5s</c>, <c>1m</c>, <c>1h</c>, <c>30d</c>; a bare number is seconds.
/// </summary>
internal static class Durations
{
    /// <summary>Reads a positive length of time up to a limit, which is a day by default.</summary>
    public static bool TryParse(string text, out TimeSpan duration, long mostMs = 86_400_000)
    {
        var (number, unitMs) = text switch
        {
            _ when text.EndsWith("ms", StringComparison.Ordinal) => (text[..^2], 1.0),
            _ when text.EndsWith('s') => (text[..^1], 1_000.0),
            _ when text.EndsWith('m') => (text[..^1], 60_000.0),
            _ when text.EndsWith('h') => (text[..^1], 3_600_000.0),
            _ when text.EndsWith('d') => (text[..^1], 86_400_000.0),
            _ => (text, 1_000.0),
        };
        duration = default;
        if (!double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount))
            return false;
        if (!(amount * unitMs > 0 && amount * unitMs <= mostMs))
            return false;
        duration = TimeSpan.FromMilliseconds(amount * unitMs);
        return true;
    }

    /// <summary>Writes a length of time so that <see cref="TryParse"/> reads it.</summary>
    public static string Text(TimeSpan duration) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, (long)duration.TotalMilliseconds)}ms");
}
