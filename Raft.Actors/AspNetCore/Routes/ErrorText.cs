namespace Raft.AspNetCore;

/// <summary>The text of an error. It can quote a request, which can have megabytes.</summary>
internal static class ErrorText
{
    private const int KeptLength = 1024;

    /// <summary>Leaves out the middle of a long text: its cause is at the beginning or at the end.</summary>
    public static string Short(string text)
    {
        if (text.Length <= 2 * KeptLength)
            return text;
        var (end, start) = (KeptLength, text.Length - KeptLength);
        return $"{text[..(char.IsLowSurrogate(text[end]) ? end - 1 : end)]}…"
            + text[(char.IsLowSurrogate(text[start]) ? start + 1 : start)..];
    }
}
