using Raft.Specs.Tools.Chaos.Fuzz;
using Raft.Specs.Tools.Fixtures;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos.Fuzz;

/// <summary>A small run of <c>./raft fuzz</c>, with real processes in real time.</summary>
public sealed class FuzzSpecs(ITestOutputHelper output)
{
    private const int Requests = 3_000;
    private const int Seed = 20_26;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Nodes_keep_running_and_lose_no_write_under_invalid_messages()
    {
        using var run = new FuzzRun(new FuzzPlan(Requests, Seed));

        var report = await run.Run(CancellationToken.None);

        foreach (var line in report.Text())
            output.WriteLine(line);
        Assert.Empty(report.Errors());
        Assert.True(report.Answers.Count > 20, "the fuzzer slept");
    }

    /// <summary>Otherwise its changed bytes would test nothing but the first check of Akka.</summary>
    [Fact]
    public async Task A_recorded_connection_brings_the_same_messages_to_another_node()
    {
        var recorded = await RecordedConnection.Record(
            "/user/node", [new ForgedMessage("A", [1]), new ForgedMessage("B", [2, 3])]);
        await using var node = Peer.Start("raft", ForgedMessage.Config);
        var recorder = node.NewRecorder("node");

        await FuzzConnection.Say(node.Address.Port!.Value, recorded.Again(node.Address.Port!.Value), false, default);

        var arrived = (await recorder.Take(2, "for both messages")).Cast<ForgedMessage>();
        Assert.Equal(["A 01", "B 0203"], arrived.Select(one => $"{one.Manifest} {Convert.ToHexString(one.Bytes)}"));
    }
}
