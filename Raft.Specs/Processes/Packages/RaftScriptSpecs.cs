using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>The commands of an operator for a running demo, and their output.</summary>
[Collection("processes")]
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RaftScriptSpecs : IAsyncLifetime
{
    private static readonly string[] Down = ["node-1", "node-2", "node-3"];

    private readonly TempFolder _data = TempFolder.Create("door");
    private readonly int _offset = FreePort.Rows() - 8001;
    private HostProcess _demo = null!;

    public async Task InitializeAsync()
    {
        _demo = HostProcess.Start("demo", "--data", _data, "--port-offset", $"{_offset}");
        await Until("the demo has a leader", () =>
        {
            Assert.False(_demo.HasExited, _demo.Error);
            return Task.FromResult(_demo.Output.Contains("Ctrl-C stops", StringComparison.Ordinal));
        });
    }

    public async Task DisposeAsync()
    {
        _demo.CloseInput();
        await _demo.DisposeAsync();
        await Until("the nodes are gone", () => Task.FromResult(Ports(_offset).All(FreePort.IsFree)));
        await Until("they have closed their files", () => Task.FromResult(Record.Exception(_data.Dispose) is null));
    }

    [Fact]
    public async Task A_transfer_answers_with_the_next_leader_long_before_its_timeout()
    {
        var clock = Stopwatch.StartNew();
        var next = await Answer("transfer", "--timeout", "60s");

        Assert.Matches("^node-[123] leads\n$", next.Output);
        Assert.True(clock.Elapsed < TimeSpan.FromSeconds(50), $"it took {clock.Elapsed}");
        var leader = await Leader();
        Assert.Equal(new CliRun(0, $"{leader} leads\n", ""), await Run("transfer", leader));
    }

    [Fact]
    public async Task A_member_that_nobody_can_reach_is_added_as_a_learner_and_status_shows_it()
    {
        var added = await Answer("add", "node-4", "127.0.0.1:1");

        Assert.Equal((4, ""), (added.Code, added.Output));
        Assert.Contains("cannot reach it at 127.0.0.1:1", added.Error, StringComparison.Ordinal);
        Assert.Contains("raft remove node-4", added.Error, StringComparison.Ordinal);
        // With one address status also finds the other nodes.
        var status = (await Run("status")).Output;
        foreach (var node in new[] { "node-1", "node-2", "node-3", "node-4\t127.0.0.1:1 (peers)\tlearner, no answer" })
            Assert.Contains($"{node}\t", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_majority_every_verb_names_the_nodes_that_are_down()
    {
        Assert.Equal("node-2 is killed\n", (await Order("kill", "node-2")).Output);
        Assert.Equal("node-3 is killed\n", (await Order("kill", "node-3")).Output);
        const string why = "raft: No leader: 1 of 3 voters responds, 2 are needed. Down: node-2, node-3.\n";
        await Until("status says why", async () => await Run("status") is { Code: 1 } status
            && status.Error.EndsWith(why, StringComparison.Ordinal)
            && status.Error.Contains("[member-silent] node-3", StringComparison.Ordinal));
        // On a busy machine the node may answer too late. Then the result is unknown.
        await Until("a write is refused with the reason", async () =>
            await Run("set", "ana", "4") == new CliRun(3, "", why));

        foreach (var node in Down)
            Assert.Equal(
                $"{node} {(node == "node-1" ? "runs already" : "starts")}\n", (await Order("start", node)).Output);
        await Until("a write is served again", async () => (await Run("set", "ana", "4")).Code == 0);
    }

    [Fact]
    public async Task A_data_folder_of_another_cluster_is_found_before_the_start()
    {
        Assert.Equal("node-1 is killed\n", (await Order("kill", "node-1")).Output);
        var folder = Path.Combine(_data, "trial");
        await CliRun.Run("init", "--nodes", "1", "--out", folder, "--name", "trial",
            "--http-port", $"{FreePort.Next()}", "--peer-port", $"{FreePort.Next()}");

        var check =
            await CliRun.Run("node", "--check", "--config", Path.Combine(folder, "node-1.conf"), "--data", _data);

        Assert.Equal(2, check.Code);
        Assert.Contains(
            "belongs to cluster raft-demo, and raft.cluster-id is trial: use another data folder", check.Error,
            StringComparison.Ordinal);
    }

    private Task<CliRun> Run(params string[] line) =>
        CliRun.Run([.. line, "--nodes", $"http://127.0.0.1:{8001 + _offset}"]);

    private Task<CliRun> Order(string order, string node) => CliRun.Run("demo", order, node, "--data", _data);

    // Repeats the command without an answer in time. On a busy machine a leader may lose its leadership.
    private async Task<CliRun> Answer(params string[] line)
    {
        var answer = new CliRun(3, "", "");
        await Until("a leader answers", async () => (answer = await Run(line)).Code != 3);
        return answer;
    }

    private async Task<string> Leader()
    {
        var leader = "";
        await Until("a leader is known", async () => (leader = (await Run("status")).Output.Split('\n')
            .Select(line => line.Split('\t')).FirstOrDefault(cells => cells is [_, _, "leader", ..])?[0] ?? "") != "");
        return leader;
    }

    // Real processes start, elect and stop in real time, on machines that may be busy.
    private Task Until(string what, Func<Task<bool>> holds) =>
        Wait.Until(what, holds, () => _demo.Output, 3 * Wait.Limit);

    private static IEnumerable<int> Ports(int offset) =>
        Enumerable.Range(1, 3).SelectMany(node => new[] { 8000 + offset + node, 9000 + offset + node });
}
