using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Actors.Security;

/// <summary>
/// The secret of the nodes of a cluster and of its clients over Akka.Remote. Each message carries an HMAC that is
/// computed with the secret. The secret never appears in a log.
/// </summary>
public sealed class ClusterSecret
{
    /// <summary>The shortest length of a secret, in bytes. An attacker could guess a shorter one.</summary>
    public const int MinBytes = 16;

    /// <summary>The length of a tag, in bytes: the first half of an HMAC-SHA-256, which RFC 2104 allows.</summary>
    internal const int TagBytes = 16;

    private static readonly byte[] Purpose = "raft message tag 1"u8.ToArray();

    private readonly Keys _own;
    private readonly Keys? _other;

    private ClusterSecret(ReadOnlySpan<byte> own, byte[]? other, bool isRequired)
    {
        _own = new Keys(own);
        _other = other is null ? null : new Keys(other);
        IsRequired = isRequired;
    }

    /// <summary>Whether messages without an HMAC are dropped.</summary>
    public bool IsRequired { get; }

    /// <summary>Creates a secret.</summary>
    /// <param name="secret">The secret, at least <see cref="MinBytes"/> bytes.</param>
    /// <exception cref="ArgumentException">The secret is too short.</exception>
    public static ClusterSecret Of(ReadOnlySpan<byte> secret) => secret.Length >= MinBytes
        ? new ClusterSecret(secret, null, isRequired: true)
        : throw new ArgumentException($"a secret has {MinBytes} bytes or more", nameof(secret));

    /// <summary>Whether another object has the same secrets.</summary>
    public bool IsSame(ClusterSecret other) => _own.AreSame(other._own) && IsRequired == other.IsRequired
        && (_other is null ? other._other is null : other._other is not null && _other.AreSame(other._other));

    /// <inheritdoc/>
    public override string ToString() => "(hidden)";

    /// <summary>Reads <c>raft.secret</c>. Returns null if there is no secret.</summary>
    /// <param name="raft">The section <c>raft</c>.</param>
    /// <exception cref="RaftConfigException">A file is missing, or a secret is too short.</exception>
    internal static ClusterSecret? Create(Config raft)
    {
        var own = Read(raft, "secret.file", "secret.text");
        var other = Read(raft, "secret.also-accept-file", null);
        if (own is not null)
            return new ClusterSecret(own, other, new SettingsReader(raft, "raft").Switch("secret.required"));
        return other is null
            ? null
            : throw new RaftConfigException("raft.secret.also-accept-file", raft.GetString("secret.also-accept-file"),
                "raft.secret has no file and no text");
    }

    /// <summary>Computes the tag of a message.</summary>
    internal void Tag(string manifest, ReadOnlySpan<byte> body, Span<byte> tag) => _own.Tag(manifest, body, tag);

    /// <summary>Whether a message has the right tag. The check of a wrong tag takes the same time.</summary>
    internal bool IsValidTag(string manifest, ReadOnlySpan<byte> body, ReadOnlySpan<byte> tag) =>
        _own.IsValidTag(manifest, body, tag) || (_other is not null && _other.IsValidTag(manifest, body, tag));

    private static byte[]? Read(Config raft, string fileKey, string? textKey)
    {
        var file = raft.GetString(fileKey) ?? "";
        var text = textKey is null ? "" : raft.GetString(textKey) ?? "";
        if (file.Length > 0 && text.Length > 0)
            throw new RaftConfigException(
                $"raft.{textKey}", "(hidden)", $"raft.{fileKey} is set too: remove one of them");
        if (file.Length == 0 && text.Length == 0)
            return textKey is null ? null : RefuseEmpty(raft, fileKey, textKey);
        var (key, shown) = file.Length > 0 ? (fileKey, file) : (textKey!, "(hidden)");
        var secret = file.Length > 0 ? FromFile(key, file) : Encoding.UTF8.GetBytes(text);
        return secret.Length >= MinBytes
            ? secret
            : throw new RaftConfigException($"raft.{key}", shown, $"a secret has {MinBytes} bytes or more");
    }

    /// <summary>An empty value usually comes from a variable that is not set.</summary>
    private static byte[]? RefuseEmpty(Config raft, params string[] keys) =>
        keys.FirstOrDefault(key => raft.GetString(key) is "") is { } empty
            ? throw new RaftConfigException(
                $"raft.{empty}", "\"\"", "is empty: give it a value, or delete the setting to run without a secret")
            : null;

    private static byte[] FromFile(string key, string file)
    {
        try
        {
            return File.ReadAllBytes(file).AsSpan().TrimEnd("\r\n"u8).ToArray();
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            var problem = broken is FileNotFoundException or DirectoryNotFoundException
                ? "there is no such file"
                : "cannot be read";
            throw new RaftConfigException($"raft.{key}", file, problem);
        }
    }

    /// <summary>
    /// The keys of a secret, one for each type of message. So a tag is not valid for a message of another type.
    /// </summary>
    private sealed class Keys(ReadOnlySpan<byte> secret)
    {
        private readonly byte[] _root = HKDF.DeriveKey(
            HashAlgorithmName.SHA256, secret.ToArray(), HMACSHA256.HashSizeInBytes, salt: null, Purpose);

        private readonly ConcurrentDictionary<string, byte[]> _byManifest = new(StringComparer.Ordinal);

        public bool AreSame(Keys other) => CryptographicOperations.FixedTimeEquals(_root, other._root);

        public void Tag(string manifest, ReadOnlySpan<byte> body, Span<byte> tag)
        {
            Span<byte> whole = stackalloc byte[HMACSHA256.HashSizeInBytes];
            HMACSHA256.HashData(KeyOf(manifest), body, whole);
            whole[..TagBytes].CopyTo(tag);
        }

        public bool IsValidTag(string manifest, ReadOnlySpan<byte> body, ReadOnlySpan<byte> tag)
        {
            Span<byte> right = stackalloc byte[TagBytes];
            Tag(manifest, body, right);
            return CryptographicOperations.FixedTimeEquals(tag, right);
        }

        public byte[] KeyOf(string manifest) => _byManifest.GetOrAdd(
            manifest, static (name, root) => HMACSHA256.HashData(root, Encoding.UTF8.GetBytes(name)), _root);
    }
}
