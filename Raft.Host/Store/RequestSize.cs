using System.Buffers;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// The memory of a request after it is parsed. A field of two or three bytes becomes objects of hundreds, so a limit
/// for the bytes of a request does not limit it.
/// </summary>
internal static class RequestSize
{
    /// <summary>What a field of a request, or an operation with its result, needs in all its forms together.</summary>
    public const int PartBytes = 512;

    private static readonly SearchValues<byte> Marks = SearchValues.Create("\",{["u8);

    /// <summary>The largest body that is read: the largest command as JSON, whose Base64 adds a third.</summary>
    /// <param name="maxCommandBytes">The value of <c>raft.max-command-size</c>.</param>
    /// <param name="least">The limit of an API whatever that setting says.</param>
    public static int MaxBodyBytes(int maxCommandBytes, int least) => Math.Max(least, maxCommandBytes / 2 * 3);

    /// <summary>The memory of all conditions and operations, without their keys and values.</summary>
    public static long Of(Transaction transaction) =>
        (transaction.If.Count * (long)PartBytes) + Of(transaction.Then) + Of(transaction.Else);

    /// <summary>Whether a JSON text has more fields and elements than a limit. It may be malformed.</summary>
    public static bool HasMoreFields(ReadOnlySpan<byte> json, long most)
    {
        for (var left = most; json.Length > left && json.IndexOfAny(Marks) is >= 0 and var at;)
        {
            if (json[at] != '"' && --left < 0)
                return true;
            json = json[at] == '"' ? AfterString(json[(at + 1)..]) : json[(at + 1)..];
        }

        return false;
    }

    private static ReadOnlySpan<byte> AfterString(ReadOnlySpan<byte> json)
    {
        while (json.IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var at)
        {
            if (json[at] == '"')
                return json[(at + 1)..];
            json = json[Math.Min(json.Length, at + 2)..];
        }

        return [];
    }

    private static long Of(IReadOnlyList<Operation> operations)
    {
        var bytes = operations.Count * (long)PartBytes;
        for (var i = 0; i < operations.Count; i++)
            bytes += operations[i] is Operation.Nested nested ? Of(nested.Inner) : 0;
        return bytes;
    }
}
