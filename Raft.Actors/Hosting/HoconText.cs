using System.Globalization;

namespace Raft.Actors.Hosting;

/// <summary>Values of options as HOCON.</summary>
internal static class HoconText
{
    /// <summary>A text in quotes.</summary>
    public static string Quote(string text) =>
        $"\"{string.Concat(text.Select(one => one is '\\' or '"' ? $"\\{one}" : one == '\n' ? "\\n" : $"{one}"))}\"";

    /// <summary>A time with its unit.</summary>
    public static string Of(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{(long)time.TotalMilliseconds}ms");
}
