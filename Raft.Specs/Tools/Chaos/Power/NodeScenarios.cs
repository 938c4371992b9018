namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>Checks the files on a bench, which are those after a power failure at a position.</summary>
internal delegate Task StateCheck(int position);

/// <summary>Something that changes files. It runs once, and then many states of its recording are checked.</summary>
internal sealed record PowerScenario(string Name, Func<Bench, Task<StateCheck>> Record);

/// <summary>The scenarios of running nodes.</summary>
internal static class NodeScenarios
{
    /// <summary>Values that soon need an image file, and deletions.</summary>
    public static readonly int[] Mixed = [0, 200, 16_000, 16_000, 30_000];

    private static readonly string[] Snapshots = ["snapshot.every-entries=30", "snapshot.retain-entries=5"];
    private static readonly string[] OnDisk = [.. Snapshots, "state-memory=200KiB"];

    // Parts of paths. The first is every file and folder.
    private static readonly string[] Victims =
        ["", "journal.db-wal", "journal.db", "snapshots.db-wal", "-images", "-state", "-copies"];

    public static IEnumerable<PowerScenario> All =>
    [
        Loaded("small-writes", bench => Store(bench, 1, ["journal.page-size=4KiB"]), 900, 0, 20, 200, 1500),
        Loaded("large-writes", bench => Store(bench, 1, []), 24, 65_000, 200_000, 1_000_000),
        Loaded("in-memory", bench => Store(bench, 1, Snapshots), 150, Mixed),
        Loaded("on-disk", bench => Store(bench, 1, OnDisk), 150, Mixed),
        Loaded("on-disk-3", bench => Store(bench, 3, OnDisk), 120, Mixed),
        Loaded("machine", bench => Machine(bench, 1, groups: 1), 150, Mixed),
        Loaded("machine-3", bench => Machine(bench, 3, groups: 1), 120, Mixed),
        Loaded("groups", bench => Machine(bench, 1, groups: 3), 240, 0, 200, 50_000),
        Loaded("tables", bench => Tables(bench, 1), 150, Mixed),
        Loaded("tables-3", bench => Tables(bench, 3), 120, Mixed),
        Loaded("journal", bench => Journal(bench, 1), 120, 0, 200, 8000),
        Loaded("journal-3", bench => Journal(bench, 3), 90, 0, 200, 8000),
        new("first-start", bench => FirstStart(Store(bench, 1, []))),
        new("first-groups", bench => FirstStart(Machine(bench, 1, groups: 3))),
        new("install-3", Install), new("repair", RepairRecords), new("repair-3", RepairState),
        new("second-outage", SecondOutage), new("killed", Killed),
        new("failing-disk", bench => FailingDisk(bench, Store(bench, 1, OnDisk))),
        new("failing-journal", bench => FailingDisk(bench, Journal(bench, 1))),
    ];

    public static PoweredCluster StoreOnDisk(Bench bench, int nodes, params string[] settings) =>
        Store(bench, nodes, [.. OnDisk, .. settings]);

    private static PoweredCluster Store(Bench bench, int nodes, string[] settings) =>
        bench.Cluster(nodes, place => new StoreNode(place), settings);

    private static PoweredCluster Machine(Bench bench, int nodes, int groups) =>
        bench.Cluster(nodes, place => new MachineNode<MapMachine>(place, groups), Snapshots);

    private static PoweredCluster Tables(Bench bench, int nodes) =>
        bench.Cluster(nodes, place => new MachineNode<TextTable>(place, groups: 1), Snapshots);

    private static PoweredCluster Journal(Bench bench, int nodes) =>
        bench.Cluster(nodes, place => new JournalNode(place), Snapshots);

    /// <summary>A new cluster takes writes, restarts, and takes some more.</summary>
    private static PowerScenario Loaded(
        string name, Func<Bench, PoweredCluster> create, int writes, params int[] sizes) =>
        new(name, async bench =>
        {
            var cluster = create(bench);
            await cluster.Start();
            await cluster.Load(writes, sizes);
            await cluster.Stop();
            await cluster.Start();
            await cluster.Load(writes / 4, sizes);
            return cluster.Check;
        });

    /// <summary>In a longer recording, few states fall into the creation of the files.</summary>
    private static async Task<StateCheck> FirstStart(PoweredCluster cluster)
    {
        await cluster.Start();
        await cluster.Load(12, 200);
        return cluster.Check;
    }

    /// <summary>A follower needs a snapshot. Afterwards each write needs that follower.</summary>
    private static async Task<StateCheck> Install(Bench bench)
    {
        var cluster = Store(bench, 3, [.. OnDisk, "snapshot.archive-share=0"]);
        await cluster.Start();
        await cluster.Load(60, Mixed);
        await cluster.Stop(3);
        await cluster.Load(120, Mixed);
        bench.Focus();
        await cluster.Start(3);
        await cluster.ExpectWrites(bench.Position);
        await cluster.Stop(1);
        await cluster.Load(12, Mixed);
        return cluster.Check;
    }

    private static Task<StateCheck> RepairRecords(Bench bench) =>
        Repair(bench, Store(bench, 1, Snapshots), path => path.EndsWith("/snapshots.db", StringComparison.Ordinal));

    private static Task<StateCheck> RepairState(Bench bench) => Repair(
        bench, Store(bench, 3, OnDisk),
        path => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression("/disk-3/*/store-*.db", path));

    /// <summary>A node starts with a file that is overwritten after its header.</summary>
    private static async Task<StateCheck> Repair(Bench bench, PoweredCluster cluster, Func<string, bool> isVictim)
    {
        const int HeaderBytes = 100;
        await cluster.Start();
        await cluster.Load(150, Mixed);
        await cluster.ExpectWrites(bench.Position);
        var end = (await bench.End()).Changes.Count;
        var files = FileTree.Read(bench.Root);
        files.Single(file => isVictim(file.Key)).Value.AsSpan(HeaderBytes).Fill(0xFF);
        bench.Replace(files, end);
        cluster.IsDamaged = true;
        await cluster.Start();
        await cluster.ExpectWrites(bench.Position);
        await cluster.Load(12, Mixed);
        return cluster.Lines.Any(line => line.Contains("damaged", StringComparison.Ordinal))
            ? cluster.Check
            : throw new BrokenPromiseException("the damage was not noticed");
    }

    /// <summary>The power fails again while a node recovers from a failure during a commit of its state.</summary>
    private static async Task<StateCheck> SecondOutage(Bench bench)
    {
        var cluster = Store(bench, 1, OnDisk);
        await cluster.Start();
        await cluster.Load(120, Mixed);
        var (recording, random) = (await bench.End(), bench.NewRandom());
        var position = random.GetItems(PositionsOf(recording, ChangeKind.Sync, "/store-"), 1)[0];
        bench.Replace(recording.DiskAt(position).After(Outage.TornBlocks, random), position);
        await cluster.Start();
        await cluster.Load(45, Mixed);
        return cluster.Check;
    }

    /// <summary>A process is killed when a sync has failed. The next one sees pages that no disk has.</summary>
    private static async Task<StateCheck> Killed(Bench bench)
    {
        var (cluster, random) = (Store(bench, 1, OnDisk), bench.NewRandom());
        await cluster.Start();
        await cluster.Load(90, Mixed);
        bench.Focus();
        // The log of a state is synced for its header, for the commit, and for the checkpoint.
        (string, int)[] faults =
        [
            ("store-1.db-wal", 1), ("journal.db-wal", random.Next(30)), ("snapshots.db-wal", random.Next(4)),
            ("store-1.db-wal", random.Next(3)),
        ];
        foreach (var (victim, spared) in faults)
        {
            var armed = bench.Position;
            bench.Recorder.Fail(DiskFault.Sync, victim, spared, count: 1);
            await cluster.Load(90, Mixed);
            var recording = await bench.End();
            var failed = PositionsOf(recording, ChangeKind.FailedSync, victim).Where(at => at >= armed);
            bench.Kill(recording, failed.Select(at => at + 1).FirstOrDefault(recording.Changes.Count));
            await cluster.Start();
        }

        await cluster.Load(45, Mixed);
        return cluster.Check;
    }

    /// <summary>Syncs and writes fail, and the disk fills up. After each fault the node is started again.</summary>
    private static async Task<StateCheck> FailingDisk(Bench bench, PoweredCluster cluster)
    {
        var random = bench.NewRandom();
        await cluster.Start();
        await cluster.Load(45, Mixed);
        bench.Focus();
        foreach (var victim in Victims)
        {
            var fault = random.GetItems([DiskFault.Sync, DiskFault.Sync, DiskFault.Write, DiskFault.Full], 1)[0];
            var count = fault == DiskFault.Full ? 20 : random.Next(1, 4);
            bench.Recorder.Fail(fault, victim, spared: random.Next(4), count);
            await cluster.Load(45, Mixed);
            await cluster.Stop();
            bench.Recorder.Mend();
            await cluster.Start();
        }

        return cluster.Check;
    }

    private static int[] PositionsOf(Recording recording, ChangeKind kind, string part)
    {
        var disk = new ModelDisk(recording.Start);
        return
        [
            .. recording.Changes.Select((change, at) => (change.Kind, Path: disk.Apply(change), At: at))
                .Where(one => one.Kind == kind && one.Path!.Contains(part, StringComparison.Ordinal))
                .Select(one => one.At),
        ];
    }
}
