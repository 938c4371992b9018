using Raft.Actors.Machines;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>Passwords, roles and the need for tokens in the replicated state.</summary>
public sealed class UserListSpecs : IDisposable
{
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"raft-needs-tokens-{Guid.NewGuid():N}");

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void The_first_user_closes_the_cluster_only_if_clients_needed_tokens_before(bool keepsOpen, bool expected)
    {
        var users = new LocalUsers();

        users.Do(new UserCommand.AddAccount("ana", null, keepsOpen));

        Assert.Equal(expected, users.View.NeedsTokens);
        users.Add("bob", "bob-0123456789abcdef");
        Assert.True(users.View.NeedsTokens);
    }

    [Fact]
    public void An_image_has_the_passwords_and_the_roles()
    {
        var (machine, view) = Machine();
        var password = new NewPassword(new NewToken([1], "AB"), [2], 3);
        UserCommand[] commands =
        [
            new UserCommand.AddAccount("ana", password, KeepsOpen: true),
            new UserCommand.AddRole("shop"),
            new UserCommand.Permit("shop", new KeyPermission(true, false, "a"u8.ToArray(), "b"u8.ToArray())),
            new UserCommand.GiveRole("ana", "shop"),
            new UserCommand.NeedTokens(true),
        ];
        foreach (var (command, at) in commands.Select((command, at) => (command, at)))
        {
            var bytes = UserJson.Encode(command);
            Assert.Equal(3, machine.LevelOf(bytes));
            Assert.Equal([(byte)UserOutcome.Done], machine.Apply(new(at + 1, 1), bytes).ToArray());
        }
        using var image = new MemoryStream();
        machine.Capture().WriteTo(image);

        var (restored, other) = Machine();
        restored.Restore(new MemoryStream(image.ToArray()), commands.Length);

        Assert.Equal(view.List["ana"]!.Password!.TokenHash, other.List["ana"]!.Password!.TokenHash);
        Assert.Equal(["shop"], other.List["ana"]!.Roles);
        Assert.True(other.List.FindRole("shop")!.Permissions[0].Read);
        Assert.True(other.NeedsTokens);
    }

    [Fact]
    public void A_node_that_starts_with_old_users_still_needs_tokens()
    {
        var before = new UserView(TimeProvider.System, _file) { IsComplete = true };
        new HostMachine(new KeyValueMachine(), before).Apply(
            new(1, 1), UserJson.Encode(new UserCommand.NeedTokens(true)));

        var after = new UserView(TimeProvider.System, _file);
        Assert.True(after.NeedsTokens);
        after.IsComplete = true;

        Assert.False(after.NeedsTokens);
        Assert.False(new UserView(TimeProvider.System, _file).NeedsTokens);
    }

    [Fact]
    public void A_command_that_may_take_rights_away_hides_the_log_behind_it()
    {
        var (machine, _) = Machine();
        var protects = ((IStateMachine)machine).Abilities.ProtectsLater!;

        Assert.True(protects(UserJson.Encode(new UserCommand.NeedTokens(true))));
        Assert.True(protects(UserJson.Encode(new UserCommand.Remove("ana"))));
        Assert.False(protects(UserJson.Encode(new UserCommand.SetQuota("a/", 1))));
    }

    [Theory]
    [InlineData("a", "c", true)]
    [InlineData("a", "d", false)]
    [InlineData("bb", null, true)]
    [InlineData("c", null, false)]
    [InlineData("x", "", true)]
    [InlineData("a", "", false)]
    public void Ranges_that_touch_are_one(string start, string? end, bool expected)
    {
        KeyPermission Read(string key, string? last) => new(true, false, Utf8(key)!, Utf8(last));
        var access = new Access("ana", [], [Read("b", "c"), Read("a", "b"), Read("w", "")]);

        Assert.Equal(expected, access.May(Right.Read, Read(start, end).Keys));
        Assert.False(access.MaySomewhere(Right.Write));
    }

    private static byte[]? Utf8(string? text) => text is null ? null : System.Text.Encoding.UTF8.GetBytes(text);

    [Fact]
    public void The_view_reports_once_that_clients_begin_to_need_tokens()
    {
        var reports = 0;
        var view = new UserView(TimeProvider.System) { Closed = () => reports++ };
        using var machine = new HostMachine(new KeyValueMachine(), view);

        machine.Apply(new(1, 1), UserJson.Encode(new UserCommand.AddRole("shop")));
        Assert.Equal(0, reports);
        machine.Apply(new(2, 1), UserJson.Encode(new UserCommand.NeedTokens(true)));
        machine.Apply(new(3, 1), UserJson.Encode(new UserCommand.AddRole("other")));

        Assert.Equal(1, reports);
    }

    private static (HostMachine Machine, UserView View) Machine()
    {
        var view = new UserView(TimeProvider.System);
        return (new HostMachine(new KeyValueMachine(), view), view);
    }
}
