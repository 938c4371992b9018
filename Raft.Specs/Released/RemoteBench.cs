using System.Text.Json;
using Raft.Specs.Processes;

namespace Raft.Specs.Released;

/// <summary><c>raft bench</c> of a released version, as a client over Akka.Remote.</summary>
internal static class RemoteBench
{
    /// <summary>
    /// Sends requests of 16 callers to one node, so that the client cannot avoid it. Fails unless all are served.
    /// </summary>
    /// <returns>The requests in a second.</returns>
    public static async Task<double> Run(Release release, ProcessCluster cluster, int node, params string[] load)
    {
        await using var bench = HostProcess.StartVersion(
            await release.Program(),
            // It lives for seconds. If it profiled itself, it would be the limit of the rate, and not the nodes.
            new Dictionary<string, string> { ["DOTNET_TieredPGO"] = "0" },
            ["bench", "--transport", "akka", "--nodes", $"akka.tcp://raft@{cluster.PeerAddressOf(node)}", "--clients",
                "16", "--json", .. load]);
        Assert.True(await bench.Exit(ProcessCluster.MaxWait) == 0, bench.Output + bench.Error);
        using var reports = JsonDocument.Parse(bench.Output);
        Assert.Equal("{}", reports.RootElement[0].GetProperty("errors").ToString());
        return reports.RootElement[0].GetProperty("perSecond").GetDouble();
    }
}
