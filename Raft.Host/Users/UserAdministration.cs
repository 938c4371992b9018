using System.Net;
using System.Security.Cryptography;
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

    private const int MaxBytesOfOne = 8 << 10, MaxBytes = 8 << 20;
    private const int TokenBytes = 32;
    private const int SaltBytes = 16;

    private static readonly byte[] NoSalt = Password.NewSalt();

    private readonly SlowHashes _hashes = new();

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
    public async Task<Func<NewPassword>?> HashPassword(string password, IPAddress? from)
    {
        var salt = Password.NewSalt();
        return await _hashes.Token(password, salt, Password.DefaultRounds, from) is { } token
            ? () => new NewPassword(HashToken(token, null), salt, Password.DefaultRounds)
            : null;
    }

    /// <summary>
    /// The token that a password gives, right or wrong. It takes the same time for a user that does not exist.
    /// </summary>
    /// <returns>Null if too many passwords are being hashed.</returns>
    public Task<string?> TokenOf(string name, string password, IPAddress? from)
    {
        var known = view.List[name]?.Password;
        return _hashes.Token(password, known?.Salt ?? NoSalt, known?.Rounds ?? Password.DefaultRounds, from);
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
        return bytes == 0 || (bytes <= MaxBytesOfOne && bytes
            + view.List.Roles.SelectMany(role => role.Permissions).Sum(BytesOf)
            + view.List.Users.SelectMany(user => user.Grants).Sum(grant => (long)grant.Prefix.Length) <= MaxBytes);
    }

    private static long BytesOf(KeyPermission permission) => permission.Key.Length + (permission.End?.Length ?? 0);
}
