using Raft.Host.Bench;
using Raft.Host.Client;

namespace Raft.Specs.InProcess.Host.Bench;

public sealed class BreakdownSpecs
{
    [Fact]
    public void Two_metrics_pages_of_each_node_show_what_happened_between_them()
    {
        var leader = Page(commits: 100, commitSeconds: 0.5, cpu: 3, allocated: 1_000_000, gen0: 7);
        var follower = Page(commits: 0, commitSeconds: 0, cpu: 2, allocated: 500_000, gen0: 1);

        var breakdown = BreakdownWatch.Compare(
            ["a", "b"],
            [Page(0, 0, cpu: 1, allocated: 0, gen0: 2), Page(60, 0.3, cpu: 1, allocated: 200_000, gen0: 2)],
            [follower, leader], new LatencyHistogram());

        Assert.Equal(5, breakdown.Commit.TotalMilliseconds, 6);
        Assert.Equal([false, true], breakdown.Nodes.Select(node => node.IsLeader));
        Assert.Equal((2.0, 800_000.0), (breakdown.Nodes[1].Cpu.TotalSeconds, breakdown.Nodes[1].AllocatedBytes));
        Assert.Equal([5.0, 1, 0], breakdown.Nodes[1].Collections);
    }

    private static MetricsSample Page(int commits, double commitSeconds, double cpu, int allocated, int gen0) =>
        MetricsSample.Read(FormattableString.Invariant(
            $$"""
            # HELP raft_commit_duration_seconds On the leader
            # TYPE raft_commit_duration_seconds histogram
            raft_commit_duration_seconds_bucket{group="kv",node="n1",le="+Inf"} {{commits}}
            raft_commit_duration_seconds_sum{group="kv",node="n1"} {{commitSeconds}}
            raft_commit_duration_seconds_count{group="kv",node="n1"} {{commits}}
            dotnet_process_cpu_time_seconds_total{cpu_mode="user"} {{cpu - 0.5}}
            dotnet_process_cpu_time_seconds_total{cpu_mode="system"} 0.5
            dotnet_gc_heap_total_allocated_bytes_total {{allocated}}
            dotnet_gc_collections_total{gc_heap_generation="gen0"} {{gen0}}
            dotnet_gc_collections_total{gc_heap_generation="gen1"} {{commits / 50}}
            nonsense

            """));
}
