using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The same API as JSON, as scripts and Patroni use it.</summary>
public class JsonGatewaySpecs
{
    [Fact]
    public async Task A_call_has_the_fields_of_the_proto_files_with_bytes_in_Base64()
    {
        await using var node = await EtcdNode.Start();

        await Post(node, "kv/put", """{"key":"YW5h","value":"NA=="}""");
        var (status, body) = await Post(node, "kv/range", """{"key":"YW5h","range_end":"YW5i","limit":"1"}""");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains(
            """{"key":"YW5h","create_revision":"1","mod_revision":"1","version":"1","value":"NA=="}""",
            body.Replace(" ", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kv/range", "{}", "etcdserver: key is not provided")]
    [InlineData("kv/range", """{"key":12}""", null)]
    [InlineData("kv/range", "[", null)]
    public async Task A_refusal_has_the_code_of_gRPC_and_its_text(string path, string body, string? expected)
    {
        await using var node = await EtcdNode.Start();

        var (status, answer) = await Post(node, path, body);

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains("\"code\":3", answer, StringComparison.Ordinal);
        Assert.Contains(expected ?? "\"error\"", answer, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lease/timetolive", "\"TTL\":\"-1\"")]
    [InlineData("kv/lease/timetolive", "\"TTL\":\"-1\"")]
    [InlineData("kv/lease/leases", "\"header\"")]
    public async Task Leases_also_have_the_paths_of_earlier_versions(string path, string expected)
    {
        await using var node = await EtcdNode.Start();

        // Some editors begin a file with this mark.
        var (status, body) = await Post(node, path, "\uFEFF{\"ID\":\"12\"}");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains(expected, body.Replace(" ", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_is_a_stream_of_results()
    {
        await using var node = await EtcdNode.Start();
        using var client = new HttpClient { BaseAddress = node.Node.Address };
        using var request = new HttpRequestMessage(HttpMethod.Post, "v3/watch")
        {
            Content = new StringContent("""{"create_request":{"key":"YW5h"}}""", Encoding.UTF8, "application/json"),
        };
        using var answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync());

        Assert.Contains("\"created\"", await lines.ReadLineAsync(), StringComparison.Ordinal);
        await node.Put("ana", "4");

        Assert.Contains("\"events\"", await lines.ReadLineAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"ID\":1} {\"ID\":2}\n{\"ID\":3}\n", 1, HttpStatusCode.OK, 3)]
    [InlineData("{}", 128, HttpStatusCode.OK, 128)]
    [InlineData("{}", 129, HttpStatusCode.BadRequest, 0)]
    [InlineData("{\"ID\":1} {\"ID\":", 1, HttpStatusCode.BadRequest, 0)]
    public async Task The_body_of_a_stream_may_have_several_requests(
        string requests, int times, HttpStatusCode expected, int results)
    {
        await using var node = await EtcdNode.Start();

        var (status, body) = await Post(node, "lease/keepalive", string.Concat(Enumerable.Repeat(requests, times)));

        Assert.Equal((expected, results), (status, body.Split("\"result\"").Length - 1));
    }

    [Fact]
    public async Task An_observer_of_an_election_gets_a_stream_of_results()
    {
        await using var node = await EtcdNode.Start();
        await Post(node, "election/campaign", """{"name":"YQ==","value":"QW5h"}""");
        using var client = new HttpClient { BaseAddress = node.Node.Address };
        using var request = new HttpRequestMessage(HttpMethod.Post, "v3/election/observe")
        {
            Content = new StringContent("""{"name":"YQ=="}""", Encoding.UTF8, "application/json"),
        };

        using var answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync());
        Assert.Contains("\"QW5h\"", await lines.ReadLineAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_result_of_any_size_is_one_chunk()
    {
        await using var node = await EtcdNode.Start();
        using var client = await Watch(node);
        using var answer = new StreamReader(client.GetStream());
        while (!(await answer.ReadLineAsync())!.Contains("\"created\"", StringComparison.Ordinal))
        {
        }

        await node.Put("ana", new string('x', 100_000));

        // After the result comes the end of its chunk, and then the size of the next one.
        Assert.Equal("", await answer.ReadLineAsync());
        var size = int.Parse((await answer.ReadLineAsync())!, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var result = await answer.ReadLineAsync();
        Assert.Contains("\"events\"", result, StringComparison.Ordinal);
        Assert.Equal(result!.Length + 1, size);
    }

    private static async Task<TcpClient> Watch(EtcdNode node)
    {
        var client = new TcpClient();
        await client.ConnectAsync(node.Node.Address.Host, node.Node.Address.Port);
        const string Body = """{"create_request":{"key":"YW5h"}}""";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"POST /v3/watch HTTP/1.1\r\nHost: node\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"));
        return client;
    }

    private static async Task<(HttpStatusCode Status, string Body)> Post(EtcdNode node, string path, string body)
    {
        using var client = new HttpClient { BaseAddress = node.Node.Address };
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await client.PostAsync(new Uri($"v3/{path}", UriKind.Relative), content);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
