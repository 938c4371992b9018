using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>The tasks of the lab, with three real processes and the files of the lab.</summary>
public sealed partial class LabSpecs : IDisposable
{
    // Three elections, with starts of processes between them.
    private static readonly TimeSpan MaxWait = ProcessCluster.MaxWait * 2;

    // Each run after the first one finds the files of the previous run.
    private static readonly int Runs = SpecRun.Size(quick: 1, all: 2);

    private readonly TempFolder _folder = TempFolder.Create("lab");
    private readonly int _port = FreePort.Rows();   // three for the nodes among each other, three for clients

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Task_2_kills_two_leaders_and_the_last_node_elects_no_leader()
    {
        for (var run = 1; run <= Runs; run++)
        {
            var events = await Play("election");

            Assert.Equal(["leader", "killed", "leader", "killed", "none", "done"], KindsOf(events));
            var (first, second) = (NodeOf(events, "killed", 0), NodeOf(events, "killed", 1));
            var last = NodeOf(events, "none", 0);
            Assert.Equal([1, 2, 3], new[] { first, second, last }.Order());
            Assert.Equal($"LEADER => {Address(first)}\nLEADER IS NOW NODE {first}\n", Text($"task2_node{first}.txt"));
            var until = Follows(first) + Often("LEADER => None");
            AssertLines(
                $"task2_node{second}.txt",
                $"{until}{Once($"LEADER => {Address(second)}")}{Once($"LEADER IS NOW NODE {second}")}");
            AssertLines($"task2_node{last}.txt", $"{until}{Follows(second)}{Often("LEADER => None", least: 3)}");
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Task_3_replicates_the_writes_of_each_leader_and_the_first_leader_returns_as_a_follower()
    {
        var log = "";
        for (var run = 1; run <= Runs; run++)
        {
            var events = await Play("replication");

            var (first, second) = (NodeOf(events, "written", 0), NodeOf(events, "written", 1));
            log = Replicated(log, "data_id", $"{first}", $"{second}");
            AssertLines($"task3_node{first}.txt", $"{Wrote(first)}{Follows(second)}");
            var until = Follows(first) + Often("LEADER => None");
            AssertLines($"task3_node{second}.txt", $"{until}{Wrote(second)}");
            AssertLines($"task3_node{6 - first - second}.txt", $"{until}{Follows(second)}");
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Task_3_ends_each_leader_after_its_write()
    {
        var events = await Play("replication", "--stay-away", "--interval", "3s");

        var (first, second) = (NodeOf(events, "ended", 0), NodeOf(events, "ended", 1));
        Replicated("", "data_id", $"{first}", $"{second}", gone: first);
        Assert.Equal(
            $"LEADER => {Address(first)}\nLEADER -> {first}\ndone writing data_id\ndone writing data\n",
            Text($"task3_node{first}.txt"));
        Assert.Equal($$"""{"data_id": {{first}}}""", Text($"{FilesOf(first)}.state_machine"));
        AssertLines(
            $"task3_node{6 - first - second}.txt",
            $"{Follows(first)}{Often("LEADER => None")}{Follows(second)}{Often("LEADER => None")}");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_variant_logs_only_changes_and_each_leader_replaces_the_value_of_the_previous_one()
    {
        var events = await Play("variable");

        var (first, second) = (NodeOf(events, "written", 0), NodeOf(events, "written", 1));
        Replicated("", "VARIABLE", "\"first value\"", "\"second value\"");
        const string note = "Leader is now: ";
        var until = Follows(first, note) + Once(note + "None");
        var done = Once("Done writing VARIABLE") + Once("Check the .log and .state_machine files!");
        AssertLines($"node{first}_CUSTOMLOG.log", $"{Once(note + Address(first))}{done}{Follows(second, note)}");
        var last = $"node{6 - first - second}_CUSTOMLOG.log";
        AssertLines(last, $"{until}{Follows(second, note)}");
        Assert.DoesNotMatch(RepeatedLine(), Text(last));
        AssertLines($"node{second}_CUSTOMLOG.log", $"{until}{Once(note + Address(second))}{done}");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_in_its_own_terminal_prints_done_after_its_write_and_Ctrl_C_ends_it()
    {
        string[] Node(int node) =>
        [
            "lab", "node", $"{node}", "--task", "replication", "--interval", "200ms", "--out", _folder, "--data",
            Path.Combine(_folder, "data"), "--port", $"{_port}",
        ];
        await using var one = HostProcess.Start(Node(1));
        await using var two = HostProcess.Start(Node(2));

        var ended = await Task.WhenAny(one.Exit(MaxWait), two.Exit(MaxWait));

        Assert.Equal(0, await ended);
        var (leader, other) = one.HasExited ? (one, two) : (two, one);
        Assert.Equal(("done\n", ""), (leader.Output, leader.Error));
        other.Signal("INT");
        Assert.Equal(0, await other.Exit(MaxWait));
        Assert.Equal("", other.Output + other.Error);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_log_of_a_running_or_stopped_node_can_be_exported()
    {
        await using var cluster = await ProcessCluster.Start(3);
        Assert.Equal(0, (await CliRun.RunPatiently("set", "data_id", "1", "--nodes", cluster.Nodes)).Code);
        Assert.Equal(0, (await CliRun.RunPatiently("set", "who", "ana", "--nodes", cluster.Nodes)).Code);
        await cluster.Until("all nodes have both", async () => (await Task.WhenAll(
            cluster.Running.Select(n => cluster.Get(n, "who", "?consistency=stale")))).All(v => v == "ana"));
        var term = (await cluster.Status(1))!.Term;

        var export = await Wait.For("no node is left out", Export, one => one.Error.Length == 0);

        Assert.Equal((0, 9), (export.Code, export.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length));
        var names = Enumerable.Range(1, 3).Select(
            n => Path.Combine(_folder, cluster.PeerAddressOf(n).Replace(':', '_'))).ToList();
        var log = $$$"""{"term": {{{term}}}, "command": {"data_id": 1}}""" + "\n"
            + $$$"""{"term": {{{term}}}, "command": {"who": "ana"}}""" + "\n";
        Assert.All(names, name => Assert.Equal(log, File.ReadAllText(name + ".log")));
        Assert.All(names,
            name => Assert.Equal("""{"data_id": 1, "who": "ana"}""", File.ReadAllText(name + ".state_machine")));

        await cluster[1].Kill();
        Assert.Contains($"{cluster.AddressOf(1).Authority} is left out: not running", (await Export()).Error);
        var running = File.ReadAllText(names[0] + ".storage");
        File.Delete(names[0] + ".log");
        File.Delete(names[0] + ".state_machine");
        var stopped = await CliRun.Run(
            "log", "--format", "raftos", "--out", _folder, "--config", cluster.ConfigOf(1), "--data", cluster.Data);

        Assert.Equal((0, $"raft: read {cluster.ConfigOf(1)}"), (stopped.Code, stopped.Error.TrimEnd()));
        Assert.Equal(log, File.ReadAllText(names[0] + ".log"));
        Assert.Equal("""{"data_id": 1, "who": "ana"}""", File.ReadAllText(names[0] + ".state_machine"));
        Assert.Equal(running, File.ReadAllText(names[0] + ".storage"));

        Task<CliRun> Export() =>
            CliRun.RunPatiently("log", "--format", "raftos", "--out", _folder, "--nodes", cluster.Nodes);
    }

    [Fact]
    public async Task Wrong_arguments_are_refused_before_a_process_starts()
    {
        Assert.Equal(2, (await CliRun.Run("lab")).Code);
        Assert.Equal(2, (await CliRun.Run("lab", "election", "--interval", "often")).Code);
        Assert.Equal(2, (await CliRun.Run("lab", "election", "--port", "80")).Code);
        Assert.Equal(2, (await CliRun.Run("lab", "node", "4")).Code);
        Assert.Equal(2, (await CliRun.Run("lab", "node", "1", "--task", "lunch")).Code);
        Assert.Equal(2, (await CliRun.Run("log", "--format", "xml")).Code);
    }

    private async Task<List<JsonElement>> Play(string task, params string[] options)
    {
        await using var lab = HostProcess.Start(
        [
            "lab", task, "--json", "--out", _folder, "--data", Path.Combine(_folder, "data"), "--port", $"{_port}",
            .. options.Length > 0 ? options : ["--interval", "200ms"],
        ]);
        Assert.True(await lab.Exit(MaxWait) == 0, lab.Output + lab.Error);
        return [.. lab.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(
            line => JsonElement.Parse(line))];
    }

    /// <summary>Checks that the files of the nodes have the earlier log and two more writes.</summary>
    /// <returns>The log.</returns>
    private string Replicated(string before, string name, string first, string second, int gone = 0)
    {
        var nodes = new[] { 1, 2, 3 }.Where(node => node != gone).ToList();
        var log = Text($"{FilesOf(nodes[0])}.log");
        Assert.StartsWith(before, log, StringComparison.Ordinal);
        Assert.Equal(
            $$$"""{"term": N, "command": {"{{{name}}}": {{{first}}}}}""" + "\n"
                + $$$"""{"term": N, "command": {"{{{name}}}": {{{second}}}}}""" + "\n",
            Term().Replace(log[before.Length..], "\"term\": N"));
        foreach (var file in nodes.Select(FilesOf))
        {
            Assert.Equal(log, Text($"{file}.log"));
            Assert.Equal($$"""{"{{name}}": {{second}}}""", Text($"{file}.state_machine"));
            Assert.Matches(Storage(), Text($"{file}.storage"));
        }
        return log;
    }

    private static List<string> KindsOf(List<JsonElement> events) =>
        [.. events.Select(KindOf).Where(kind => kind != "started")];

    private static string KindOf(JsonElement happened) => happened.GetProperty("event").GetString()!;

    private static int NodeOf(List<JsonElement> events, string kind, int which) =>
        events.Where(e => KindOf(e) == kind).ElementAt(which).GetProperty("node").GetInt32();

    /// <summary>Shows the whole file after a failure, which <c>Assert.Matches</c> would cut off.</summary>
    private void AssertLines(string file, string pattern) => Assert.True(
        Regex.IsMatch(Text(file), $"\\A{pattern}\\z"), $"{file} does not match {pattern}:\n{Text(file)}");

    private string Text(string file) => File.ReadAllText(Path.Combine(_folder, file));

    private string Address(int node) => $"127.0.0.1:{_port + node - 1}";

    private string FilesOf(int node) => $"127.0.0.1_{_port + node - 1}";

    private string Wrote(int node) => Once($"LEADER => {Address(node)}") + Once($"LEADER -> {node}")
        + Once("done writing data_id") + Once("done writing data");

    /// <summary>On a busy machine a node can miss its leader for a moment, and find it again.</summary>
    private string Follows(int leader, string note = "LEADER => ") =>
        $"{Often(note + Address(leader))}({Often(note + "None")}{Often(note + Address(leader))})*";

    private static string Once(string line) => Regex.Escape(line) + "\n";

    private static string Often(string line, int least = 1) => $"({Once(line)}){{{least},}}";

    [GeneratedRegex("^(.+\n)\\1", RegexOptions.Multiline)]
    private static partial Regex RepeatedLine();

    [GeneratedRegex("\"term\": \\d+")]
    private static partial Regex Term();

    [GeneratedRegex("\\A\\{\"term\": \\d+, \"voted_for\": (null|\"127\\.0\\.0\\.1:\\d+\")\\}\\z")]
    private static partial Regex Storage();
}
