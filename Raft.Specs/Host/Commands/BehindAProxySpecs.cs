using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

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
}
