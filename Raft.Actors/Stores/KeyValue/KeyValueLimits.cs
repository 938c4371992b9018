using System.Text;

namespace Raft.Actors.Machines;

/// <summary>The limits of keys, values and pages. The client checks them before it sends a request.</summary>
internal static class KeyValueLimits
{
    /// <summary>The most bytes of a key in UTF-8. A key has at least one byte.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The most bytes of a value. A value can be empty.</summary>
    public const int MaxValueBytes = 1024 * 1024;

    /// <summary>The most items in a page.</summary>
    public const int MaxPageItems = 1000;

    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>Returns the problem with a key, or null if it is valid.</summary>
    public static string? KeyProblem(string key)
    {
        try
        {
            return StrictUtf8.GetByteCount(key) switch
            {
                0 => "The key is empty.",
                > MaxKeyBytes and var bytes => $"The key has {bytes} bytes; at most {MaxKeyBytes} are allowed.",
                _ => null,
            };
        }
        catch (EncoderFallbackException)
        {
            return "The key is not valid Unicode.";
        }
    }

    /// <summary>Returns the problem with a value's size, or null if it is valid.</summary>
    public static string? ValueProblem(long bytes) =>
        bytes > MaxValueBytes ? $"The value has {bytes} bytes; at most {MaxValueBytes} are allowed." : null;
}
