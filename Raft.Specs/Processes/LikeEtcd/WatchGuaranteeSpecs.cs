using Google.Protobuf;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// A watch gets its events once, in order and in whole revisions. Its progress is never ahead of them, and never goes
/// back. It can continue on any node, unless a client has compacted its next revision.
/// </summary>
public sealed class WatchGuaranteeSpecs
{
    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Watches_keep_their_guarantees_while_nodes_are_killed_stopped_and_paused()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        await SeededRun.StartNodes(cluster);
        var nodes = Endpoint.Of(cluster);

        foreach (var seed in SeededRun.Seeds(usually: 1))
            Assert.InRange(await new WatchedCluster(cluster, nodes, seed).Run(), 100, int.MaxValue);

        Array.ForEach(nodes, node => node.Dispose());
    }

    /// <summary>The keys a and b are written at revision 3, and c at 5. A number is a response with progress.</summary>
    [Theory]
    [InlineData(2, "ab 4 c 5", null)]
    [InlineData(2, "c", "got")]
    [InlineData(2, "ab c c", "got")]
    [InlineData(2, "ba", "got")]
    [InlineData(2, "a b", "reached 3 without")]
    [InlineData(2, "ab 5", "reached 5 without")]
    [InlineData(2, "ab c 4", "went back")]
    [InlineData(9, "5", "went back")]
    [InlineData(2, "ab end", "ended")]
    public void The_check_finds_each_broken_guarantee(long start, string responses, string? problem)
    {
        var history = new WatchHistory { Events = { Put('a'), Put('b'), Put('c') } };
        var watch = new WatchCreateRequest { Key = Bytes("a"), RangeEnd = Bytes("z"), StartRevision = start };

        var found = history.ProblemOf(watch, [.. responses.Split(' ').Select(text =>
            text == "end" ? new WatchResponse { Canceled = true }
            : long.TryParse(text, out var revision) ? new WatchResponse { Header = new() { Revision = revision } }
            : new WatchResponse { Events = { text.Select(Put) } })]);

        Assert.Equal(problem, found?[..(problem ?? found).Length]);
    }

    [Fact]
    public void The_check_finds_a_write_that_the_history_lacks()
    {
        var history = new WatchHistory { Events = { Put('a') } };
        var acknowledged = new Dictionary<ByteString, long> { [Bytes("a")] = 3 };

        Assert.Null(history.ProblemOf(acknowledged, [Put('a').Kv]));
        Assert.NotNull(history.ProblemOf(acknowledged, [Put('a').Kv, Put('c').Kv]));
        acknowledged[Bytes("c")] = 5;
        Assert.NotNull(history.ProblemOf(acknowledged, [Put('a').Kv]));
    }

    private static Event Put(char key) =>
        new() { Kv = new() { Key = Bytes($"{key}"), Value = Bytes($"{key}"), ModRevision = key == 'c' ? 5 : 3 } };
}
