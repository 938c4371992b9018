using Raft.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The right that each request needs.</summary>
public sealed class TokenSpecs : IAsyncLifetime
{
    private const string Reader = "reader-0123456789", Writer = "writer-0123456789", Admin = "admin-0123456789";

    private SecuredServer _server = null!;

    public async Task InitializeAsync() => _server = await SecuredServer.Start(settings => settings with
    {
        Tokens = AccessTokens.None.With(Right.Read, Reader).With(Right.Write, Writer).With(Right.Admin, Admin),
    });

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("GET", "/v1/kv", Right.Read)]
    [InlineData("GET", "/v1/status", Right.Read)]
    [InlineData("GET", "/V1/Status", Right.Read)]
    [InlineData("GET", "/v1/members", Right.Read)]
    [InlineData("GET", "/v1/log", Right.Read)]
    [InlineData("GET", "/metrics", Right.Read)]
    [InlineData("GET", "/nowhere", Right.Read)]
    [InlineData("PUT", "/v1/kv/a", Right.Write)]
    [InlineData("DELETE", "/v1/kv/a", Right.Write)]
    [InlineData("POST", "/v1/sessions", Right.Write)]
    [InlineData("GET", "/v1/backup", Right.Admin)]
    [InlineData("GET", "/V1/BACKUP", Right.Admin)]
    [InlineData("POST", "/v1/members", Right.Admin)]
    [InlineData("DELETE", "/v1/members/node-1", Right.Admin)]
    [InlineData("POST", "/v1/leader/transfer", Right.Admin)]
    [InlineData("POST", "/v1/snapshot", Right.Admin)]
    [InlineData("POST", "/v1/what/comes/next", Right.Admin)]
    internal async Task Each_request_needs_its_right_or_a_higher_one(string method, string path, Right needed)
    {
        Assert.Equal(401, (await _server.Send(method, path)).Status);
        Assert.Equal(401, (await _server.Send(method, path, "a-wrong-0123456789")).Status);
        foreach (var (token, right) in new[] { (Reader, Right.Read), (Writer, Right.Write), (Admin, Right.Admin) })
        {
            var (status, body) = await _server.Send(method, path, token);
            Assert.True((status == 403) == (right < needed), $"{right}: {status} {body}");
            Assert.NotEqual(401, status);
        }
    }

    [Theory]
    [InlineData("quoted-0123456789")]
    [InlineData("\"quoted-0123456789\"")]
    public async Task Quotes_around_a_token_do_not_count(string token)
    {
        var line = Path.GetTempFileName();
        await File.WriteAllTextAsync(line, "read 'quoted-0123456789'\n");
        await using var server = await SecuredServer.Start(settings => settings with
        {
            Tokens = AccessTokens.Create(Akka.Configuration.ConfigurationFactory.ParseString($$"""
                raft.host.http.tokens { file = "{{line.Replace('\\', '/')}}", read = [], write = [], admin = [] }
                """)),
        });

        Assert.Equal(200, (await server.Send("GET", "/v1/status", token)).Status);
        File.Delete(line);
    }

    [Theory]
    [InlineData("/health/live")]
    [InlineData("/health/ready")]
    public async Task The_liveness_check_needs_no_token(string path) =>
        Assert.Equal(200, (await _server.Send("GET", path)).Status);

    [Fact]
    public async Task A_key_that_looks_like_a_public_path_still_needs_its_right()
    {
        foreach (var path in new[] { "/v1/kv/../../health/live", "/v1/kv/..", "/v1/kv/../dashboard" })
        {
            using var connection = await _server.Connect();
            await connection.Say($"GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n");
            Assert.StartsWith("HTTP/1.1 401", await connection.Rest(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_refusal_names_the_missing_right_and_never_the_token()
    {
        var (_, none) = await _server.Send("GET", "/v1/kv");
        var (_, wrong) = await _server.Send("GET", "/v1/kv", "a-wrong-0123456789");
        var (_, low) = await _server.Send("PUT", "/v1/kv/a", Reader);

        Assert.Contains("\"detail\":\"A token is needed: Authorization: Bearer …\"", none, StringComparison.Ordinal);
        Assert.Contains("\"detail\":\"The token is not valid.\"", wrong, StringComparison.Ordinal);
        Assert.Contains(
            "\"detail\":\"The token may read; this request needs a token that may write.\"", low,
            StringComparison.Ordinal);
        Assert.DoesNotContain("0123456789", none + wrong + low, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_verb_sends_its_token()
    {
        var nodes = _server.Address.ToString();
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"# mine\nwrite {Writer}\n");

        Assert.Equal(
            new CliRun(
                0, "ana set to 4\n", ""), await CliRun.Run("set", "ana", "4", "--nodes", nodes, "--token-file", file));
        Assert.Equal(new CliRun(0, "4\n", ""), await CliRun.Run("get", "ana", "--nodes", nodes, "--token", Reader));
        Assert.Equal(
            new CliRun(2, "", "raft: The token may read; this request needs a token that may write.\n"),
            await CliRun.Run("set", "ana", "5", "--nodes", nodes, "--token", Reader));
        File.Delete(file);
    }

    [Fact]
    public async Task A_verb_without_a_token_reports_that_immediately() => Assert.Equal(
        new CliRun(2, "", "raft: A token is needed: Authorization: Bearer …\n"
            + "raft: use --token-file or $RAFT_TOKEN_FILE with a file that has a token\n"),
        await CliRun.Run("get", "ana", "--nodes", _server.Address.ToString(), "--timeout", "60s").WaitAsync(
            TimeSpan.FromSeconds(30)));

    [Fact]
    public async Task A_token_that_was_removed_from_the_file_is_refused_a_second_later()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"read {Reader}\nwrite {Writer}\n");
        var (clock, reported) = (new Clock(), new List<string?>());
        var tokens = new TokenFile(file, clock) { Changed = reported.Add };
        Right Highest()
        {
            clock.Seconds++;
            return tokens.Tokens().Max(token => token.Right);
        }

        await File.WriteAllTextAsync(file, $"read {Reader}\n");
        Assert.Equal(2, tokens.Tokens().Count);
        Assert.Equal(Right.Read, Highest());
        await File.WriteAllTextAsync(file, "admin short\n");
        Assert.Equal(Right.Read, Highest());
        File.Delete(file);
        Assert.Equal([Right.Read, Right.Read], [Highest(), Highest()]);

        Assert.Equal(3, reported.Count);
        Assert.Null(reported[0]);
        Assert.Contains("line 1: a token has 16 to 1024", reported[1], StringComparison.Ordinal);
        Assert.Contains("there is no such file", reported[2], StringComparison.Ordinal);
    }

    [Fact]
    public void The_tokens_file_can_have_the_hash_of_a_token()
    {
        var hash = Convert.ToHexString(System.Security.Cryptography.SHA256.HashData("reader-0123456789"u8));

        var tokens = AccessTokens.None.With(Right.Read, $"sha256:{hash}");

        Assert.Equal(Right.Read, tokens.Of(Reader)?.Everywhere);
        Assert.Null(tokens.Of($"sha256:{hash}"));
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
