namespace Raft.Actors.Protocol;

/// <summary>
/// Makes users' text safe as a part of a line. Control characters could forge a line of the log or give orders to a
/// terminal, and Unicode's marks for the direction of text can reverse the rest of a line.
/// </summary>
internal static class PlainText
{
    public static string Of(string text) => text.Any(IsUnsafe)
        ? string.Concat(text.Select(one => IsUnsafe(one) ? $"\\u{(int)one:x4}" : $"{one}"))
        : text;

    private static bool IsUnsafe(char one) =>
        char.IsControl(one) || one is (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
