using System.Net;
using Microsoft.AspNetCore.Http;
using Raft.AspNetCore;
using Raft.Host.Client;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>The command line behind a proxy, or a load balancer that has a dead backend.</summary>
public sealed class BehindAProxySpecs
{
    [Fact]
    public async Task A_read_is_repeated_and_a_write_has_an_unknown_outcome()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");
        var (reads, writes) = (0, 0);
        await using var proxy = await SpecProxy.Start((through, context) =>
        {
            var isWrite = !HttpMethods.IsGet(context.Request.Method);
            return (isWrite ? Interlocked.Increment(ref writes) > 0 : Interlocked.Increment(ref reads) % 3 != 0)
                ? SpecProxy.Answer(context, StatusCodes.Status504GatewayTimeout, null, "")
                : through.Forward(context, node.Address);
        });

        var read = await CliRun.Run("get", "ana", "--timeout", "60s", "--nodes", proxy.Address);
        var written = await CliRun.Run("set", "ana", "5", "--timeout", "60s", "--nodes", proxy.Address);

        Assert.Equal(new CliRun(0, "4\n", ""), read);
        Assert.Equal((4, 1), (written.Code, writes));
    }

    [Fact]
    public async Task All_requests_stay_below_the_path_of_the_address()
    {
        await using FakeNode live = await FakeNode.Start(), test = await FakeNode.Start();
        await live.Set("orders/1", "real");
        await test.Set("orders/1", "trial");
        var atRoot = 0;
        await using var proxy = await SpecProxy.Start((through, context) =>
        {
            if (context.Request.Path.StartsWithSegments("/test", out var rest))
                return through.Forward(context, test.Address, rest);
            Interlocked.Increment(ref atRoot);
            return through.Forward(context, live.Address);
        });

        Assert.Equal("trial\n", (await Run("/test", "get", "orders/1")).Output);
        Assert.EndsWith("trial\n", (await Run("/test/", "watch", "--from", "1", "--count", "1")).Output);
        Assert.StartsWith("node-1", (await Run("/test", "status")).Output);
        Assert.Equal("1 key deleted\n", (await Run("/test", "delete", "orders/", "--prefix")).Output);
        Assert.Equal(0, atRoot);
        foreach (var wrong in (string[])["/tset", "/v1/test"])
            Assert.Equal(2, (await Run(wrong, "delete", "orders/", "--prefix")).Code);
        foreach (var own in (string[])["", "/v1", "/v1/", "/v1/kv/a", "/health/ready"])
            Assert.Equal("real\n", (await Run(own, "get", "orders/1")).Output);

        // On a busy machine, the first request for the status can be too slow.
        Task<CliRun> Run(string path, params string[] words) => Wait.For(
            "a node responds", () => CliRun.Run([.. words, "--nodes", proxy.Address + path, "--timeout", "60s"]),
            result => !result.Error.Contains(StatusProbe.NoAnswer, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Problems.ContentType, 2)]
    [InlineData("text/html", 1)]
    public async Task A_write_is_repeated_only_for_a_process_that_says_it_has_no_node(string type, int tries)
    {
        var backend = new Backend(type);
        using var http = new HttpClient(new BalancerRetries(backend));

        using var answer = await http.PostAsync(new Uri("http://shop/raft"), new StringContent("change"));

        Assert.Equal(Enumerable.Repeat("change", tries), backend.Bodies);
    }

    private sealed class Backend(string type) : HttpMessageHandler
    {
        public List<string> Bodies { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Bodies.Add(await request.Content!.ReadAsStringAsync(cancellationToken));
            return Bodies.Count > 1 ? new() : new(HttpStatusCode.ServiceUnavailable)
            {
                Headers = { RetryAfter = new(TimeSpan.Zero) },
                Content = new StringContent("", null, type),
            };
        }
    }
}
