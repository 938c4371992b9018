using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;

namespace Raft.Actors.Protocol;

/// <summary>
/// The secret with which a group encrypts its page tokens. It is part of the configuration, so all nodes have the same
/// one at the same entry. A log gets it with the level <see cref="FeatureLevel.SafeDefaults"/>; until then, and outside
/// of a state machine, a token is its plain bytes.
/// </summary>
/// <remarks>
/// All nodes must compute the same token, so the IV is synthetic: a token is 16 bytes of the HMAC-SHA-256 of its padded
/// content, and then that content in AES-CBC with those bytes as the IV.
/// </remarks>
internal readonly record struct TokenKey(long High, long Low)
{
    private const int TagBytes = 16, KeyBytes = 32, PaddedBytes = 32;
    private const byte PaddingStart = 0x80;

    [ThreadStatic]
    private static (TokenKey Key, bool ReadsPlain) _current;

    /// <summary>The key in 16 random bytes.</summary>
    public static TokenKey Of(ReadOnlySpan<byte> random) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(random), BinaryPrimitives.ReadInt64LittleEndian(random[8..]));

    /// <summary>Returns the token for some content, with the key of this thread.</summary>
    public static string Seal(ReadOnlySpan<byte> content) =>
        Base64Url.EncodeToString(_current.Key == default ? content : _current.Key.Encrypt(content));

    /// <summary>Returns the content of a token, or null if it is not from this thread's group.</summary>
    public static byte[]? Open(string token)
    {
        var bytes = new byte[Base64Url.GetMaxDecodedLength(token.Length)];
        if (Base64Url.DecodeFromChars(token, bytes, out _, out var length) != OperationStatus.Done)
            return null;
        var (key, readsPlain) = _current;
        return key == default ? bytes[..length] : key.Decrypt(bytes.AsSpan(0, length))
            ?? (readsPlain ? bytes[..length] : null);
    }

    /// <summary>Makes this the key of the thread, until the result is disposed of.</summary>
    /// <param name="readsPlain">
    /// For a command: it may get a token that was stored in a row or a timer before the group had a key.
    /// </param>
    public Scope Use(bool readsPlain = false)
    {
        var outer = new Scope(_current);
        _current = (this, readsPlain);
        return outer;
    }

    public override string ToString() => this == default ? "none" : "secret";

    private byte[] Encrypt(ReadOnlySpan<byte> content)
    {
        var (keys, padded) = (Derive(), new byte[((content.Length / PaddedBytes) + 1) * PaddedBytes]);
        content.CopyTo(padded);
        padded[content.Length] = PaddingStart;
        var tag = TagOf(keys, padded);
        using var aes = Cipher(keys);
        return [.. tag, .. aes.EncryptCbc(padded, tag, PaddingMode.None)];
    }

    private byte[]? Decrypt(ReadOnlySpan<byte> token)
    {
        if (token.Length <= TagBytes || (token.Length - TagBytes) % PaddedBytes != 0)
            return null;
        var keys = Derive();
        using var aes = Cipher(keys);
        var padded = aes.DecryptCbc(token[TagBytes..], token[..TagBytes], PaddingMode.None);
        return CryptographicOperations.FixedTimeEquals(TagOf(keys, padded), token[..TagBytes])
            ? padded[..Array.LastIndexOf(padded, PaddingStart)]
            : null;
    }

    /// <summary>The key of the cipher, and then that of the tag.</summary>
    private byte[] Derive()
    {
        Span<byte> own = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(own, High);
        BinaryPrimitives.WriteInt64LittleEndian(own[sizeof(long)..], Low);
        return SHA512.HashData(own);
    }

    private static byte[] TagOf(byte[] keys, byte[] padded) =>
        HMACSHA256.HashData(keys.AsSpan(KeyBytes), padded)[..TagBytes];

    private static Aes Cipher(byte[] keys)
    {
        var aes = Aes.Create();
        aes.SetKey(keys.AsSpan(0, KeyBytes));
        return aes;
    }

    /// <summary>Gives the thread its former key back.</summary>
    internal readonly struct Scope((TokenKey, bool) outer) : IDisposable
    {
        public void Dispose() => _current = outer;
    }
}
