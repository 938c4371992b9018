using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>
/// All users and roles at one position of the log. A change creates a new list, so requests read it without a lock.
/// </summary>
internal sealed partial class UserList
{
    /// <summary>The most users of a cluster.</summary>
    public const int MaxUsers = 1000;

    private readonly State _state;
    private readonly Dictionary<string, (User User, Lazy<Access> Access, long? EndMs)> _byToken;
    private readonly Dictionary<string, Lazy<Access>> _byName = new(StringComparer.Ordinal);

    private UserList(State state)
    {
        _state = state;
        _byToken = new(StringComparer.Ordinal);
        foreach (var user in Users)
        {
            // A change of users runs on the node's thread, so the first request of a user builds its rights.
            var access = new Lazy<Access>(() => new Access(
                user.Name, user.Grants,
                [.. (user.Roles ?? []).SelectMany(role => state.Roles[role].Permissions).Where(one => one.HasKeys)])
            {
                IsUser = true,
                Version = Version,
            });
            _byName.Add(user.Name, access);
            if (user.TokenHash is { } token)
                _byToken.Add(token, (user, access, user.TokenEndsMs));
            if (user.Password is { } password)
                _byToken.Add(password.TokenHash, (user, access, null));
        }
        FirstEndMs = Users.Min(user => user.TokenEndsMs);
    }

    /// <summary>No users.</summary>
    public static UserList Empty { get; } = new(new State(
        null, ImmutableSortedDictionary.Create<string, User>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, UserRole>(StringComparer.Ordinal), null));

    /// <summary>The salt of all tokens; null before the first one.</summary>
    public byte[]? Salt => _state.Salt;

    /// <summary>When the first token expires, by the cluster's clock; null if none does.</summary>
    public long? FirstEndMs { get; }

    /// <summary>The users in the order of their names.</summary>
    public IEnumerable<User> Users => _state.Users.Values;

    /// <summary>The roles in the order of their names.</summary>
    public IEnumerable<UserRole> Roles => _state.Roles.Values;

    /// <summary>The addresses that members have published, in the order of their names.</summary>
    public IReadOnlyList<ClientUrl> ClientUrls => _state.ClientUrls ?? [];

    /// <summary>The number of users.</summary>
    public int Count => _state.Users.Count;

    /// <summary>Whether clients need tokens, also when the settings have none.</summary>
    public bool NeedsTokens => _state.NeedsTokens ?? Count > 0;

    /// <summary>A user by its name, or null.</summary>
    public User? this[string name] => _state.Users.GetValueOrDefault(name);

    /// <summary>A role by its name, or null.</summary>
    public UserRole? FindRole(string name) => _state.Roles.GetValueOrDefault(name);

    /// <summary>The users of an image.</summary>
    public static UserList Of(UserImage image) => new(new State(
        image.Salt,
        Empty._state.Users.AddRange(image.Users.Select(user => KeyValuePair.Create(user.Name, user))),
        Empty._state.Roles.AddRange((image.Roles ?? []).Select(role => KeyValuePair.Create(role.Name, role))),
        image.NeedsTokens, image.ClientUrls));

    /// <summary>The image of the users and the quotas; null if there are none.</summary>
    public UserImage? ToImage(long clockMs, IReadOnlyList<Quota> quotas) =>
        Salt is null && Count == 0 && _state.Roles.IsEmpty && _state.NeedsTokens is null && quotas.Count == 0
        && _state.ClientUrls is null
            ? null
            : new UserImage(
                Salt, clockMs, [.. Users], quotas.Count > 0 ? quotas : null,
                _state.Roles.IsEmpty ? null : [.. Roles], _state.NeedsTokens, _state.ClientUrls);

    /// <summary>The hash of a token.</summary>
    public static string Hash(byte[] salt, string token) =>
        Convert.ToHexString(HMACSHA256.HashData(salt, Encoding.UTF8.GetBytes(token)));

    /// <summary>The rights of a token's owner; null if the token is unknown or has expired.</summary>
    /// <param name="token">The token.</param>
    /// <param name="nowMs">The cluster's clock.</param>
    public Access? AccessOf(string token, long nowMs) =>
        Salt is not null && _byToken.TryGetValue(Hash(Salt, token), out var owner) && !(owner.EndMs <= nowMs)
            ? owner.Access.Value
            : null;

    /// <summary>The rights of the user with the name of a certificate; null if it does not log in that way.</summary>
    /// <param name="name">The common name.</param>
    /// <param name="allUsers">Whether all users may log in with a certificate.</param>
    public Access? AccessOfCertificate(string name, bool allUsers) =>
        this[name] is { } user && (allUsers || user.IsCertified) ? _byName[name].Value : null;

    /// <summary>The list after a command, and the outcome.</summary>
    /// <param name="command">The command.</param>
    /// <param name="nowMs">The cluster's clock there.</param>
    public (UserList Next, UserOutcome Outcome) After(UserCommand? command, long nowMs) => command switch
    {
        UserCommand.Add add when this[add.Name] is not null => (this, UserOutcome.Exists),
        UserCommand.Add add => WithToken(Closed, new User(add.Name, []), add.Token, nowMs),
        UserCommand.SetToken set => Change(set.Name, user => WithToken(_state, user, set.Token, nowMs)),
        UserCommand.Allow allow => Change(allow.Name, user => With(user with
        {
            Grants = [.. user.Grants.Append(allow.Grant).Distinct()
                .OrderBy(grant => grant.Prefix, StringComparer.Ordinal).ThenBy(grant => grant.Right)],
        })),
        UserCommand.Deny deny => Change(deny.Name, user => user.Grants.Contains(deny.Grant)
            ? With(user with { Grants = [.. user.Grants.Where(grant => grant != deny.Grant)] })
            : (this, UserOutcome.NoSuchRight)),
        UserCommand.Remove remove => Change(
            remove.Name, user => Done(_state with { Users = _state.Users.Remove(user.Name) })),
        UserCommand.EndTokens => (WithoutEnded(nowMs), UserOutcome.Done),
        UserCommand.Publish publish => Done(_state with
        {
            ClientUrls = [.. ClientUrls.Where(one => one.Node != publish.Url.Node && publish.Members.Contains(one.Node))
                .Append(publish.Url).OrderBy(one => one.Node, StringComparer.Ordinal)],
        }),
        null => (this, UserOutcome.Unreadable),
        _ => AfterLater(command),
    };

    /// <summary>
    /// The state with a first user who was added while clients needed tokens: they need them also without the tokens of
    /// the settings.
    /// </summary>
    private State Closed => _state with { NeedsTokens = _state.NeedsTokens == true ? true : null };

    private static (UserList Next, UserOutcome Outcome) Done(State next) => (new UserList(next), UserOutcome.Done);

    private (UserList Next, UserOutcome Outcome) Change(
        string name, Func<User, (UserList Next, UserOutcome Outcome)> change) =>
        this[name] is { } user ? change(user) : (this, UserOutcome.NoSuchUser);

    private (UserList Next, UserOutcome Outcome) With(User user) =>
        Done(_state with { Users = _state.Users.SetItem(user.Name, user) });

    private (UserList Next, UserOutcome Outcome) WithToken(State state, User user, NewToken? token, long nowMs)
    {
        if (Problem(user, token) is { } problem)
            return (this, problem);
        var next = user with { TokenHash = token?.Hash, TokenEndsMs = nowMs + token?.LifetimeMs, IsCertified = false };
        return Done(state with { Salt = token?.Salt ?? Salt, Users = state.Users.SetItem(user.Name, next) });
    }

    private UserOutcome? Problem(User user, NewToken? token) =>
        token is null ? null
        : Salt is not null && !Salt.AsSpan().SequenceEqual(token.Salt) ? UserOutcome.OtherSalt
        : _byToken.TryGetValue(token.Hash, out var other) && other.User.Name != user.Name ? UserOutcome.TokenInUse
        : null;

    private UserList WithoutEnded(long nowMs)
    {
        var ended = Users.Where(user => user.TokenEndsMs <= nowMs).Select(
            user => KeyValuePair.Create(user.Name, user with { TokenHash = null, TokenEndsMs = null })).ToList();
        return ended.Count == 0 ? this : new UserList(_state with { Users = _state.Users.SetItems(ended) });
    }

    /// <summary>What an image stores.</summary>
    /// <param name="Salt">The salt of all tokens.</param>
    /// <param name="Users">The users, by name.</param>
    /// <param name="Roles">The roles, by name.</param>
    /// <param name="NeedsTokens">
    /// Whether clients need tokens; null if they need them as soon as there are users, as in earlier versions.
    /// </param>
    /// <param name="ClientUrls">The addresses that members have published; null before the first.</param>
    private sealed record State(
        byte[]? Salt, ImmutableSortedDictionary<string, User> Users, ImmutableSortedDictionary<string, UserRole> Roles,
        bool? NeedsTokens, IReadOnlyList<ClientUrl>? ClientUrls = null);
}
