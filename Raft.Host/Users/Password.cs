using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Raft.Host.Users;

/// <summary>
/// A password as the cluster stores it. The slow hash of the password is a secret of 256 bits: it is the token of a
/// client that has authenticated. So every node can check the token, and it is valid until the password changes. The
/// cluster stores only a hash of the token, from which nobody can compute it.
/// </summary>
/// <param name="Salt">
/// The salt of the slow hash. For bcrypt it has the start of its hash, with the cost and the salt, and then a key.
/// </param>
/// <param name="Rounds">The rounds of the slow hash, or 0 for bcrypt: a password from a snapshot of etcd.</param>
/// <param name="TokenHash">The salted hash of the token, as of any other token.</param>
internal sealed partial record Password(byte[] Salt, int Rounds, string TokenHash)
{
    /// <summary>The longest password, in characters.</summary>
    public const int MaxLength = 1024;

    /// <summary>The rounds for a new password: about a tenth of a second on a core.</summary>
    public const int DefaultRounds = 210_000;

    /// <summary>The highest cost of bcrypt: some seconds on a core. etcd's default is 10.</summary>
    public const int MaxBcryptCost = 16;

    private const int SaltBytes = 16, TokenBytes = 32;
    private const int Bcrypt = 0, MinBcryptCost = 4, UsualBcryptCost = 10, BcryptStart = 29;

    /// <summary>A random salt.</summary>
    public static byte[] NewSalt() => RandomNumberGenerator.GetBytes(SaltBytes);

    /// <summary>The token for a password: PBKDF2 with SHA-512, or bcrypt.</summary>
    public static string Token(string password, byte[] salt, int rounds) => rounds == Bcrypt
        ? TokenOfBcrypt(BCrypt.Net.BCrypt.HashPassword(password, Encoding.ASCII.GetString(salt, 0, BcryptStart)), salt)
        : Convert.ToHexStringLower(
            Rfc2898DeriveBytes.Pbkdf2(password, salt, rounds, HashAlgorithmName.SHA512, TokenBytes));

    /// <summary>Whether a text is a hash of bcrypt that a node checks.</summary>
    public static bool IsBcrypt(string hash) => BcryptHash().IsMatch(hash)
        && int.Parse(hash.AsSpan(4, 2), CultureInfo.InvariantCulture) is >= MinBcryptCost and <= MaxBcryptCost;

    /// <summary>Whether a hash of bcrypt is that of the empty password. It skips those that take long.</summary>
    public static bool IsOfEmpty(string hash) =>
        int.Parse(hash.AsSpan(4, 2), CultureInfo.InvariantCulture) <= UsualBcryptCost
        && BCrypt.Net.BCrypt.HashPassword("", hash[..BcryptStart]) == hash;

    /// <summary>The password of which etcd has stored a hash.</summary>
    /// <param name="hash">The hash: see <see cref="IsBcrypt"/>.</param>
    /// <param name="key">A key of this user. Without it the hash does not give the token.</param>
    /// <param name="tokenSalt">The salt of all tokens.</param>
    public static Password OfBcrypt(string hash, byte[] key, byte[] tokenSalt)
    {
        byte[] salt = [.. Encoding.ASCII.GetBytes(hash[..BcryptStart]), .. key];
        return new Password(salt, Bcrypt, UserList.Hash(tokenSalt, TokenOfBcrypt(hash, salt)));
    }

    /// <summary>The token that a password gives, right or wrong.</summary>
    public string TokenOf(string password) => Token(password, Salt, Rounds);

    private static string TokenOfBcrypt(string hash, byte[] salt) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(salt, Encoding.ASCII.GetBytes(hash[BcryptStart..])));

    [GeneratedRegex(@"^\$2[aby]\$[0-9]{2}\$[./A-Za-z0-9]{53}\z")]
    private static partial Regex BcryptHash();
}
