using System.Buffers;
using System.Text;

namespace Raft.Host.Server;

/// <summary>
/// Reads the field <c>:authority</c> of HTTP/2. It has the host, and Kestrel ends a call with an invalid one. But
/// clients of etcd also send the URL of the node, a list of all nodes, or the path of a socket.
/// </summary>
internal sealed class AuthorityEncoding : Encoding
{
    /// <summary>Replaces what is no host. No node has this name (RFC 6761).</summary>
    public const string NoHost = "unknown.invalid";

    private const string Field = ":authority";

    private static readonly byte[] NoHostBytes = Latin1.GetBytes(NoHost);

    private static readonly SearchValues<byte> OfAddress = SearchValues.Create("0123456789abcdefABCDEF:."u8),
        OfName = SearchValues.Create("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-._~!$&'()"u8);

    private static readonly AuthorityEncoding Instance = new();

    /// <summary>The encoding of a field; null for the default.</summary>
    public static Encoding? Of(string field) => field == Field ? Instance : null;

    /// <inheritdoc/>
    public override int GetCharCount(byte[] bytes, int index, int count) =>
        Latin1.GetCharCount(HostOf(bytes.AsSpan(index, count)));

    /// <inheritdoc/>
    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Latin1.GetChars(HostOf(bytes.AsSpan(byteIndex, byteCount)), chars.AsSpan(charIndex));

    /// <inheritdoc/>
    public override int GetMaxCharCount(int byteCount) => Math.Max(byteCount, NoHost.Length);

    /// <inheritdoc/>
    public override int GetMaxByteCount(int charCount) => Latin1.GetMaxByteCount(charCount);

    /// <inheritdoc/>
    public override int GetByteCount(char[] chars, int index, int count) => Latin1.GetByteCount(chars, index, count);

    /// <inheritdoc/>
    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    private static ReadOnlySpan<byte> HostOf(ReadOnlySpan<byte> authority)
    {
        if (authority.IndexOf("://"u8) is var scheme and >= 0)
            authority = authority[(scheme + 3)..];
        return IsHost(authority) ? authority : NoHostBytes;
    }

    /// <summary>A name or an address, with or without a port.</summary>
    private static bool IsHost(ReadOnlySpan<byte> text)
    {
        if (text.LastIndexOf((byte)':') is var colon and > 0 && colon < text.Length - 1
            && !text[(colon + 1)..].ContainsAnyExceptInRange((byte)'0', (byte)'9'))
            text = text[..colon];
        return text is [(byte)'[', .. { Length: > 2 } address, (byte)']']
            ? !address.ContainsAnyExcept(OfAddress)
            : !text.ContainsAnyExcept(OfName);
    }
}
