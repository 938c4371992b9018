using System.Net;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Store;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>Many clients log in at the same time, as after the restart of a node.</summary>
public sealed class LoginSpecs
{
    private static readonly IPAddress One = IPAddress.Parse("10.0.0.1"), Another = IPAddress.Parse("10.0.0.2");

    [Fact]
    public async Task All_logins_with_the_right_password_succeed_and_need_one_slow_hash()
    {
        await using var node = await Start();
        await node.Auth.UserAddAsync(new AuthUserAddRequest { Name = "ana", Password = "secret" });
        node.Node.Users.Do(new UserCommand.NeedTokens(true));

        var tokens = await Task.WhenAll(Enumerable.Range(0, 200).Select(async _ => (await Login("secret")).Token));

        Assert.Single(tokens.Distinct());
        Assert.Equal(1, node.Node.Users.Administration.HashedLogins);
        for (var i = 0; i < 2; i++)
            Assert.Equal(StatusCode.InvalidArgument, (await Refusal(Login("wrong"))).Code);
        Assert.Equal(3, node.Node.Users.Administration.HashedLogins);
        node.Node.Users.Do(new UserCommand.SetPassword("ana", null));
        Assert.Equal(StatusCode.InvalidArgument, (await Refusal(Login("secret"))).Code);

        AsyncUnaryCall<AuthenticateResponse> Login(string password) =>
            node.Auth.AuthenticateAsync(new AuthenticateRequest { Name = "ana", Password = password });
    }

    [Fact]
    public async Task An_address_learns_nothing_more_until_its_wrong_password_is_hashed_and_others_go_on()
    {
        var hashes = new SlowHashes();
        using var done = new ManualResetEventSlim();
        using var leaves = new CancellationTokenSource();
        var wrong = hashes.Token(() => null, () => done.Wait(Timeout.Infinite) ? "wrong" : "", One, leaves.Token);
        await leaves.CancelAsync();

        var guesses = Enumerable.Range(0, SlowHashes.MostOfOne).Select(_ => Known(One)).ToList();

        Assert.Equal("right", await Known(Another));
        Assert.Null(await guesses[^1]);
        Assert.DoesNotContain(guesses[..^1], guess => guess.IsCompleted);
        done.Set();
        Assert.Equal("wrong", await wrong);
        Assert.All(await Task.WhenAll(guesses[..^1]), token => Assert.Equal("right", token));

        Task<string?> Known(IPAddress from) => hashes.Token(() => "right", () => "", from, CancellationToken.None);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public async Task Before_a_login_the_list_of_members_has_only_what_clients_need_and_only_where_it_is_public(
        bool hasTokens, bool setting, bool isPublic)
    {
        await using var node = await FakeNode.Start(
            tokens: hasTokens ? AccessTokens.None.With(Right.Admin, "admin-0123456789") : null,
            change: settings => settings with { HasPublicMembers = setting });
        node.Users.Do(new UserCommand.NeedTokens(true));
        node.Status = node.Status! with
        {
            Configuration = Actors.Protocol.ClusterConfiguration.Of(
                [new Actors.Protocol.Member(node.Status!.Node, "10.0.0.1:9001")]),
        };
        using var client = new ThreeProtocols(node.Address);

        var (_, members) = await client.Json("MemberList", "{}");

        Assert.Equal(isPublic, members.Contains(node.Address.Authority, StringComparison.Ordinal));
        Assert.DoesNotContain("10.0.0.1", members);
        Assert.Equal(StatusCode.Unauthenticated, (await client.Json("MemberList", "{}", "wrong")).Status.StatusCode);
        Assert.Equal(StatusCode.InvalidArgument, (await client.Json("Status", "{}")).Status.StatusCode);
    }
}
