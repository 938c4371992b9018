using System.Text;
using System.Text.Unicode;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>Keys and values as a user typed them. .NET replaces bytes that are not UTF-8, without an error.</summary>
internal static class TypedText
{
    private const string Advice = "Convert it to UTF-8, or send the bytes to raft set KEY on standard input.";
    private const string Arguments = "/proc/self/cmdline";

    private static readonly Lazy<TextReader> Lines = new(() =>
    {
        if (!Console.IsInputRedirected || Console.InputEncoding.CodePage != Encoding.UTF8.CodePage)
            return Console.In;
        return new StreamReader(Console.OpenStandardInput(), new UTF8Encoding(false, true), false);
    });

    /// <summary>Refuses arguments in which bytes were replaced. Only Linux has the original ones.</summary>
    /// <exception cref="UsageException">An argument was not UTF-8.</exception>
    public static void CheckArguments(params string?[] arguments)
    {
        if (arguments.Any(one => one?.Contains('\uFFFD', StringComparison.Ordinal) == true)
            && File.Exists(Arguments) && !Utf8.IsValid(File.ReadAllBytes(Arguments)))
            throw new UsageException($"An argument is not UTF-8. {Advice}");
    }

    /// <summary>Reads standard input to its end.</summary>
    /// <param name="maxBytes">The limit.</param>
    /// <param name="what">The name of the input, for the error.</param>
    /// <param name="cancel">Cancels the read.</param>
    /// <exception cref="UsageException">It is above the limit.</exception>
    public static async Task<byte[]> StandardInput(int maxBytes, string what, CancellationToken cancel)
    {
        using var input = Console.OpenStandardInput();
        using var bytes = new MemoryStream();
        var buffer = new byte[64 * 1024];
        for (var read = -1; read != 0 && bytes.Length <= maxBytes;)
        {
            read = await input.ReadAsync(buffer, cancel);
            bytes.Write(buffer, 0, read);
        }

        return bytes.Length > maxBytes
            ? throw new UsageException($"The {what} has more than {maxBytes} bytes.")
            : bytes.ToArray();
    }

    /// <summary>The next line of standard input, or null at its end.</summary>
    /// <exception cref="UsageException">This line or one soon after it is not valid text.</exception>
    public static string? ReadLine()
    {
        try
        {
            return Lines.Value.ReadLine();
        }
        catch (DecoderFallbackException)
        {
            throw new UsageException($"The input is not UTF-8, so the rest of it was not run. {Advice}");
        }
    }

    /// <summary>The text of an input.</summary>
    /// <exception cref="UsageException">It is not valid.</exception>
    public static string Of(byte[] input) =>
        StrictText.Decode(input, line => new UsageException($"Line {line} of the input is not UTF-8. {Advice}"));
}
