using System.Diagnostics;
using System.Text.Json.Nodes;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Released.Orders;

namespace Raft.Specs.Released;

/// <summary>
/// Writes a frozen log backup of <see cref="Orders"/> with two histories. From the second it makes a file of
/// corrections, and keeps the folder of a node that has applied only the first line.
/// </summary>
/// <param name="program">The Raft.Host.dll for the commands.</param>
internal sealed class FrozenHistory(string program) : IDisposable
{
    public const string Backups = "log-backup", Corrections = "corrections";

    /// <summary>The files with what the release answered.</summary>
    public const string Restored = "log-backup.txt", Corrected = "corrections.txt";

    private const string Fix = "fix.jsonl";

    private readonly string _work = Directory.CreateTempSubdirectory("raft-history-").FullName;
    private int _paths;

    public static async Task<int> Run(string frozen, string program)
    {
        using var history = new FrozenHistory(program);
        await history.Write(Path.Combine(frozen, Backups), Path.Combine(frozen, Corrections));
        await File.WriteAllLinesAsync(Path.Combine(frozen, Restored), await history.RestoreEach(frozen));
        await File.WriteAllLinesAsync(Path.Combine(frozen, Corrected), await history.CorrectAll(frozen));
        return 0;
    }

    /// <summary>Each history's name, and its latest rows.</summary>
    public async Task<List<string>> RestoreEach(string frozen)
    {
        List<string> answers = [];
        var backups = Path.Combine(frozen, Backups);
        foreach (var history in await Histories(backups))
        {
            await using var node = await OrderNode.Start<First>(await Restore(backups, history, "latest"));
            answers.Add($"{history}: {await node.Client.Read(new All())}");
        }

        return answers;
    }

    /// <summary>The rows of a copy of the node, before and after the whole file of corrections.</summary>
    public async Task<List<string>> CorrectAll(string frozen)
    {
        var copy = NewPath();
        Folders.Copy(Path.Combine(frozen, Corrections), copy);
        await using var node = await OrderNode.Start<First>(copy);
        var before = await node.Client.Read(new All());
        await Correct(node, Path.Combine(copy, Fix));
        return [before, await node.Client.Read(new All())];
    }

    public void Dispose() => Directory.Delete(_work, recursive: true);

    private async Task Write(string backups, string corrections)
    {
        var (first, positions) = await WriteHistory(NewPath(), backups, new(0, 3, 100), new(2, 2, 200), new(4, 1, 300));
        var data = await Restore(backups, first, $"{positions[1]}");
        (var second, positions) = await WriteHistory(data, backups, new(5, 1, 400), new(0, 1, 500), new(3, 2, 600));

        var (fix, firstLine) = (NewPath(), NewPath());
        await Raft(
            "undo", backups, "--history", second, "--from", $"{positions[1]}", "--to", "latest", "--output", fix);
        await File.WriteAllLinesAsync(firstLine, File.ReadLines(fix).Take(1));
        await using (var node = await OrderNode.Start<First>(data))
            await Correct(node, firstLine);
        Folders.Copy(data, corrections);
        File.Copy(fix, Path.Combine(corrections, Fix));
    }

    /// <summary>Sends commands that only the log files have. Returns their history and their positions.</summary>
    private async Task<(string History, List<long> Positions)> WriteHistory(
        string data, string backups, params Put[] commands)
    {
        var earlier = await Histories(Directory.CreateDirectory(backups).FullName);
        await using var node = await OrderNode.Start<First>(
            data, $"--raft:backup:folder={backups}", "--raft:backup:every=1h", "--raft:backup:log=1s");
        await node.Client.Read(new All());
        // A release without the hold refuses this.
        await TryRaft("hold", "--release", "--nodes", node.Root, "--group", OrderNode.Group, "--timeout", "60s");
        var history = (await Wait.For(
            "there is a full backup", () => Histories(backups), all => all.Count > earlier.Count))
            .Except(earlier).Single();
        List<long> positions = [];
        foreach (var command in commands)
            positions.Add(((CommandAnswer.Committed)(await node.Client.TrySend(command)).Outcome).Index);
        await Wait.Until("the log files have the last command", async () => (await TryRaft(
            "export", backups, "--history", history, "--at", $"{positions[^1]}", "--output", NewPath())).Code == 0);
        return (history, positions);
    }

    private async Task<List<string>> Histories(string backups) =>
        await TryRaft("verify", backups, "--json") is (0, var listed, _)
            ? [.. JsonNode.Parse(listed)!["histories"]!.AsArray().Select(one => (string)one!["history"]!).Order()]
            : [];

    private async Task<string> Restore(string backups, string history, string at)
    {
        var (data, settings) = (NewPath(), $"{NewPath()}.json");
        await File.WriteAllTextAsync(
            settings, $$"""{ "raft": { "node": "node-1", "members": { "node-1": "{{OrderNode.Address}}" } } }""");
        await Raft(
            "restore", backups, "--history", history, "--at", at, "--group", OrderNode.Group, "--config", settings,
            "--data", data);
        return data;
    }

    private Task Correct(OrderNode node, string file) => Raft(
        "correct", file, "--nodes", node.Root, "--group", OrderNode.Group, "--reason", "a mistake", "--timeout", "60s");

    private async Task Raft(params string[] arguments)
    {
        if (await TryRaft(arguments) is (not 0, var output, var error))
            throw new InvalidOperationException($"raft {string.Join(' ', arguments)}: {output}{error}");
    }

    private async Task<(int Code, string Output, string Error)> TryRaft(params string[] arguments)
    {
        using var raft = Process.Start(new ProcessStartInfo("dotnet", [program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var (output, error) = (raft.StandardOutput.ReadToEndAsync(), raft.StandardError.ReadToEndAsync());
        await raft.WaitForExitAsync().WaitAsync(Wait.Limit);
        return (raft.ExitCode, await output, await error);
    }

    private string NewPath() => Path.Combine(_work, $"{++_paths}");
}
