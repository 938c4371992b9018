using System.Globalization;
using System.Text.RegularExpressions;
using Raft.Actors.Machines;

namespace Raft.Host.Cli;

/// <summary>
/// Reads a <see cref="RestorePoint"/>. A time needs its date and its zone, because the operator, the server and the
/// person who has reported the mistake are often in three different ones.
/// </summary>
internal static partial class PointText
{
    private const int MostCharacters = 32 << 10;

    private static readonly string[] Formats =
    [
        "yyyy-MM-dd HH:mm", "yyyy-MM-dd HH:mm:ss.FFFFFFF", "yyyyMMdd HHmm", "yyyyMMdd HHmmss",
        "yyyyMMdd HHmmssfff",                   // the names of backups
        "ddd, d MMM yyyy HH:mm:ss",             // HTTP and mail
        "dd/MMM/yyyy:HH:mm:ss",                 // the logs of web servers
    ];

    /// <exception cref="FormatException">It is none. The message says what to write.</exception>
    public static RestorePoint Read(string text)
    {
        text = text.Trim().Replace('\u2212', '-');      // browsers print a real minus sign
        text = text is ['[', .. var inner, ']'] ? inner : text;
        if (text.Equals("latest", StringComparison.OrdinalIgnoreCase))
            return RestorePoint.Latest;
        if (text.Length <= MostCharacters && Positions().IsMatch(text))
            return new(Positions: [.. text.Split(',').Select(one => long.Parse(one, CultureInfo.InvariantCulture))]);
        var parts = Time().Match(text.Length > 100 ? "" : OfDateCommand(text));
        if (ClockOf(parts.Groups["clock"].Value, isOfAkka: parts.Groups["zone"].Value == "Z") is not { } clock)
            throw new FormatException(
                "must be a date and a time with its zone, such as 2027-01-31T14:05Z or \"2027-01-31 15:05:30 +01:00\", "
                + "or a position, or latest");
        if (!parts.Groups["zone"].Success)
            throw new FormatException("needs its zone: add Z for UTC, or an offset such as +01:00");
        var offset = new TimeSpan(NumberOf(parts, "hours"), NumberOf(parts, "minutes"), 0)
            * (parts.Groups["sign"].Value == "-" ? -1 : 1);
        return offset.Duration() <= TimeSpan.FromHours(14) && clock.Year is >= 1971 and < 9999
            ? new(new DateTimeOffset(clock, offset).ToUnixTimeMilliseconds())
            : throw new FormatException("has a year or an offset that cannot be right");
    }

    /// <summary>Only Akka.NET's log has the month first, and always with a Z. Other such dates are ambiguous.</summary>
    private static DateTime? ClockOf(string text, bool isOfAkka) => DateTime.TryParseExact(
        Nanoseconds().Replace(Separator().Replace(Comma().Replace(text, "."), " "), ""),
        isOfAkka ? [.. Formats, "MM/dd/yyyy HH:mm:ss.fff"] : Formats, CultureInfo.InvariantCulture,
        DateTimeStyles.AllowInnerWhite, out var clock) ? clock : null;

    /// <summary>Reorders what <c>date</c> prints, which has the zone before the year.</summary>
    private static string OfDateCommand(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            is [{ Length: 3 } name, var month, var day, var clock, var zone, var year]
            ? $"{name}, {day} {month} {year} {clock} {zone}"
            : text;

    private static int NumberOf(Match parts, string name) =>
        parts.Groups[name] is { Success: true } digits ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex("^[0-9]{1,18}(,[0-9]{1,18})*$")]
    private static partial Regex Positions();

    [GeneratedRegex(
        @"^(?<clock>.*?[0-9][T :][0-9][0-9:.,]{3,})\s*((?<zone>Z|UTC|GMT)"
        + @"|(?<zone>(UTC|GMT)?(?<sign>[+-])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?)( [A-Z]{3,5})?|[A-Z]{3,4})?"
        + @"(\[[A-Z][A-Z0-9/_+-]*\])?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Time();

    [GeneratedRegex("(?<=[0-9])[Tt](?=[0-9])")]
    private static partial Regex Separator();

    [GeneratedRegex("(?<=:[0-9]{2}),(?=[0-9])")]
    private static partial Regex Comma();

    [GeneratedRegex(@"(?<=\.[0-9]{7})[0-9]+")]
    private static partial Regex Nanoseconds();
}
