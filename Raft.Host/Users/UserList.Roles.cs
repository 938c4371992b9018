namespace Raft.Host.Users;

/// <summary>The changes that only the API of etcd makes: passwords, roles, and whether clients need tokens.</summary>
internal sealed partial class UserList
{
    private (UserList Next, UserOutcome Outcome) AfterLater(UserCommand command) => command switch
    {
        UserCommand.AddAccount add => Add(new User(add.Name, []), add.Password, add.KeepsOpen),
        UserCommand.AddCertified add => Add(new User(add.Name, [], IsCertified: true), null, add.KeepsOpen),
        UserCommand.SetPassword set => Change(
            set.Name, user => WithPassword(_state, user with { IsCertified = false }, set.Password)),
        UserCommand.AddRole add => FindRole(add.Name) is not null ? (this, UserOutcome.RoleExists)
            : _state.Roles.Count >= UserRole.Max ? (this, UserOutcome.TooMany)
            : With(new UserRole(add.Name, [])),
        UserCommand.RemoveRole remove => ChangeRole(remove.Name, _ => Done(_state with
        {
            Users = _state.Users.SetItems(Users.Where(user => user.Roles?.Contains(remove.Name) == true)
                .Select(user => KeyValuePair.Create(user.Name, Without(user, remove.Name)))),
            Roles = _state.Roles.Remove(remove.Name),
        })),
        UserCommand.Permit permit => ChangeRole(permit.Role, role =>
            role.With(permit.Permission) is { Permissions.Count: <= UserRole.MaxPermissions } next
                ? With(next)
                : (this, UserOutcome.TooMany)),
        UserCommand.Forbid forbid => ChangeRole(forbid.Role, role =>
            role.Without(forbid.Key, forbid.End) is var next && next.Permissions.Count < role.Permissions.Count
                ? With(next)
                : (this, UserOutcome.NoSuchRight)),
        UserCommand.GiveRole give => Change(give.Name, user => ChangeRole(give.Role, _ => Give(user, give.Role))),
        UserCommand.TakeRole take => Change(take.Name, user => user.Roles?.Contains(take.Role) == true
            ? With(Without(user, take.Role))
            : (this, UserOutcome.RoleNotGiven)),
        UserCommand.NeedTokens need => Done(_state with { NeedsTokens = need.IsOn }),
        _ => (this, UserOutcome.Unreadable),
    };

    private static User Without(User user, string role) =>
        user with { Roles = user.Roles!.Count == 1 ? null : [.. user.Roles.Where(one => one != role)] };

    private (UserList Next, UserOutcome Outcome) Add(User user, NewPassword? password, bool keepsOpen)
    {
        if (this[user.Name] is not null)
            return (this, UserOutcome.Exists);
        if (Count >= MaxUsers)
            return (this, UserOutcome.TooMany);
        var state = !keepsOpen ? Closed : NeedsTokens ? _state : _state with { NeedsTokens = false };
        return WithPassword(state, user, password);
    }

    private (UserList Next, UserOutcome Outcome) WithPassword(State state, User user, NewPassword? password)
    {
        if (Problem(user, password?.Token) is { } problem)
            return (this, problem);
        var stored = password is null ? null : new Password(password.Salt, password.Rounds, password.Token.Hash);
        return Done(state with
        {
            Salt = password?.Token.Salt ?? Salt,
            Users = state.Users.SetItem(user.Name, user with { Password = stored }),
        });
    }

    private (UserList Next, UserOutcome Outcome) Give(User user, string role)
    {
        string[] roles = [.. (user.Roles ?? []).Append(role).Distinct().Order(StringComparer.Ordinal)];
        return roles.Length > UserRole.MaxOfUser ? (this, UserOutcome.TooMany) : With(user with { Roles = roles });
    }

    private (UserList Next, UserOutcome Outcome) ChangeRole(
        string name, Func<UserRole, (UserList Next, UserOutcome Outcome)> change) =>
        FindRole(name) is { } role ? change(role) : (this, UserOutcome.NoSuchRole);

    private (UserList Next, UserOutcome Outcome) With(UserRole role) =>
        Done(_state with { Roles = _state.Roles.SetItem(role.Name, role) });
}
