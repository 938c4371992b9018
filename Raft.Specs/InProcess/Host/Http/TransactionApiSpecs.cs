using System.Net;
using System.Text;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>Transactions, conditional deletes, keys that end, and reads of the past, over HTTP and as verbs.</summary>
public class TransactionApiSpecs
{
    [Fact]
    public async Task A_transaction_changes_several_keys_at_one_index_or_none()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");

        var (status, body) = await Send(node, HttpMethod.Post, "/v1/txn", """
            {"if":[{"key":"ana","value":"4"},{"key":"bob","exists":false}],
             "then":[{"put":"ana","value":"3"},{"put":"bob","valueBase64":"/w=="},{"get":"ana"},{"delete":"eve"}],
             "else":[{"list":""}]}
            """);
        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Equal(
            """{"succeeded":true,"index":2,"term":7,"results":[{},{},"""
                + """{"items":[{"key":"ana","value":"3","index":2,"term":7}]},{"deleted":0}]}""",
            body);

        (_, body) = await Send(
            node, HttpMethod.Post, "/v1/txn",
            """{"if":[{"key":"ana","index":1}],"then":[{"delete":"ana"}],"else":[{"list":"","limit":1}]}""");
        Assert.Equal(
            """{"succeeded":false,"index":3,"term":7,"results":[{"items":["""
                + """{"key":"ana","value":"3","index":2,"term":7}],"more":true}]}""",
            body);
    }

    [Theory]
    [InlineData("""{"then":[{"put":"a"}]}""")]
    [InlineData("""{"then":[{"put":"a","value":"1","get":"b"}]}""")]
    [InlineData("""{"then":[{"put":"","value":"1"}]}""")]
    [InlineData("""{"then":[{"put":"a","value":"1","ttl":"soon"}]}""")]
    [InlineData("""{"then":[{"put":"a","valueBase64":"?"}]}""")]
    [InlineData("""{"then":[{"put":"a","value":"1"},{"deletePrefix":""}]}""")]
    [InlineData("""{"if":[{"key":"a"}],"then":[{"get":"a"}]}""")]
    [InlineData("""{"if":[{"key":"a","value":"1","is":"~"}],"then":[{"get":"a"}]}""")]
    [InlineData("""{"when":[]}""")]
    [InlineData("""{"then":[{"list":"a","limit":-1}]}""")]
    [InlineData("""{"then":[{"get":"a"}],"then":[{"put":"a","value":"1"}]}""")]
    public async Task A_transaction_that_makes_no_sense_is_refused_as_a_whole(string body)
    {
        await using var node = await FakeNode.Start();

        Assert.Equal(HttpStatusCode.BadRequest, (await Send(node, HttpMethod.Post, "/v1/txn", body)).Status);
        Assert.Equal("""{"items":[]}""", (await Send(node, HttpMethod.Get, "/v1/kv")).Body);
    }

    [Fact]
    public async Task Keys_are_counted_and_described_without_their_values()
    {
        await using var node = await FakeNode.Start();
        await node.Set("a/1", "1");
        await Send(node, HttpMethod.Put, "/v1/kv/a/2?ttl=90s", "1");
        await node.Set("a/1", "2");
        await node.Set("b", "1");
        Task<(HttpStatusCode Status, string Body)> Get(string path) => Send(node, HttpMethod.Get, $"/v1/kv{path}");

        Assert.Equal("""{"count":2}""", (await Get("?prefix=a/&count")).Body);
        Assert.Equal("""{"count":3}""", (await Get("?count")).Body);
        Assert.Equal("""{"key":"a/1","index":3,"created":1,"version":2}""", (await Get("/a/1?details")).Body);
        Assert.Matches("\"lease\":\"0+100\",\"ttlMs\":90000,\"ttlLeftMs\":[0-9]+}", (await Get("/a/2?details")).Body);
        Assert.Equal(HttpStatusCode.NotFound, (await Get("/c?details")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await Get("?count&limit=1")).Status);
    }

    [Fact]
    public async Task A_delete_can_have_a_condition()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");

        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Delete("\"9\"")).Status);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Delete("\"8\", \"9\"")).Status);
        var conflict = await Send(node, HttpMethod.Delete, "/v1/kv/ana?ifIndex=9", "");
        Assert.Equal(HttpStatusCode.Conflict, conflict.Status);
        Assert.Contains("\"currentIndex\":1", conflict.Body, StringComparison.Ordinal);
        Assert.Contains("\"deleted\":true", (await Delete("\"1\"")).Body, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Delete("*")).Status);

        Task<(HttpStatusCode Status, string Body)> Delete(string tags) =>
            Send(node, HttpMethod.Delete, "/v1/kv/ana", "", tags);
    }

    [Fact]
    public async Task A_list_reads_page_after_page_at_one_revision()
    {
        await using var node = await FakeNode.Start();
        await Send(node, HttpMethod.Post, "/v1/txn", """{"then":[{"put":"a","value":"1"},{"put":"b","value":"1"}]}""");

        var (_, first) = await Send(node, HttpMethod.Get, "/v1/kv?limit=1&revision=0");
        await node.Set("b", "2");
        await node.Delete("a");
        await node.Set("c", "3");
        var (_, second) = await Send(node, HttpMethod.Get, "/v1/kv?after=a&revision=1");

        Assert.Equal("""{"items":[{"key":"a","value":"1","index":1}],"more":true,"revision":1}""", first);
        Assert.Equal("""{"items":[{"key":"b","value":"1","index":1}],"revision":1}""", second);
        var (_, old) = await Send(node, HttpMethod.Get, "/v1/kv/a?revision=1");
        Assert.Equal("""{"key":"a","value":"1","index":1,"term":7}""", old);
        Assert.Equal(HttpStatusCode.BadRequest, (await Send(node, HttpMethod.Get, "/v1/kv/a?revision=99")).Status);
    }

    [Fact]
    public async Task The_verbs_change_keys_together_and_delete_a_prefix()
    {
        await using var node = await FakeNode.Start();
        var nodes = node.Address.ToString();

        Assert.Equal(
            new CliRun(
                0, "done at 1\n", ""), await CliRun.Run("txn", "put a/1 x", "put a/2 'two words'", "--nodes", nodes));
        Assert.Equal(
            new CliRun(1, "a/2\ttwo words\n", "raft: A condition does not hold.\n"),
            await CliRun.Run("txn", "if a/1 missing", "delete a/1", "else", "get a/2", "--nodes", nodes));
        Assert.Equal(
            new CliRun(0, "b set to 1\n", ""), await CliRun.Run("set", "b", "1", "--ttl", "99h", "--nodes", nodes));
        Assert.Equal(
            new CliRun(0, "b set to 1\n", ""), await CliRun.Run("set", "b", "1", "--ttl", "30d", "--nodes", nodes));
        Assert.Equal(
            new CliRun(0, "2 keys deleted\n", ""), await CliRun.Run("delete", "a/", "--prefix", "--nodes", nodes));
        Assert.Equal(
            new CliRun(1, "0 keys deleted\n", ""), await CliRun.Run("delete", "a/", "--prefix", "--nodes", nodes));
        Assert.Equal(2, (await CliRun.Run("txn", "put a", "--nodes", nodes)).Code);
        Assert.Equal(2, (await CliRun.Run("txn", "if a exists", "--nodes", nodes)).Code);
    }

    [Fact]
    public async Task A_prefix_that_is_too_large_for_a_transaction_is_deleted_in_pages()
    {
        await using var node = await FakeNode.Start();
        var value = new byte[1 << 20];
        foreach (var key in Enumerable.Range(0, 140).Select(number => $"old/{number}").Append("old0"))
            await node.Store.Client.Put(key, value, null, null, TimeSpan.FromMinutes(1));

        var run = await CliRun.Run("delete", "old/", "--prefix", "--timeout", "60s", "--nodes", $"{node.Address}");

        Assert.Equal((0, "140 keys deleted\n"), (run.Code, run.Output));
        Assert.Contains("This is not atomic", run.Error);
        Assert.Equal("""{"count":1}""", (await Send(node, HttpMethod.Get, "/v1/kv?prefix=&count")).Body);
        Assert.Equal(HttpStatusCode.BadRequest, (await Send(node, HttpMethod.Delete, "/v1/kv?prefix=&limit=0")).Status);
    }

    private static async Task<(HttpStatusCode Status, string Body)> Send(
        FakeNode node, HttpMethod method, string path, string? body = null, string? ifMatch = null)
    {
        using var http = new HttpClient { BaseAddress = node.Address };
        using var request = new HttpRequestMessage(method, path);
        if (body is not null)
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
        if (ifMatch is not null)
            request.Headers.TryAddWithoutValidation("If-Match", ifMatch);
        using var answer = await http.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
