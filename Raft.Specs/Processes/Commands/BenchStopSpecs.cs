using System.Net;
using System.Net.Sockets;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

public sealed class BenchStopSpecs
{
    private static readonly TimeSpan MaxWait = ProcessCluster.MaxWait;

    [Fact]
    public async Task Ctrl_C_ends_a_measurement_and_prints_its_results()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var bench = HostProcess.Start(
            "bench", "--nodes", $"{listener.LocalEndpoint}",
            "--duration", "10m", "--warm-up", "0", "--clients", "1", "--json");
        // The run has started when it sends a request. This one never gets an answer.
        using var patience = new CancellationTokenSource(MaxWait);
        using var request = await listener.AcceptTcpClientAsync(patience.Token);

        bench.Signal("INT");

        Assert.Equal(Raft.Host.Api.ExitCode.Interrupted, await bench.Exit(MaxWait));
        Assert.Equal("", bench.Error);
        var report = $$"""[{"target":"http {{listener.LocalEndpoint}}","seconds":""";
        Assert.StartsWith(report, bench.Output, StringComparison.Ordinal);
    }
}
