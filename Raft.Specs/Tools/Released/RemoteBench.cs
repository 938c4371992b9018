using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary><c>raft bench</c> of a released version, as a client over Akka.Remote.</summary>
internal sealed class RemoteBench(HostProcess process) : IAsyncDisposable
{
    /// <summary>
    /// Sends requests of 16 callers to one node, so that the client cannot avoid it. Fails unless all are served.
    /// </summary>
    /// <returns>The requests in a second.</returns>
    public static async Task<double> Run(Release release, ProcessCluster cluster, int node, params string[] load)
    {
        await using var bench = await Start(release, cluster, [node], ["--clients", "16", .. load]);
        return (await bench.Report(ExitCode.Done)).GetProperty("perSecond").GetDouble();
    }

    /// <summary>Starts one caller that knows all nodes, and waits for its first write.</summary>
    public static async Task<RemoteBench> Begin(Release release, ProcessCluster cluster)
    {
        string[] load = ["--clients", "1", "--keys", "1", "--warm-up", "0s", "--duration", "10m"];
        var bench = await Start(release, cluster, cluster.Running, load);
        await cluster.Until("the client over Akka.Remote writes", async () => (await cluster.Send(
            1, HttpMethod.Get, "/v1/kv/bench-0")).Status == 200);
        return bench;
    }

    /// <summary>Ends it as Ctrl-C does. Fails unless all requests were served.</summary>
    /// <returns>The longest time of a write.</returns>
    public async Task<TimeSpan> End()
    {
        process.Signal("INT");
        var report = await Report(ExitCode.Interrupted);
        return TimeSpan.FromMicroseconds(report.GetProperty("writes").GetProperty("max").GetDouble());
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();

    private static async Task<RemoteBench> Start(
        Release release, ProcessCluster cluster, IEnumerable<int> nodes, string[] load) =>
        new(HostProcess.StartVersion(
            await release.Program(),
            // It lives for seconds. If it profiled itself, it would be the limit of the rate, and not the nodes.
            new Dictionary<string, string> { ["DOTNET_TieredPGO"] = "0" },
            ["bench", "--transport", "akka", "--nodes", string.Join(',', nodes.Select(cluster.RemoteAddressOf)),
                "--json", .. load]));

    private async Task<JsonElement> Report(int exitCode)
    {
        Assert.True(await process.Exit(ProcessCluster.MaxWait) == exitCode, process.Output + process.Error);
        // The log of Akka.NET is in the same output.
        var line = process.Output.Split('\n').Single(line => line.StartsWith("[{", StringComparison.Ordinal));
        var report = JsonElement.Parse(line)[0];
        Assert.Equal("{}", report.GetProperty("errors").ToString());
        return report;
    }
}
