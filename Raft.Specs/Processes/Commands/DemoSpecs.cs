using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>The demo, on ports that a demo of the user does not need.</summary>
public sealed partial class DemoSpecs : IAsyncLifetime
{
    private const int MostNodes = 5;

    private static readonly TimeSpan MaxWait = ProcessCluster.MaxWait;

    private readonly TempFolder _data = TempFolder.Create("demo");
    private readonly int _offset = FreePort.Rows() - 8001;

    public static TheoryData<int> Sizes => [3, 2];

    public Task InitializeAsync() => Task.CompletedTask;

    // The nodes of a killed demo still have to stop. They free their ports first, and then close their files.
    public async Task DisposeAsync()
    {
        await Wait.Until("the nodes are gone", () => Task.FromResult(PortsAt(_offset).All(FreePort.IsFree)));
        await Wait.Until("their folder is deleted", () => Task.FromResult(Record.Exception(_data.Dispose) is null));
    }

    [UnixTheory]
    [MemberData(nameof(Sizes))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_demo_elects_a_leader_prints_hints_and_stops_all_its_nodes(int nodes)
    {
        await using var demo = Start(nodes);
        await demo.WaitForOutput("Ctrl-C stops all of them");
        Assert.Equal(new CliRun(0, "ana set to 4\n", ""), await Answer("set", "ana", "4", "--nodes", Nodes(nodes)));

        demo.Signal("TERM");

        Assert.Equal(0, await demo.Exit(MaxWait));
        Assert.Equal(3, (await CliRun.Run("get", "ana", "--nodes", Nodes(nodes))).Code);

        await using var again = Start(nodes);
        await again.WaitForOutput("Ctrl-C stops all of them");
        Assert.Equal("4\n", (await Answer("get", "ana", "--nodes", Nodes(nodes))).Output);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task When_the_leader_is_killed_the_demo_prints_the_next_leader_and_the_command_that_starts_the_node()
    {
        await using var demo = Start(3);
        await demo.WaitForOutput("Ctrl-C stops all of them");
        var leads = LeaderLine().Match(demo.Output);

        System.Diagnostics.Process.GetProcessById(int.Parse(
            leads.Groups[2].Value, CultureInfo.InvariantCulture)).Kill();

        await demo.WaitForOutput($"{leads.Groups[1].Value} has stopped");
        await demo.WaitForOutput($"demo start {leads.Groups[1].Value} --data {_data}");
        await demo.WaitForOutput("leads", times: 2);
    }

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_is_paused_and_resumed_without_other_programs()
    {
        var dotnet = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        await using var demo = HostProcess.StartWith(
            new() { ["PATH"] = dotnet }, "demo", "--nodes", "1", "--data", _data, "--port-offset", $"{_offset}");
        await demo.WaitForOutput("Ctrl-C stops all of them");
        Assert.Equal(new CliRun(0, "node-1 runs already\n", ""), await Order("resume"));

        Assert.Equal(new CliRun(0, "node-1 is paused\n", ""), await Order("pause"));
        await Wait.For(
            "the signal has stopped all its threads",
            () => CliRun.Run("get", "ana", "--nodes", Nodes(1), "--timeout", "500ms"), read => read.Code == 3);

        Assert.Equal(new CliRun(0, "node-1 is resumed\n", ""), await Order("resume"));
        Assert.Equal(0, (await Answer("set", "ana", "4", "--nodes", Nodes(1))).Code);

        Task<CliRun> Order(string order) => CliRun.Run("demo", order, "node-1", "--data", _data);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_nodes_of_a_killed_demo_end_too()
    {
        await using var demo = Start(1);
        await demo.WaitForOutput("Ctrl-C stops all of them");

        await demo.Kill();

        await Wait.Until("the node is gone", () => Task.FromResult(PortsAt(_offset).All(FreePort.IsFree)));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_demo_whose_ports_are_in_use_names_them_and_starts_no_node()
    {
        await using var first = Start(1);
        await first.WaitForOutput("Ctrl-C stops all of them");

        await using var second = Start(3);

        Assert.Equal(2, await second.Exit(MaxWait));
        Assert.Contains("is in use by another process", second.Error, StringComparison.Ordinal);
        Assert.Equal("", second.Output);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_demo_with_autopilot_also_starts_the_nodes_that_joined_an_earlier_one()
    {
        Directory.CreateDirectory(Path.Combine(_data, "node-5"));

        await using var demo = Start(3, "--cluster");

        await demo.WaitForOutput("can replace a failed one");
        Assert.Contains("node-5 starts", demo.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("node-4 starts", demo.Output, StringComparison.Ordinal);
    }

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task With_JSON_the_demo_prints_one_object_for_each_event()
    {
        await using var demo = Start(1, "--json");
        await demo.WaitForOutput("\"ready\"");

        demo.Signal("TERM");

        Assert.Equal(0, await demo.Exit(MaxWait));
        var events = demo.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(
            line => JsonNode.Parse(line)!).ToList();
        // On a busy machine the demo also says that it waits for a leader.
        events.RemoveAll(happened => (string?)happened["event"] == "waits");
        Assert.Equal(["started", "leads", "ready", "stopping"], events.Select(happened => (string?)happened["event"]));
        Assert.Equal("node-1", (string?)events[1]["node"]);
        Assert.True((long?)events[1]["term"] > 0);
        Assert.Equal(
            [$"http://127.0.0.1:{8001 + _offset}"], events[2]["nodes"]!.AsArray().Select(node => (string?)node));
    }

    private HostProcess Start(int nodes, params string[] more) => HostProcess.Start(
        ["demo", "--nodes", $"{nodes}", "--data", _data, "--port-offset", $"{_offset}", .. more]);

    private string Nodes(int nodes) =>
        string.Join(',', Enumerable.Range(1, nodes).Select(n => $"127.0.0.1:{8000 + _offset + n}"));

    // Repeats the command without an answer in time. On a busy machine a leader may lose its leadership.
    private static async Task<CliRun> Answer(params string[] command)
    {
        const int noAnswer = 3;
        var answer = new CliRun(noAnswer, "", "");
        await Wait.Until("a node answers", async () => (answer = await CliRun.Run(command)).Code != noAnswer);
        return answer;
    }

    /// <summary>All ports of a demo with that offset.</summary>
    private static IEnumerable<int> PortsAt(int offset) =>
        Enumerable.Range(1, MostNodes).SelectMany(node => new[] { 8000 + offset + node, 9000 + offset + node });

    [GeneratedRegex(@"term \d+: (node-\d) leads \(process (\d+)\)")]
    private static partial Regex LeaderLine();
}
