using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>A backup, and the writes that were acknowledged before it.</summary>
internal sealed record SavedBackup(string File, Dictionary<string, string> Owed);

/// <summary>The procedures of <c>runbook.md</c>, for any use.</summary>
internal sealed class Runbooks(OperatedCluster cluster, OperatorLoad load)
{
    /// <summary>The names of the steps.</summary>
    public const string Stop = "stop", StopOthers = "stop the others", Aside = "move the folder aside",
        OthersAside = "move the other folders aside", Command = "run the command",
        OthersCommand = "run it on the others", Start = "start", StartOthers = "start the others";

    /// <summary>Whether a command can get a wrong clock.</summary>
    public static bool HasFakeTime => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Any(folder => File.Exists(Path.Combine(folder, "faketime")));

    private OperatedNodes Nodes => cluster.Nodes;

    /// <summary>Follows a runbook without a slip.</summary>
    public async Task Follow(Runbook book)
    {
        foreach (var step in book.Steps)
            await Task.WhenAll(step.Machines.Select(machine => step.Run(new(cluster.Settings(machine)))));
        if (book.Kept is not null)
            await load.BeginHistory(book.Kept);
    }

    /// <summary>"Back up and restore". Restoring every node is the older way, and the one of etcd.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="restored">The nodes that get it. The others start empty.</param>
    /// <param name="options">More options for the command.</param>
    public Runbook Restore(SavedBackup backup, int[] restored, params string[] options) => new(
        [
            .. StopAll(restored),
            Do(Aside, restored, Nodes.MoveAside),
            Do(OthersAside, [.. OperatedNodes.All.Except(restored)], Nodes.MoveAside),
            new(Command, restored, input =>
                Offline(input, ["restore", input.OtherFile?.Invoke(backup.File) ?? backup.File, .. options])),
            .. StartAll(restored),
        ],
        backup.Owed);

    /// <summary>"A majority is lost".</summary>
    /// <param name="survivor">The node with the last copy.</param>
    /// <param name="kept">The writes that it has had.</param>
    /// <param name="options">More options for the command.</param>
    public Runbook Recover(int survivor, Dictionary<string, string> kept, params string[] options) => new(
        [
            .. StopAll([survivor]),
            Do(OthersAside, [.. OperatedNodes.All.Except([survivor])], node => Nodes.Wipe(node)),
            new(Command, [survivor], async input => Assert.Contains(
                "CAN LOSE DATA", await Offline(input, ["recover", "--yes", .. options]), StringComparison.Ordinal)),
            // Under autopilot, enough empty nodes would bootstrap a group before the founder has met the survivor.
            .. StartAll([.. new[] { survivor }.Union(cluster.HasAutopilot ? [OperatedCluster.Founder] : [])]),
        ],
        kept);

    /// <summary>"Replace a disk or a machine", after the loss of a disk.</summary>
    public Runbook ReplaceDisk(int node, bool isLearner) => new(
    [
        new("", [node], _ => Nodes.Kill(node)),
        Do("", [node], lost => Nodes.Wipe(lost)),
        new(Start, [node], Launch),
        new(Command, [node], async input =>
            Check(await cluster.Command(cluster.Adding(input.Node, isLearner), input.Refusal), input)),
    ]);

    /// <summary>"All addresses change". The machines have their new addresses already.</summary>
    public Runbook MoveAll(int first)
    {
        string[] move = cluster.HasAutopilot ? ["move", "--members", Nodes.Named(cluster.Members)] : ["move"];
        return new(
        [
            new(Stop, [first], _ => Nodes.Kill(OperatedNodes.All)),
            new(Command, [first], input => Offline(input, move)),
            new(OthersCommand, [.. cluster.Members.Except([first])], input => Offline(input, move)),
            new(Start, [.. cluster.Members], Launch),
        ]);
    }

    /// <summary>"Start, stop, restart", for some nodes together.</summary>
    public Runbook Restart(params int[] nodes) =>
        new([new(Stop, [nodes[0]], _ => Nodes.Kill(nodes)), new(Start, nodes, Launch)]);

    private static RunbookStep Do(string name, int[] machines, Action<int> run) => new(name, machines, input =>
    {
        run(input.Node.Machine);
        return Task.CompletedTask;
    });

    private static string Check(CliRun command, StepInput input)
    {
        if (command.Code != ExitCode.Done)
            throw new StepFailedException($"the command has failed with {command.Code}: {command.Error}");
        input.Read?.Invoke(command.Output + command.Error);
        return command.Output + command.Error;
    }

    private RunbookStep[] StopAll(int[] first) =>
    [
        new(StopOthers, [first[0]], _ => Nodes.Kill(OperatedNodes.All.Except(first))),
        new(Stop, [first[0]], _ => Nodes.Kill(first)),
        new("", [first[0]], _ => load.Pause()),
    ];

    private RunbookStep[] StartAll(int[] first) =>
    [
        new(Start, first, Launch),
        new("", [first[0]], _ => cluster.HasAutopilot ? cluster.Leader() : Task.CompletedTask),
        new(StartOthers, [.. cluster.Members.Except(first)], Launch),
    ];

    /// <summary>Starts a node, and waits until it listens or has refused to start.</summary>
    private async Task Launch(StepInput input)
    {
        var process = Nodes.Launch(input.Node);
        await using var second = process == Nodes[input.Node.Machine] ? null : process;
        await Wait.Until($"{input.Node.Name} listens or ends", () =>
            process.HasExited || process.Output.Contains(OperatedNodes.Listens, StringComparison.Ordinal));
        if (process.HasExited)
            throw new StepFailedException(
                $"{input.Node.Name} has ended with {await process.Exit(Wait.Limit)}: {process.Output}{process.Error}");
    }

    /// <summary>Runs a command on the files of a stopped node, and returns what it prints.</summary>
    private async Task<string> Offline(StepInput input, string[] words)
    {
        var line = Nodes.Offline(input.Node, words);
        if (input is { Date: null, IsInterrupted: false })
            return Check(await CliRun.Run(line), input);
        // The runtime's own waits would not survive a false monotonic clock.
        string[] clock = ["env", "FAKETIME_FORCE_MONOTONIC_FIX=0", "faketime", "-m", "--exclude-monotonic"];
        await using var process = HostProcess.StartAfter(input.Date is null ? [] : [.. clock, input.Date], line);
        if (input.IsInterrupted && await Interrupt(process, Nodes.Program.DataOf(input.Node)))
            return "";
        return Check(new CliRun(await process.Exit(Wait.Limit), process.Output, process.Error), input);
    }

    /// <summary>
    /// Kills a command when it writes an image, as a closed terminal would, and the operator does not see it. Before
    /// that the folder has nothing that a node could notice. Returns false if the command has ended first.
    /// </summary>
    private static async Task<bool> Interrupt(HostProcess command, string data)
    {
        var images = Path.Combine(data, "snapshots.db-images");
        // The moment lasts only milliseconds, so this does not pause between two looks.
        await Task.Run(() => SpinWait.SpinUntil(() => command.HasExited || Directory.Exists(images), Wait.Limit));
        if (command.HasExited)
            return false;
        await command.Kill();
        return true;
    }
}
