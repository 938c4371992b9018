using System.Net;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>
/// The requests that a foreign web page can send to a node without tokens, through the browser of a person who can
/// reach the node.
/// </summary>
public sealed class ForeignPageSpecs
{
    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("127.0.0.1")]
    public async Task A_page_that_rebinds_its_host_name_to_a_node_cannot_read_or_write(string address)
    {
        await using var server = await SecuredServer.Start(
            settings => settings with { Address = IPAddress.Parse(address) });
        var name = $"evil.example:{server.Address.Port}";

        foreach (var request in new[]
        {
            "PUT /v1/kv/a", "GET /v1/kv/a", "GET /v1/kv", "GET /v1/backup", "POST /v1/members", "GET /metrics",
        })
        {
            var answer = await Ask(server, request, name, $"Origin: http://{name}\r\nSec-Fetch-Site: same-origin\r\n");
            Assert.StartsWith("HTTP/1.1 421", answer, StringComparison.Ordinal);
        }
        Assert.Empty(server.Store.Timeouts);
    }

    [Fact]
    public async Task A_host_name_in_the_settings_is_accepted()
    {
        await using var server = await SecuredServer.Start(settings => settings with { Names = ["db-1.example.com"] });

        Assert.StartsWith(
            "HTTP/1.1 200", await Ask(server, "GET /v1/kv", "DB-1.example.com:8001", ""), StringComparison.Ordinal);
        Assert.StartsWith(
            "HTTP/1.1 421", await Ask(server, "GET /v1/kv", "db-2.example.com:8001", ""), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET /v1/backup", 403)]
    [InlineData("GET /v1/kv", 403)]
    [InlineData("GET /V1/kv", 403)]
    [InlineData("GET /metrics", 403)]
    [InlineData("POST /v1/snapshot", 403)]
    [InlineData("GET /health/live", 200)]
    public async Task Requests_from_a_page_of_another_site_are_refused_before_any_work(string request, int status)
    {
        await using var server = await SecuredServer.Start(settings => settings);

        var answer = await Ask(server, request, "127.0.0.1", "Sec-Fetch-Site: cross-site\r\n");

        Assert.StartsWith($"HTTP/1.1 {status}", answer, StringComparison.Ordinal);
        Assert.Contains("Cross-Origin-Resource-Policy: same-origin", answer, StringComparison.Ordinal);
    }

    private static async Task<string> Ask(SecuredServer server, string request, string host, string headers)
    {
        using var connection = await server.Connect();
        await connection.Say(
            $"{request} HTTP/1.1\r\nHost: {host}\r\n{headers}Content-Length: 1\r\nConnection: close\r\n\r\n1");
        return await connection.Rest();
    }
}
