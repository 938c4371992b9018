using System.Net;
using System.Net.Sockets;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Nodes that stop while the others and the clients need them.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class StopSpecs
{
    // An election timeout is longer than the limit of a transfer, a quarter of the time to stop. A transfer may take
    // long, because other work of the machine can delay an fsync for seconds.
    private static readonly string[] LongTimeouts =
    [
        "--set", "raft.heartbeat-interval=300ms", "--set", "raft.election-timeout.min=14s",
        "--set", "raft.election-timeout.max=15s", "--set", "raft.host.stop-timeout=52s",
    ];

    // See NodeProcessSpecs.
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    [UnixFact]
    public async Task A_leader_transfers_leadership_before_it_stops_and_no_write_fails()
    {
        await using var cluster = await ProcessCluster.Start(3, 0, LongTimeouts);
        var leader = await cluster.Leader();
        await using var writer = Writer.Of(cluster, TimeSpan.FromSeconds(13));      // less than an election timeout
        await writer.Continues(cluster.Logs);

        cluster[leader].Signal("TERM");

        Assert.Equal(0, await cluster[leader].Exit(ProcessCluster.MaxWait));
        var output = cluster[leader].Output;
        var transfer = $"R004  node-{leader} transferred leadership to node-";
        Assert.True(output.Contains(transfer, StringComparison.Ordinal), output);
        await writer.Continues(cluster.Logs);
        await writer.Stop();
        Assert.Empty(writer.Failed);
    }

    [UnixFact]
    public async Task A_leader_without_a_successor_stops_and_logs_it()
    {
        await using var cluster = await ProcessCluster.Start(2);
        var leader = await cluster.Leader();
        cluster[3 - leader].Signal("STOP");

        cluster[leader].Signal("TERM");

        Assert.Equal(0, await cluster[leader].Exit(StopLimit));
        Assert.Contains($"R005  warning: node-{leader} could not transfer leadership: ", cluster[leader].Output,
            StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task A_node_with_the_channel_executor_of_Akka_stops()
    {
        await using var cluster = await ProcessCluster.Start(
            1, 0, "--set", "akka.actor.default-dispatcher.executor=channel-executor");

        cluster[1].Signal("TERM");

        Assert.Equal(0, await cluster[1].Exit(StopLimit));
    }

    [UnixFact]
    public async Task A_collector_that_does_not_respond_holds_up_a_stop_only_until_the_time_limit()
    {
        using var collector = new TcpListener(IPAddress.Loopback, 0);
        collector.Start();
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.Variables["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://{collector.LocalEndpoint}";
        cluster.Start(1, "--set", "raft.host.stop-timeout=1s");
        await cluster.Leader();
        using var traced = await cluster.Put(1, "ana", "4");

        cluster[1].Signal("TERM");

        Assert.Equal(0, await cluster[1].Exit(StopLimit));
        Assert.Contains("R018  warning: node-1 has not stopped within", cluster[1].Output, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task All_nodes_of_a_cluster_can_stop_at_the_same_time_within_the_limit()
    {
        await using var cluster = await ProcessCluster.Start(3);

        for (var node = 1; node <= 3; node++)
            cluster[node].Signal("TERM");

        for (var node = 1; node <= 3; node++)
            Assert.Equal(0, await cluster[node].Exit(StopLimit));
    }
}
