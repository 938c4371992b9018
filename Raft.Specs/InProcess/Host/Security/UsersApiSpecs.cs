using System.Text.Json;
using Raft.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Users over HTTP and in <c>raft user</c>: who may manage them, and what their rights allow.</summary>
public sealed class UsersApiSpecs : IAsyncLifetime
{
    private const string Admin = "admin-0123456789", Ana = "ana-0123456789abcdef";

    private readonly LocalUsers _users = new();
    private SecuredServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await SecuredServer.Start(
            settings => settings with { Tokens = AccessTokens.None.With(Right.Admin, Admin) }, _users.Administration);
        foreach (var key in new[] { "a/1", "a/2", "b/1", "c/1", "c/2" })
            Assert.Equal(200, (await _server.Send("PUT", $"/v1/kv/{key}", Admin)).Status);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task A_user_reads_and_writes_only_keys_with_its_prefixes()
    {
        _users.Add("ana", Ana, "read a/", "write c/");

        Assert.Equal(200, (await _server.Send("GET", "/v1/kv/a/1", Ana)).Status);
        Assert.Equal(200, (await _server.Send("PUT", "/v1/kv/c/9", Ana)).Status);
        Assert.Equal(200, (await _server.Send("GET", "/v1/kv/c/9", Ana)).Status);
        Assert.Equal(200, (await _server.Send("DELETE", "/v1/kv/c/9", Ana)).Status);
        Assert.Equal(
            (403, "ana may not write the key 'a/1'."), Detail(await _server.Send("PUT", "/v1/kv/a/1", Ana)));
        Assert.Equal(
            (403, "ana may not read the key 'b/1'."), Detail(await _server.Send("GET", "/v1/kv/b/1", Ana)));
        Assert.Equal(403, (await _server.Send("PUT", "/V1/KV/c/1", Ana)).Status);
        Assert.Equal(200, (await _server.Send("GET", "/v1/status", Ana)).Status);
        Assert.Equal(200, (await _server.Send("POST", "/v1/sessions", Ana)).Status);
        foreach (var path in new[] { "/v1/log", "/v1/users", "/v1/hash", "/v1/members", "/metrics", "/v1/backup" })
            Assert.Equal(403, (await _server.Send("GET", path, Ana)).Status);
    }

    [Theory]
    [InlineData("", "a/1 a/2 c/1 c/2")]
    [InlineData("?prefix=a/", "a/1 a/2")]
    [InlineData("?prefix=a/2", "a/2")]
    [InlineData("?prefix=b", "")]
    [InlineData("?after=a/2", "c/1 c/2")]
    [InlineData("?after=b/7", "c/1 c/2")]
    [InlineData("?after=c/1", "c/2")]
    [InlineData("?limit=1", "a/1 a/2 c/1 c/2")]
    public async Task A_list_shows_what_the_user_may_read(string query, string keys)
    {
        _users.Add("ana", Ana, "read a/", "write c/");

        Assert.Equal(keys, string.Join(' ', await Pages(query)));
    }

    [Fact]
    public async Task A_user_without_its_right_or_token_is_refused()
    {
        _users.Add("ana", Ana, "read a/");
        Assert.Equal(200, (await _server.Send("GET", "/v1/kv/a/1", Ana)).Status);

        Assert.Equal(200, (await _server.Send("DELETE", "/v1/users/ana/rights?right=read&prefix=a/", Admin)).Status);
        Assert.Equal(403, (await _server.Send("GET", "/v1/kv/a/1", Ana)).Status);
        Assert.Equal(403, (await _server.Send("GET", "/v1/kv", Ana)).Status);
        Assert.Equal(200, (await _server.Send("DELETE", "/v1/users/ana/token", Admin)).Status);
        Assert.Equal(401, (await _server.Send("GET", "/v1/kv/a/1", Ana)).Status);
    }

    [Fact]
    public async Task A_starting_node_answers_503_instead_of_refusing_a_token_that_may_be_valid()
    {
        _users.View.IsComplete = false;
        Assert.Equal(
            (503, "The node has just started and does not have all users yet."),
            Detail(await _server.Send("GET", "/v1/kv/a/1", Ana)));
        Assert.Equal(200, (await _server.Send("GET", "/v1/kv/a/1", Admin)).Status);
    }

    [Fact]
    public async Task A_starting_node_accepts_no_user_that_the_cluster_may_have_removed()
    {
        _users.Add("ana", Ana, "write a/");
        _users.View.IsComplete = false;
        Assert.Equal(503, (await _server.Send("PUT", "/v1/kv/a/1", Ana)).Status);
        Assert.Equal(503, (await _server.Send("GET", "/health/ready")).Status);
        _users.View.IsComplete = true;
        Assert.Equal(200, (await _server.Send("PUT", "/v1/kv/a/1", Ana)).Status);
    }

    [Fact]
    public async Task The_verb_manages_users()
    {
        var token = (await User("add", "ana")).Output.Trim();
        Assert.Equal(64, token.Length);
        Assert.Equal(new CliRun(0, "ana may read /orders/\n", ""), await User("grant", "ana", "read", "/orders/"));
        Assert.Equal(
            new CliRun(0, "ana may read /orders/, write /orders/ana/\n", ""),
            await User("grant", "ana", "write", "/orders/ana/"));
        Assert.Equal(200, (await _server.Send("PUT", "/v1/kv//orders/ana/1", token)).Status);
        Assert.Equal(
            new CliRun(0, "ana\ttoken\tread /orders/, write /orders/ana/\n", ""), await User("list"));
        Assert.Equal(
            new CliRun(0, "ana may write /orders/ana/\n", ""), await User("revoke", "ana", "read", "/orders/"));
        Assert.Equal(new CliRun(0, "ana may admin, write /orders/ana/\n", ""), await User("grant", "ana", "admin"));
        Assert.Equal(200, (await _server.Send("GET", "/v1/users", token)).Status);

        var next = (await User("token", "ana", "--ttl", "30d")).Output.Trim();
        Assert.Equal(401, (await _server.Send("GET", "/v1/users", token)).Status);
        Assert.Equal(200, (await _server.Send("GET", "/v1/users", next)).Status);
        Assert.Equal("ana\ttoken expires in 30 days\tadmin, write /orders/ana/\n", (await User("list")).Output);
        Assert.Equal(new CliRun(0, "ana removed\n", ""), await User("remove", "ana"));
        Assert.Equal(401, (await _server.Send("GET", "/v1/users", next)).Status);
    }

    [Fact]
    public async Task An_invalid_request_is_refused_with_the_reason()
    {
        _users.Add("ana", Ana);

        Assert.Equal(new CliRun(1, "", "raft: The user ana exists already.\n"), await User("add", "ana"));
        Assert.Equal(new CliRun(1, "", "raft: There is no user bob.\n"), await User("grant", "bob", "read", "a"));
        Assert.Equal(
            new CliRun(2, "", "raft: PREFIX is missing: add what the keys begin with, or \"\" for all keys\n"),
            await User("grant", "ana", "read"));
        Assert.Equal(
            new CliRun(2, "", "raft: admin is a right for the whole cluster, without a prefix.\n"),
            await User("grant", "ana", "admin", "a/"));
        Assert.Equal(
            new CliRun(2, "", "raft: --ttl 5: must be a time such as 90s, 12h or 30d\n"),
            await User("add", "bob", "--ttl", "5"));
        Assert.Equal(0, (await User("add", "bob", "--ttl", "1.5h")).Code);
        Assert.StartsWith("raft: name must have 1 to 64", (await User("add", "b b")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_tokens_in_the_settings_there_are_no_users()
    {
        await using var open = await SecuredServer.Start(settings => settings, new LocalUsers().Administration);

        var refused = await CliRun.Run("user", "add", "ana", "--nodes", open.Address.ToString());

        Assert.Equal(
            new CliRun(1, "", "raft: This node does not use tokens. "
                + "Set raft.host.http.tokens on all nodes first.\n"),
            refused);
    }

    private Task<CliRun> User(params string[] arguments) =>
        CliRun.Run(["user", .. arguments, "--nodes", _server.Address.ToString(), "--token", Admin]);

    private async Task<List<string>> Pages(string query)
    {
        var keys = new List<string>();
        var next = query;
        while (true)
        {
            var (status, body) = await _server.Send("GET", "/v1/kv" + next, Ana);
            Assert.Equal(200, status);
            var page = JsonElement.Parse(body);
            keys.AddRange(page.GetProperty("items").EnumerateArray().Select(
                item => item.GetProperty("key").GetString()!));
            if (!page.TryGetProperty("more", out _))
                return keys;
            next = $"{(query.Contains("limit", StringComparison.Ordinal) ? query + "&" : "?")}after={keys[^1]}";
        }
    }

    private static (int Status, string? Detail) Detail((int Status, string Body) answer) =>
        (answer.Status, JsonElement.Parse(answer.Body).GetProperty("detail").GetString());
}
