using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Host.Security;

/// <summary>The bearer tokens and their rights. It stores only hashes, and never prints a token.</summary>
internal sealed class AccessTokens
{
    /// <summary>The shortest token; a shorter one could be guessed.</summary>
    public const int MinLength = 16;

    private const int MaxLength = 1024;
    private const string HashPrefix = "sha256:";
    private const string Section = "raft.host.http.tokens";

    // The first words of a token's line. Enum.TryParse would also accept "read,write", and return Admin.
    private static readonly Right[] Rights = [Right.Read, Right.Write, Right.Admin];

    private readonly List<KnownToken> _tokens = [];

    /// <summary>No tokens: every client may do everything.</summary>
    public static AccessTokens None { get; } = new();

    /// <summary>Whether there are tokens.</summary>
    public bool Any => _tokens.Count > 0 || File is not null;

    /// <summary>The file with more tokens, or null.</summary>
    internal TokenFile? File { get; private init; }

    /// <summary>Reads <c>raft.host.http.tokens</c>.</summary>
    /// <exception cref="RaftConfigException">A token or the file cannot be used.</exception>
    public static AccessTokens Create(Config config)
    {
        var file = config.GetString(TokenFile.Key, "");
        var tokens = new AccessTokens { File = file.Length > 0 ? new TokenFile(file, TimeProvider.System) : null };
        foreach (var right in Rights)
        {
            var key = $"{Section}.{NameOf(right)}";
            foreach (var token in config.GetStringList(key))
                tokens._tokens.Add(Read(right, token, problem => new RaftConfigException(key, "…", problem)));
        }
        return tokens;
    }

    /// <summary>Adds a token.</summary>
    /// <exception cref="ArgumentException">It is too short, or has characters that a header cannot have.</exception>
    public AccessTokens With(Right right, string token)
    {
        var more = new AccessTokens { File = File };
        more._tokens.AddRange(_tokens);
        more._tokens.Add(Read(right, token, problem => new ArgumentException(problem, nameof(token))));
        return more;
    }

    /// <summary>
    /// The rights of a token; null if it is not one of these. The time is the same for a valid and an invalid token.
    /// </summary>
    public Access? Of(string token)
    {
        if (token.Length > MaxLength)
            return null;
        return Find(token) ?? (Unquoted(token) is var bare && bare != token ? Find(bare) : null);
    }

    /// <summary>
    /// A token without the quotes around it, which shells, .env files and spreadsheets leave there.
    /// </summary>
    internal static string Unquoted(string token) =>
        token is ['"' or '\'', .., var last] && token.Length > 2 && last == token[0] ? token[1..^1] : token;

    private Access? Find(string token)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(token), hash);
        var access = Highest(_tokens, hash, null);
        return File is null ? access : Highest(File.Tokens(), hash, access);
    }

    private static Access? Highest(IReadOnlyList<KnownToken> tokens, ReadOnlySpan<byte> hash, Access? highest)
    {
        foreach (var known in tokens)
        {
            if (CryptographicOperations.FixedTimeEquals(hash, known.Hash) && !(highest?.Everywhere >= known.Right))
                highest = known.Access;
        }
        return highest;
    }

    /// <summary>Reads a line with a right and a token.</summary>
    internal static KnownToken Read(string line, Func<string, Exception> wrong)
    {
        var words = line.Split(
            (char[]?)null, 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var right = Array.Find(Rights, known => words[0].Equals(NameOf(known), StringComparison.OrdinalIgnoreCase));
        return right != Right.None && words.Length == 2
            ? Read(right, words[1], wrong)
            : throw wrong("must be 'read', 'write' or 'admin' and a token");
    }

    /// <summary>The name of a right in files, requests and answers.</summary>
    public static string NameOf(Right right) => right.ToString().ToLowerInvariant();

    /// <summary>What is wrong with a token, or null.</summary>
    public static string? Problem(string token) =>
        token.Length is >= MinLength and <= MaxLength && token.All(c => c is > ' ' and <= '~')
            ? null
            : $"a token has {MinLength} to {MaxLength} ASCII characters, without spaces";

    private static KnownToken Read(Right right, string token, Func<string, Exception> wrong)
    {
        token = Unquoted(token);
        if (token.StartsWith(HashPrefix, StringComparison.Ordinal))
        {
            var digits = token[HashPrefix.Length..];
            return digits.Length == 2 * SHA256.HashSizeInBytes && digits.All(char.IsAsciiHexDigit)
                ? new KnownToken(Convert.FromHexString(digits), right, IsHashed: true)
                : throw wrong("sha256: must be followed by 64 hexadecimal digits");
        }
        return Problem(token) is { } problem
            ? throw wrong(problem)
            : new KnownToken(SHA256.HashData(Encoding.UTF8.GetBytes(token)), right, IsHashed: false);
    }
}

/// <summary>A token as a node stores it.</summary>
/// <param name="Hash">Its SHA-256.</param>
/// <param name="Right">What it allows.</param>
/// <param name="IsHashed">Whether the configuration has only the hash.</param>
internal sealed record KnownToken(byte[] Hash, Right Right, bool IsHashed)
{
    private const int ShownDigits = 8;

    /// <summary>The rights of its owner. The first digits of the hash tell tokens apart in an audit log.</summary>
    public Access Access { get; } = new(
        $"{AccessTokens.NameOf(Right)} token {Convert.ToHexStringLower(Hash)[..ShownDigits]}",
        [new Grant(Right, "")]);
}
