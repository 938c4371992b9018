using System.Net;
using System.Text;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>The API as caches, browsers and HTTP libraries expect it: RFC 9110, 9111 and 9457.</summary>
public sealed class HttpSemanticsSpecs : HttpFixture
{
    private const string Bytes = "application/octet-stream", Json = "application/json";

    [Theory]
    [InlineData("/v1/kv/k")]
    [InlineData("/v1/kv/nobody")]
    [InlineData("/v1/kv")]
    [InlineData("/v1/status")]
    [InlineData("/v1/members?consistency=stale")]
    [InlineData("/health/live")]
    [InlineData("/metrics")]
    [InlineData("/nothing")]
    public async Task No_cache_keeps_an_answer_and_HEAD_has_the_head_of_GET(string path)
    {
        await Put("/v1/kv/k", "one");

        using var get = await Client.GetAsync(path);
        using var head = await Client.SendAsync(new HttpRequestMessage(HttpMethod.Head, path));

        Assert.True(get.Headers.CacheControl?.NoStore);
        Assert.Equal(["Accept", "Origin"], get.Headers.Vary);
        Assert.Equal(get.StatusCode, head.StatusCode);
        Assert.Equal(get.Headers.ETag, head.Headers.ETag);
        Assert.Equal(get.Content.Headers.ContentType, head.Content.Headers.ContentType);
        Assert.Empty(await head.Content.ReadAsByteArrayAsync());
    }

    [Theory]
    [InlineData("If-None-Match", "\"1\"", 304)]
    [InlineData("If-None-Match", "W/\"1\"", 304)]
    [InlineData("If-None-Match", "\"7\", \"1\"", 304)]
    [InlineData("If-None-Match", "*", 304)]
    [InlineData("If-None-Match", "\"7\"", 200)]
    [InlineData("If-None-Match", "1", 200)]
    [InlineData("If-Match", "\"1\"", 200)]
    [InlineData("If-Match", "\"7\"", 412)]
    public async Task A_read_may_depend_on_the_last_write(string header, string value, int status)
    {
        await Put("/v1/kv/k", "one");

        var answer = await Get("/v1/kv/k", (header, value));

        Assert.Equal((status, "\"1\""), (answer.Status, answer.Tag?.Tag));
        Assert.Equal(status == 304, answer.Body.Length == 0);
    }

    [Theory]
    [InlineData("If-Match", "*", 200, 412)]
    [InlineData("If-Match", "\"7\", \"1\"", 200, 412)]
    [InlineData("If-Match", "W/\"1\"", 412, 412)]
    [InlineData("If-Match", "\"other\"", 412, 412)]
    [InlineData("If-None-Match", "*", 412, 200)]
    [InlineData("If-None-Match", "\"1\"", 412, 200)]
    [InlineData("If-None-Match", "\"7\", \"8\"", 200, 200)]
    [InlineData("If-Match", "1", 400, 400)]
    public async Task A_write_may_have_any_condition_of_HTTP(string header, string value, int present, int missing)
    {
        await Put("/v1/kv/k", "one");

        Assert.Equal(present, (await Put("/v1/kv/k", "two", (header, value))).Status);
        Assert.Equal(missing, (await Put("/v1/kv/other", "two", (header, value))).Status);
        Assert.Equal(present == 200 ? "two" : "one", (await Get("/v1/kv/k")).Json.GetProperty("value").GetString());
    }

    [Fact]
    public async Task A_retry_of_a_conditional_write_reaches_the_cluster_which_knows_the_first_answer()
    {
        await Put("/v1/kv/k", "one");
        (string, string)[] headers = [("If-None-Match", "\"1\""), ("X-Raft-Session", "17"), ("X-Raft-Sequence", "1")];

        Assert.Equal(412, (await Put("/v1/kv/k", "two", headers)).Status);

        Assert.Equal([null, new(17, 1)], Store.Places);
    }

    [Theory]
    [InlineData("application/octet-stream", Bytes)]
    [InlineData("Application/Octet-Stream;q=0.9", Bytes)]
    [InlineData("application/octet-stream, */*;q=0.1", Bytes)]
    [InlineData("application/octet-stream, */*", Bytes)]
    [InlineData("application/json;q=0.5, application/octet-stream", Bytes)]
    [InlineData("application/json, application/octet-stream", Json)]
    [InlineData("application/octet-stream;q=0, */*", Json)]
    [InlineData("application/octet-stream;q=0.1, application/json", Json)]
    [InlineData("text/html, image/gif, *; q=.2, */*; q=.2", Json)]
    [InlineData("*/*", Json)]
    [InlineData("application/*", Json)]
    [InlineData("nonsense", Json)]
    public async Task A_value_has_the_type_that_the_client_prefers(string accept, string type)
    {
        await Put("/v1/kv/k", "one");

        Assert.Equal(type, (await Get("/v1/kv/k", ("Accept", accept))).Type);
    }

    [Fact]
    public async Task A_part_of_a_value_does_not_replace_the_whole()
    {
        await Put("/v1/kv/k", "one");
        using var part = new ByteArrayContent("o"u8.ToArray());
        part.Headers.ContentRange = new(0, 0, 3);

        using var answer = await Client.PutAsync("/v1/kv/k", part);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
    }

    [Fact]
    public async Task A_body_may_begin_with_a_byte_order_mark()
    {
        var body = Encoding.UTF8.GetPreamble().Concat("""{"to":"node-1"}"""u8.ToArray()).ToArray();

        Assert.Equal(200, (await Send(HttpMethod.Post, "/v1/leader/transfer", body)).Status);
    }

    [Fact]
    public async Task A_problem_has_a_type_for_programs()
    {
        var problem = await Get("/v1/kv/nobody");

        Assert.Equal("application/problem+json", problem.Type);
        Assert.StartsWith("""{"type":"urn:raft:problem:no-such-key","title":"No such key",""", problem.Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_method_names_all_that_are_allowed()
    {
        using var answer = await Client.PostAsync("/v1/status", null);

        Assert.Equal(HttpStatusCode.MethodNotAllowed, answer.StatusCode);
        Assert.Equal(["GET", "HEAD"], answer.Content.Headers.Allow);
    }
}
