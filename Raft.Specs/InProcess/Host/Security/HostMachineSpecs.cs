using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The users as a replicated state machine beside the keys.</summary>
public class HostMachineSpecs
{
    private const string Token = "ana-0123456789abcdef";

    private static readonly byte[] Salt = [1, 2, 3];
    private static readonly Grant Orders = new(Right.Read, "/orders/");

    [Fact]
    public void A_user_has_the_rights_that_were_granted_and_not_revoked()
    {
        var users = new LocalUsers();
        users.Add("ana", Token, "read /orders/", "write /orders/ana/");

        Assert.True(users.View.Find(Token)!.May(Right.Write, "/orders/ana/1"));
        Assert.Equal(UserOutcome.Done, users.Do(new UserCommand.Deny("ana", new Grant(Right.Write, "/orders/ana/"))));
        Assert.False(users.View.Find(Token)!.May(Right.Write, "/orders/ana/1"));
        Assert.True(users.View.Find(Token)!.May(Right.Read, "/orders/ana/1"));
        Assert.Equal(UserOutcome.Done, users.Do(new UserCommand.Remove("ana")));
        Assert.Null(users.View.Find(Token));
    }

    [Fact]
    public void An_invalid_command_changes_nothing_and_returns_the_reason()
    {
        var users = new LocalUsers();
        users.Add("ana", Token);
        users.Add("bob", "bob-0123456789abcdef");

        Assert.Equal(UserOutcome.Exists, users.Do(new UserCommand.Add("ana", Hashed(users, "other-0123456789"))));
        Assert.Equal(UserOutcome.NoSuchUser, users.Do(new UserCommand.Allow("eve", Orders)));
        Assert.Equal(UserOutcome.NoSuchRight, users.Do(new UserCommand.Deny("ana", Orders)));
        Assert.Equal(UserOutcome.TokenInUse, users.Do(new UserCommand.SetToken("bob", Hashed(users, Token))));
        Assert.Equal(
            UserOutcome.OtherSalt, users.Do(new UserCommand.SetToken("ana", new NewToken(Salt, "00"))));
        Assert.Equal("ana", users.View.Find(Token)!.Who);
    }

    [Fact]
    public void A_token_expires_by_the_cluster_clock_without_any_command()
    {
        var users = new LocalUsers { NowMs = 5_000 };
        users.Do(new UserCommand.Add("ana", users.Administration.HashToken(Token, TimeSpan.FromSeconds(10))));

        users.NowMs = 14_999;
        Assert.NotNull(users.View.Find(Token));
        users.NowMs = 15_000;
        Assert.Null(users.View.Find(Token));
        Assert.Equal(15_000, users.View.List.FirstEndMs);
        Assert.Equal(UserOutcome.Done, users.Do(new UserCommand.EndTokens()));
        Assert.Null(users.View.List["ana"]!.TokenHash);
        Assert.Null(users.View.List.FirstEndMs);
    }

    /// <summary>A new leader continues the cluster's clock from the last entry.</summary>
    [Fact]
    public void While_a_token_can_expire_the_log_gets_an_entry_every_minute()
    {
        var users = new LocalUsers();
        users.Add("bob", "bob-0123456789abcdef");
        users.NowMs = 60_000;
        Assert.False(users.View.IsEntryDue);

        users.Do(new UserCommand.Add(
            "ana", users.Administration.HashToken("ana-0123456789abcdef", TimeSpan.FromHours(1))));
        users.NowMs = 119_999;
        Assert.False(users.View.IsEntryDue);
        users.NowMs = 120_000;
        Assert.True(users.View.IsEntryDue);

        users.Do(new UserCommand.EndTokens());
        Assert.False(users.View.IsEntryDue);
    }

    [Fact]
    public void An_image_has_the_keys_and_the_users_and_the_same_state_gives_the_same_bytes()
    {
        var (machine, _) = Machine();
        machine.Apply(new(1, 1, 70), UserJson.Encode(new UserCommand.Add("ana", new NewToken(Salt, "A1", 30))));
        machine.Apply(new(2, 1, 70), UserJson.Encode(new UserCommand.Allow("ana", Orders)));
        machine.Apply(new(3, 1, 90), Put("a", "1"));
        var image = Bytes(machine.Capture());

        var (restored, view) = Machine();
        restored.Restore(new MemoryStream(image), 3);

        Assert.Equal(image, Bytes(restored.Capture()));
        Assert.Equal([Orders], view.List["ana"]!.Grants);
        Assert.Equal(100, view.List.FirstEndMs);
        Assert.Equal(90, view.NowMs);
        Assert.IsType<KeyValueAnswer.Found>(KeyValueCodec.DecodeAnswer(
            restored.Query(KeyValueCodec.Encode(new KeyValueQuery.Get("a")))));
    }

    [Fact]
    public void An_old_image_without_users_can_be_read_and_a_state_without_users_has_the_old_format()
    {
        var before = new KeyValueMachine();
        before.Apply(new(1, 1), Put("a", "1"));
        var image = Bytes(before.Capture());

        var (machine, view) = Machine();
        machine.Apply(new(1, 1), UserJson.Encode(new UserCommand.Add("ana", new NewToken(Salt, "A1"))));
        machine.Restore(new MemoryStream(image), 1);

        Assert.Equal(0, view.List.Count);
        Assert.Equal(image, Bytes(machine.Capture()));
    }

    [Theory]
    [InlineData("U")]
    [InlineData("U{\"do\":\"fly\"}")]
    [InlineData("U{\"name\":\"ana\"}")]
    [InlineData("Unull")]
    public void A_command_of_a_later_version_is_answered_and_changes_nothing(string command)
    {
        var (machine, view) = Machine();

        var answer = machine.Apply(new(1, 1), Encoding.UTF8.GetBytes(command));

        Assert.Equal([(byte)UserOutcome.Unreadable], answer.ToArray());
        Assert.Equal(0, view.List.Count);
    }

    [Fact]
    public void A_damaged_image_is_refused()
    {
        var (machine, _) = Machine();
        machine.Apply(new(1, 1), UserJson.Encode(new UserCommand.Add("ana", new NewToken(Salt, "A1"))));
        var image = Bytes(machine.Capture());

        for (var length = 0; length < image.Length; length++)
            Assert.Throws<InvalidDataException>(() => machine.Restore(new MemoryStream(image[..length]), 1));
    }

    [Fact]
    public void The_log_holds_the_hash_of_a_token_only()
    {
        var users = new LocalUsers();
        var command = new UserCommand.Add("ana", users.Administration.HashToken(Token, null));

        Assert.DoesNotContain(
            Token, Encoding.UTF8.GetString(UserJson.Encode(command).Span), StringComparison.Ordinal);
        Assert.NotEqual(
            users.Administration.HashToken(Token, null).Hash,
            new LocalUsers().Administration.HashToken(Token, null).Hash);
        Assert.Equal("add user ana", HostMachine.TextOf(UserJson.Encode(command)));
    }

    [Fact]
    public void A_lock_is_beside_the_keys_and_in_the_image()
    {
        var (machine, _) = Machine();
        var acquire = new ContainerFrame(ContainerOp.Acquire, "shop", [10_000], ["ana"u8.ToArray()]).ToBytes();
        machine.Apply(new(1, 1), Put("k", "v"));
        var withoutLocks = Bytes(machine.Capture());

        var answer = ContainerFrame.Read(machine.Apply(new(2, 1, 70), acquire), out _);
        var (restored, _) = Machine();
        restored.Restore(new MemoryStream(Bytes(machine.Capture())), 2);

        Assert.True(answer!.WasDone);
        Assert.Equal(KeyValueCodec.Version, withoutLocks[0]);
        Assert.False(machine.MayGrow(acquire));
        Assert.Equal(Bytes(machine.Capture()), Bytes(restored.Capture()));
        Assert.Equal("a change of locks", HostMachine.TextOf(acquire));
        var holder = ContainerFrame.Read(
            restored.Query(new ContainerFrame(ContainerOp.Holder, "shop", [], []).ToBytes()), out _);
        Assert.Equal("ana", holder!.Text);
    }

    private static NewToken Hashed(LocalUsers users, string token) => users.Administration.HashToken(token, null);

    private static (HostMachine Machine, UserView View) Machine()
    {
        var view = new UserView(new LocalUsers());
        return (new HostMachine(new KeyValueMachine(), view), view);
    }

    private static ReadOnlyMemory<byte> Put(string key, string value) =>
        KeyValueCodec.Encode(new KeyValueCommand.Put(key, Encoding.UTF8.GetBytes(value)));

    private static byte[] Bytes(IMachineImage image)
    {
        using var bytes = new MemoryStream();
        image.WriteTo(bytes);
        return bytes.ToArray();
    }
}
