using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>Changes the users through the log, and waits until this node has applied the change.</summary>
/// <param name="view">The users as this node has applied them.</param>
/// <param name="execute">Replicates a command.</param>
internal sealed class UserAdministration(
    UserView view, Func<ReadOnlyMemory<byte>, TimeSpan, CancellationToken, Task<CommandAnswer>> execute)
{
    private const string TooLarge =
        "The keys of a permission may have 8 KiB, and those of all rights and permissions 8 MiB together.";

    private const int TokenBytes = 32;
    private const int SaltBytes = 16;

    private static readonly byte[] NoSalt = Password.NewSalt();

    private readonly SlowHashes _hashes = new();
    private readonly byte[] _loginKey = RandomNumberGenerator.GetBytes(TokenBytes);

    // Go's client logs in again for each stream. An entry ends with the password that it belongs to.
    private readonly ConditionalWeakTable<Password, Login> _logins = [];
    private long _hashed;

    /// <summary>How many logins have needed the slow hash.</summary>
    public long HashedLogins => Interlocked.Read(ref _hashed);

    /// <summary>The users as this node has applied them.</summary>
    public UserView View => view;

    /// <summary>A random token.</summary>
    public static string MakeToken() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes));

    /// <summary>The hash of a token for the log.</summary>
    /// <param name="token">The token.</param>
    /// <param name="lifetime">How long it is valid; null if it does not expire.</param>
    public NewToken HashToken(string token, TimeSpan? lifetime)
    {
        var salt = view.List.Salt ?? RandomNumberGenerator.GetBytes(SaltBytes);
        return new NewToken(salt, UserList.Hash(salt, token), (long?)lifetime?.TotalMilliseconds);
    }

    /// <summary>A password for the log. The password itself is in no command and in no file.</summary>
    /// <returns>Null if too many passwords are being hashed.</returns>
    public async Task<Func<NewPassword>?> HashPassword(string password, IPAddress? from, CancellationToken cancel)
    {
        var salt = Password.NewSalt();
        var token = await _hashes.Token(
            () => null, () => Password.Token(password, salt, Password.DefaultRounds), from, cancel);
        return token is null ? null : () => new NewPassword(HashToken(token, null), salt, Password.DefaultRounds);
    }

    /// <summary>A password for the log, of which the client has sent a hash of bcrypt.</summary>
    public Func<NewPassword> PasswordOfBcrypt(string hash) => () =>
    {
        var salt = view.List.Salt ?? RandomNumberGenerator.GetBytes(SaltBytes);
        var password = Password.OfBcrypt(hash, Password.NewSalt(), salt);
        return new NewPassword(new NewToken(salt, password.TokenHash), password.Salt, password.Rounds);
    };

    /// <summary>
    /// The token that a password gives, right or wrong. It takes the same time for a user that does not exist.
    /// </summary>
    /// <returns>Null if too many passwords are being hashed.</returns>
    public Task<string?> TokenOf(string name, string password, IPAddress? from, CancellationToken cancel)
    {
        var list = view.List;
        var (known, check) = (list[name]?.Password, HMACSHA256.HashData(_loginKey, Encoding.UTF8.GetBytes(password)));
        return _hashes.Token(Remembered, Compute, from, cancel);

        string? Remembered() => known is not null && _logins.TryGetValue(known, out var last)
            && CryptographicOperations.FixedTimeEquals(last.Check, check) ? last.Token : null;

        string Compute()
        {
            // Another address may have logged in with it since.
            if (Remembered() is { } same)
                return same;
            Interlocked.Increment(ref _hashed);
            var token = known?.TokenOf(password) ?? Password.Token(password, NoSalt, Password.DefaultRounds);
            if (known is not null && UserList.Hash(list.Salt!, token) == known.TokenHash)
                _logins.AddOrUpdate(known, new Login(check, token));
            return token;
        }
    }

    /// <summary>Executes a command.</summary>
    /// <returns>The outcome, or the answer of a cluster that did not commit it.</returns>
    public async Task<(UserOutcome? Outcome, CommandAnswer Answer)> Execute(
        UserCommand command, TimeSpan timeout, CancellationToken cancel)
    {
        if (!HasRoomFor(command))
            return (null, new CommandAnswer.Refused(TooLarge));
        var answer = await execute(UserJson.Encode(command), timeout, cancel);
        if (answer is not CommandAnswer.Committed done)
            return (null, answer);
        var outcome = done.Result.Length == 1 ? (UserOutcome)done.Result.Span[0] : UserOutcome.Unreadable;
        return (outcome, answer);
    }

    // Every snapshot has all users and roles. This node refuses before the log, so all versions apply the same entries.
    private bool HasRoomFor(UserCommand command)
    {
        var bytes = command switch
        {
            UserCommand.Permit permit => BytesOf(permit.Permission),
            UserCommand.Allow allow => allow.Grant.Prefix.Length,
            _ => 0,
        };
        return bytes == 0 || (bytes <= UserRole.MaxBytesOfOne && bytes
            + view.List.Roles.SelectMany(role => role.Permissions).Sum(BytesOf)
            + view.List.Users.SelectMany(user => user.Grants).Sum(grant => (long)grant.Prefix.Length)
            <= UserRole.MaxBytes);
    }

    private static long BytesOf(KeyPermission permission) => permission.Key.Length + (permission.End?.Length ?? 0);

    /// <summary>A password that was right: its quick hash under a key of this process, and its token.</summary>
    private sealed record Login(byte[] Check, string Token);
}
