using System.Text;

namespace Raft.Host.Server;

/// <summary>
/// Reads the field <c>:authority</c> of HTTP/2. It has the host, but etcdctl 3.4 sends the URL of the node in some
/// calls, and Kestrel ends a call with an invalid host.
/// </summary>
internal sealed class AuthorityEncoding : Encoding
{
    private const string Field = ":authority";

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
    public override int GetMaxCharCount(int byteCount) => byteCount;

    /// <inheritdoc/>
    public override int GetMaxByteCount(int charCount) => Latin1.GetMaxByteCount(charCount);

    /// <inheritdoc/>
    public override int GetByteCount(char[] chars, int index, int count) => Latin1.GetByteCount(chars, index, count);

    /// <inheritdoc/>
    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    private static ReadOnlySpan<byte> HostOf(ReadOnlySpan<byte> authority) =>
        authority.IndexOf("://"u8) is var scheme and >= 0 ? authority[(scheme + 3)..] : authority;
}
