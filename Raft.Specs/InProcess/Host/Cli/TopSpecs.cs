using System.Text.Json;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Client;
using Raft.Host.Top;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>The values that <c>raft top</c> computes from two statuses of a node.</summary>
public sealed class TopSpecs
{
    private const string Early =
        """
        # TYPE raft_commit_duration_seconds histogram
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="0.001"} 10
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="0.01"} 10
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="+Inf"} 10
        raft_role{group="kv",node="node-1"} 2
        """;

    private const string Late =
        """
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="0.001"} 10
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="0.01"} 110
        raft_commit_duration_seconds_bucket{group="kv",node="node-1",le="+Inf"} 110
        """;

    private static readonly MetricsSample Before = MetricsSample.Read(Early);
    private static readonly MetricsSample Now = MetricsSample.Read(Late);

    [Fact]
    public void A_percentile_covers_the_values_since_the_last_reading()
    {
        Assert.Equal(0.0055, Now.Percentile("raft_commit_duration_seconds", 50, Before)!.Value, 6);
        Assert.Equal(0.00991, Now.Percentile("raft_commit_duration_seconds", 99, Before)!.Value, 6);
        Assert.Null(Before.Percentile("raft_commit_duration_seconds", 50, Before));
        Assert.Null(Now.Percentile("raft_other", 50, Before));
    }

    [Fact]
    public void The_counters_of_a_restarted_node_begin_at_zero()
    {
        Assert.Equal(0.0005, Before.Percentile("raft_commit_duration_seconds", 50, Now)!.Value, 6);
    }

    [Fact]
    public void A_row_has_rates_and_the_lag_and_on_the_leader_the_time_of_writes()
    {
        var row = Row(Status("leader", 100), Status("leader", 350));

        Assert.Equal((125.0, 50L, 5.5, 9.91), (row.WritesPerSecond, row.Lag, row.CommitP50Ms, row.CommitP99Ms));
        Assert.Null(Row(Status("follower", 100), Status("follower", 350)).CommitP50Ms);
        Assert.Null(Row(null, Status("follower", 350)).WritesPerSecond);
    }

    [Fact]
    public void A_dead_node_has_only_its_name()
    {
        var row = Row(Status("leader", 100), null);

        Assert.Equal(("node-1", "not running"), (row.Node, row.Error));
        Assert.True(row is { Role: null, Term: null, AppliedIndex: null, Lag: null, WritesPerSecond: null });
    }

    [Fact]
    public async Task Once_prints_a_line_for_each_node_including_dead_ones()
    {
        await using var node = await FakeNode.Start();
        node.Status = node.Status! with { Role = NodeRole.Leader, CommitIndex = 9, AppliedIndex = 7 };
        var nobody = $"127.0.0.1:{FreePort.Next()}";

        var result = await Top($"{node.Address},{nobody}");

        var lines = result.Output.Split('\n');
        // The process measures the time of writes, and other specs run nodes in this process.
        Assert.StartsWith($"node-1\t{node.Address.Authority}\tleader\t4\t9\t7\t2\t0\t", lines[0]);
        Assert.Equal(11, lines[0].Split('\t').Length);
        Assert.Equal([$"-\t{nobody}\tnot running\t-\t-\t-\t-\t-\t-\t-\t-", ""], lines[1..]);
        Assert.Equal((0, ""), (result.Code, result.Error));
        var json = await Top($"{node.Address},{nobody}", "--json");
        var nodes = JsonElement.Parse(json.Output).GetProperty("nodes");
        Assert.Equal(2, nodes[0].GetProperty("lag").GetInt64());
        Assert.Equal("not running", nodes[1].GetProperty("error").GetString());
    }

    [Fact]
    public async Task No_answer_is_exit_code_3_and_no_leader_is_1()
    {
        Assert.Equal(3, (await Top($"127.0.0.1:{FreePort.Next()}")).Code);
        await using var node = await FakeNode.Start();

        Assert.Equal(1, (await Top($"{node.Address}")).Code);
    }

    /// <summary>
    /// A node that answers too late is shown as one that does not answer. That is right. On a busy machine the spec
    /// tries again.
    /// </summary>
    private static async Task<CliRun> Top(string nodes, params string[] more)
    {
        for (var clock = System.Diagnostics.Stopwatch.StartNew(); ;)
        {
            var result = await CliRun.Run(["top", "--once", "--interval", "100ms", "--nodes", nodes, .. more]);
            var wasSlow = result.Output.Contains("no answer", StringComparison.Ordinal)
                || result.Output.Split('\n').Any(line => line.StartsWith("node-1", StringComparison.Ordinal)
                    && line.Contains("\t-\t-\t-\t-", StringComparison.Ordinal));
            if (!wasSlow || clock.Elapsed > TimeSpan.FromSeconds(60))
                return result;
        }
    }

    private static TopRow Row(StatusBody? before, StatusBody? now) => TopRow.Of(
        new NodeSample(new Uri("http://127.0.0.1:8001"), TimeSpan.FromSeconds(1), before, null, Before),
        new NodeSample(
            new Uri("http://127.0.0.1:8001"), TimeSpan.FromSeconds(3), now, now is null ? "not running" : null, Now),
        "node-1",
        400);

    private static StatusBody Status(string role, long applied) =>
        new("node-1", role, 4, "node-1", null, applied, applied, applied, 0, []);
}
