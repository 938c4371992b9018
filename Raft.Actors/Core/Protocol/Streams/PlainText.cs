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

    /// <summary>The text of an exception. Its messages are escaped, and its stack trace keeps its lines.</summary>
    public static string Of(Exception broken)
    {
        var text = MessagesOf(broken).Where(message => message.Any(IsUnsafe))
            .Aggregate($"{broken}", (all, message) => all.Replace(message, Of(message), StringComparison.Ordinal));
        return string.Join(Environment.NewLine, text.Split(Environment.NewLine).Select(Of));
    }

    private static IEnumerable<string> MessagesOf(Exception? broken) => broken switch
    {
        null => [],
        AggregateException all => all.InnerExceptions.SelectMany(MessagesOf).Prepend(all.Message),
        _ => MessagesOf(broken.InnerException).Prepend(broken.Message),
    };

    private static bool IsUnsafe(char one) =>
        char.IsControl(one) || one is (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
