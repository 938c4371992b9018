using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Specs.Host;

/// <summary>The command line behind a load balancer that has a dead backend.</summary>
public sealed class BehindAProxySpecs
{
    [Fact]
    public async Task A_read_is_repeated_and_a_write_has_an_unknown_outcome()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");
        using var http = new HttpClient { BaseAddress = node.Address };
        var (reads, writes) = (0, 0);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var proxy = builder.Build();
        proxy.Run(async context =>
        {
            var isWrite = !HttpMethods.IsGet(context.Request.Method);
            if (isWrite ? Interlocked.Increment(ref writes) > 0 : Interlocked.Increment(ref reads) % 3 != 0)
                context.Response.StatusCode = StatusCodes.Status504GatewayTimeout;
            else
                await context.Response.WriteAsync(await http.GetStringAsync(context.Request.Path.Value));
        });
        await proxy.StartAsync();

        var read = await Cli.Run("get", "ana", "--timeout", "60s", "--nodes", proxy.Urls.Single());
        var written = await Cli.Run("set", "ana", "5", "--timeout", "60s", "--nodes", proxy.Urls.Single());

        Assert.Equal(new Cli(0, "4\n", ""), read);
        Assert.Equal((4, 1), (written.Code, writes));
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
