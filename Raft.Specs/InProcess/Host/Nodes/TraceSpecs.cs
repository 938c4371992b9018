using System.Net;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Tracing;
using Raft.Host.Http;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>A whole node in this process, its API on a real socket.</summary>
public sealed class TraceSpecs
{
    // Automatic instrumentation listens to the web server too. The request has one activity also then.
    [Theory]
    [InlineData(RequestTracing.SourceName)]
    [InlineData("Microsoft.AspNetCore")]
    public async Task A_write_over_HTTP_is_one_trace_from_the_caller_to_the_machine(string source)
    {
        using var traces = new TraceListener(RequestTracing.SourceName, RaftTracing.SourceName, source);
        await using var host = GroupHosts.Local();
        var group = host[0].Start("kv", () => new KeyValueMachine());
        var settings = new HttpSettings(IPAddress.Loopback, 0, TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(60), 100);
        await using var server = await HttpServer.Start(
            settings, new KeyValueStore(group.Client), new FakeOperations(() => null));
        using var client = new HttpClient { BaseAddress = server.Address };
        using var put = new HttpRequestMessage(HttpMethod.Put, "/v1/kv/ana") { Content = new StringContent("4") };
        put.Headers.Add("traceparent", traces.TraceParent);

        using var answer = await client.SendAsync(put);
        await server.Stop(TimeSpan.FromSeconds(5));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        var names = new[] { "PUT /v1/kv/{key}", "raft.request", "raft.propose", "raft.journal.write" };
        var spans = names.Select(name => Assert.Single(traces.Ended, span => span.DisplayName == name)).ToList();
        Assert.Equal(
            spans.Select(span => span.ParentSpanId),
            spans.Select(span => span.SpanId).SkipLast(1).Prepend(traces.Root));
        Assert.Equal(source, spans[0].Source.Name);
        Assert.Single(traces.Ended, span => span.ParentSpanId == traces.Root);
        Assert.Equal(
            ["PUT", "http", "/v1/kv/ana", "/v1/kv/{key}", 200],
            new[] { "http.request.method", "url.scheme", "url.path", "http.route", "http.response.status_code" }
                .Select(spans[0].GetTagItem));
        Assert.Single(traces.Ended, span => span.DisplayName == "raft.apply" && span.ParentSpanId == spans[2].SpanId);
    }
}
