using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>
/// The scenarios of commands. Each command first runs with a fault in each of its syncs and writes in turn, and must
/// then fail without a change. What it has reported as done must survive the power failure.
/// </summary>
internal static class CommandScenarios
{
    public static IEnumerable<PowerScenario> All =>
    [
        new("init", Init), new("backup", Backup),
        new("restore", bench => Restore(bench, 1)), new("restore-3", bench => Restore(bench, 3)),
    ];

    private static async Task<StateCheck> Init(Bench bench)
    {
        string[][] commands =
        [
            ["--nodes", "10.0.0.1", "--with-certificates"], ["--add", "node-2=10.0.0.2"], ["--client", "shop"],
            ["--renew", "node-1"], ["--renew", "ca"],
        ];
        List<(int Position, FileTree Files)> done = [(0, FileTree.Read(bench.Root))];
        foreach (var words in commands)
        {
            await WithEachFault(bench, "/disk-1", disk => ["init", .. words, "--out", $"{disk}/new/cluster"]);
            done.Add((bench.Report(), FileTree.Read(bench.Root)));
        }

        return position =>
        {
            // A command that was still running may have replaced some of the files.
            var (found, last) = (FileTree.Read(bench.Root), done.FindLastIndex(one => one.Position <= position));
            var next = done[Math.Min(last + 1, done.Count - 1)].Files;
            return done[last].Files.MissingIn(found).Intersect(next.MissingIn(found)).FirstOrDefault() is { } path
                ? throw new BrokenPromiseException($"{path} is missing, or is not what raft init wrote")
                : Task.CompletedTask;
        };
    }

    private static async Task<StateCheck> Backup(Bench bench)
    {
        var (cluster, folder) = (NodeScenarios.StoreOnDisk(bench, 1), $"{bench.Root}/disk-2/backups");
        await cluster.Start();
        List<(int Position, string File)> done = [];
        for (var round = 0; round < 3; round++)
        {
            await cluster.Load(15, NodeScenarios.Mixed);
            if (round == 0)
                bench.Focus();
            await WithEachFault(
                bench, "/disk-2", disk => ["backup", $"{disk}/backups", "--keep", "1", .. cluster.Urls]);
            done.Add((bench.Report(), Directory.GetFiles(folder).Single()));
        }

        return async position =>
        {
            var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.raft") : [];
            foreach (var file in files)
                Expect(await CliRun.Run("verify", file));
            // The names are times.
            if (done.FindLast(one => one.Position <= position).File is { } last
                && !files.Any(file => string.CompareOrdinal(file, last) >= 0))
                throw new BrokenPromiseException($"{last} is lost, and there is no later backup");
        };
    }

    /// <summary>A restore that has not reported its end must be complete, or work when it is repeated.</summary>
    private static async Task<StateCheck> Restore(Bench bench, int nodes)
    {
        var (source, backup) = (NodeScenarios.StoreOnDisk(bench, 1), $"{bench.Root}.raft");
        var empty = FileTree.Read(bench.Root);
        await source.Start();
        await source.Load(90, NodeScenarios.Mixed);
        Expect(await CliRun.Run(["backup", backup, .. source.Urls]));
        bench.Replace(empty, (await bench.End()).Changes.Count);
        // Otherwise the empty nodes found a cluster of their own whenever the restored one is slow to start.
        var cluster = NodeScenarios.StoreOnDisk(bench, nodes, "founders=none");
        cluster.IsRestored = true;
        await RestoreWithFaults(bench, Run);
        var done = bench.Report();
        await cluster.Start();
        await cluster.Load(45, NodeScenarios.Mixed);
        return async position =>
        {
            if (position < done && await Run() is var again && !IsRestored(again))
                Expect(again);
            await cluster.Check(position);
        };

        Task<CliRun> Run() => CliRun.Run(
            "restore", backup, "--config", StoreNode.ConfigOf(cluster.PlaceOf(1)), "--data", cluster.PlaceOf(1).Data);
    }

    /// <summary>A failed restore leaves empty databases. The next one must not mind them.</summary>
    private static async Task RestoreWithFaults(Bench bench, Func<Task<CliRun>> restore)
    {
        (DiskFault, string)[] faults =
            [(DiskFault.Full, ""), (DiskFault.Write, "/image-"), (DiskFault.Sync, "/image-"), (DiskFault.Sync, "-wal")];
        foreach (var (fault, victim) in faults)
        {
            bench.Recorder.Fail(fault, victim, spared: 0, count: int.MaxValue);
            var failed = await restore();
            if (!bench.Recorder.Mend() || failed.Code == 0)
                throw new BrokenPromiseException($"raft restore has not noticed the fault {fault} of *{victim}*");
        }

        Expect(await restore());
    }

    private static bool IsRestored(CliRun restore) => restore.Error.Contains("is not empty", StringComparison.Ordinal);

    /// <summary>Runs a command on copies of a disk with each fault, and then on the disk without one.</summary>
    private static async Task WithEachFault(Bench bench, string disk, Func<string, string[]> command)
    {
        var (before, copy) = (FileTree.Read(bench.Root + disk), $"{bench.Root}-copy");
        foreach (var fault in (DiskFault[])[DiskFault.Sync, DiskFault.Full])
        {
            for (var (spared, hasStruck) = (0, true); hasStruck; spared++)
            {
                before.WriteTo(copy);
                var recorder = new Recorder(copy);
                recorder.Fail(fault, "", spared, count: 1);
                var run = await CliRun.Run(command(copy));
                hasStruck = recorder.Mend();
                var (changes, after) = (recorder.Stop(), FileTree.Read(copy));
                var durable = new Recording(before, changes, 0).DiskAt(changes.Count)
                    .After(Outage.Lost, bench.NewRandom());
                var wrong = run.Code == 0 ? after.MissingIn(durable) : after.DifferencesTo(before);
                if (wrong.FirstOrDefault(path => !Directory.Exists(copy + path)) is { } path)
                    throw new BrokenPromiseException(
                        $"raft {string.Join(' ', command(""))} has ended with {run.Code} after the fault {fault} in "
                        + $"call {spared + 1}, but {path} {(run.Code == 0 ? "is not on the disk" : "has changed")}");
            }
        }

        Expect(await CliRun.Run(command(bench.Root + disk)));
    }

    private static void Expect(CliRun run)
    {
        if (run.Code != 0)
            throw new BrokenPromiseException($"a command has ended with {run.Code}: {run.Error}");
    }
}
