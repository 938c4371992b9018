using System.Net;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>
/// HTTP/2 without TLS, on the port of HTTP/1.1. The specs need sockets and the clock of the server, so a little real
/// time.
/// </summary>
public sealed class Http2Specs
{
    private const string Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    // A SETTINGS frame without settings: its length, type, flags and stream.
    private const string Settings = "\0\0\0\u0004\0\0\0\0\0";

    [Fact]
    public async Task A_port_without_TLS_serves_both_versions()
    {
        await using var server = await With(new HttpLimits());
        using var http = new HttpClient { BaseAddress = server.Address, Timeout = SecuredServer.MaxWait };

        foreach (var version in new[] { HttpVersion.Version20, HttpVersion.Version11 })
        {
            using var request = Request("/v1/kv/a", version);
            using var answer = await http.SendAsync(request);
            Assert.Equal((version, HttpStatusCode.NotFound), (answer.Version, answer.StatusCode));
        }
    }

    [Fact]
    public async Task Requests_that_share_a_connection_count_as_one_connection()
    {
        await using var server = await SecuredServer.Start(settings => settings with { MaxConnections = 1 });
        using var http = new HttpClient { BaseAddress = server.Address, Timeout = SecuredServer.MaxWait };

        var answers = await Task.WhenAll(Enumerable.Range(0, 50).Select(async _ =>
        {
            using var request = Request("/v1/status", HttpVersion.Version20);
            using var answer = await http.SendAsync(request);
            return answer.StatusCode;
        }));

        Assert.All(answers, status => Assert.Equal(HttpStatusCode.OK, status));
    }

    [Fact]
    public async Task The_start_of_a_connection_may_arrive_byte_by_byte()
    {
        await using var server = await With(new HttpLimits());
        using var http2 = await server.Connect();
        using var http1 = await server.Connect();

        foreach (var letter in Preface + Settings)
            await http2.Say($"{letter}");
        // The server refuses this line and closes the connection, so more letters could fail.
        foreach (var letter in "PRI * HTTP/1.1\r\n")
            await http1.Say($"{letter}");

        Assert.Equal(Settings[3], (await http2.First())[3]);
        Assert.StartsWith("HTTP/1.1 4", await http1.Rest(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("PRI * HTTP")]
    public async Task A_connection_without_a_complete_start_is_closed_after_the_time_limit(string start)
    {
        var limit = TimeSpan.FromSeconds(1);
        await using var server = await With(new HttpLimits { HeaderTimeout = limit, IdleTimeout = limit });
        using var connection = await server.Connect();

        await connection.Say(start);

        Assert.Equal("", await connection.Rest());
    }

    [Fact]
    public async Task A_server_that_stops_does_not_wait_for_idle_connections()
    {
        await using var server = await With(new HttpLimits());
        using var silent = await server.Connect();
        using var http2 = await server.Connect();
        await http2.Say(Preface + Settings);
        await http2.First();

        // With a connection that does not end, a stop takes 30 seconds.
        await server.Stop(SecuredServer.MaxWait).WaitAsync(TimeSpan.FromSeconds(15));

        Assert.Equal("", await silent.Rest());
    }

    private static HttpRequestMessage Request(string path, Version version) =>
        new(HttpMethod.Get, path) { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact };

    private static Task<SecuredServer> With(HttpLimits limits) =>
        SecuredServer.Start(settings => settings with { Limits = limits });
}
