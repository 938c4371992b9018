using static Raft.Specs.Pure.Operations.Slips.Slip;

namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>The procedures of runbook.md, upgrade.md and migrate.md, step by step.</summary>
internal static class Runbooks
{
    private const string Restart = "restart", Restore = "restore", Replace = "replace a disk", Recover = "recover";
    private const string RestoreEach = "restore on each member", Upgrade = "upgrade", Migrate = "move in from etcd";
    private const string Differ = "nodes that differ", StopClients = "stop the clients", SaveEtcd = "save a snapshot";
    private const string StartAll = "start all nodes", TakeBackup = "raft backup", RunRestore = "raft restore";
    private const string StartFirst = "start the first node", RunRecover = "raft recover", NewCluster = "a new cluster";

    private static readonly Slip[] OfStart = [Interrupt, OtherNode, OtherName, OtherFolder, OtherFile];

    /// <summary>The runbooks by their names.</summary>
    public static IReadOnlyList<(string Name, RunbookStep[] Steps)> All { get; } =
    [
        (Restart,
        [
            new("stop all nodes", (shell, slip) => Each(shell.Three, slip, one => one.Stop()), [Interrupt]),
            new(StartAll, StartThree, [Interrupt, OtherName, OtherFolder]),
        ]),
        ("restart one node",
        [
            new("stop it", (shell, slip) => shell.Three[slip == OtherNode ? 2 : 1].Stop(), [OtherNode]),
            new("start it", (shell, slip) => shell.Start(shell.Three[1], slip), OfStart),
        ]),
        (Restore,
        [
            new(TakeBackup, (shell, slip) => shell.Backup(slip), [Interrupt, OtherNode]),
            new("clients go on writing", (shell, _) => shell.Disaster(), null),
            new("empty the first node", (shell, slip) => Empty(shell.Three[..1], slip), [OtherFolder]),
            new("empty the others", (shell, slip) => Empty(shell.Three[1..], slip), [Interrupt, OtherFolder]),
            new(RunRestore, (shell, slip) => shell.Restore(shell.Three[0], slip), [.. OfStart, OtherClock]),
            .. StartOneByOne(),
        ]),
        (RestoreEach,
        [
            new(TakeBackup, (shell, slip) => shell.Backup(slip), null),
            new("clients go on writing", (shell, _) => shell.Disaster(), null),
            new("all disks fail", (shell, _) => Empty(shell.Three, None), null),
            .. Enumerable.Range(0, 3).Select(i => new RunbookStep(
                $"restore and start node {i + 1}", (shell, slip) => RestoreOne(shell, shell.Three[i], slip),
                [Interrupt])),
        ]),
        (Replace,
        [
            new("a disk fails", (shell, _) => shell.Three[2].MoveFolderAside(), null),
            new("start it empty", (shell, slip) => shell.Start(shell.Three[2], slip, joins: true), OfStart),
            new("raft add", (shell, slip) => shell.Add(shell.Three[2], slip), [Interrupt, OtherNode, OtherName]),
        ]),
        (Recover,
        [
            new("two disks fail", (shell, _) => Empty(shell.Three[1..], None), null),
            new("stop the survivor", (shell, _) => shell.Three[0].Stop(), []),
            new(RunRecover, (shell, slip) => shell.Recover(shell.Three[0], slip),
                [Interrupt, OtherNode, OtherName, OtherFolder, OtherClock]),
            .. StartOneByOne(),
        ]),
        ("add a member",
        [
            new("a fourth machine arrives", (shell, _) => shell.Members.Add(shell.Spare), null),
            new("start it", (shell, slip) => shell.Start(shell.Spare, slip, joins: true), [Interrupt, OtherFile]),
            new("raft add", (shell, slip) => shell.Add(shell.Spare, slip), [Interrupt, OtherNode, OtherName]),
        ]),
        ("remove a member",
        [
            new("a machine is to go", (shell, _) => shell.Members.Remove(shell.Three[2]), null),
            new("raft remove", (shell, slip) => shell.Remove(shell.Three[2], slip), [Interrupt, OtherNode]),
            new("stop it", (shell, slip) => shell.Three[slip == OtherNode ? 1 : 2].Stop(), [OtherNode]),
        ]),
        ("two histories",
        [
            new("a backup is restored on one node", (shell, _) => RestoreOne(shell, shell.Three[2], None), null),
            new("empty that node", (shell, slip) => Empty(shell.Three[2..], slip), [OtherFolder]),
            new("start it empty", (shell, slip) => shell.Start(shell.Three[2], slip, joins: true), OfStart),
            new("raft add", (shell, slip) => shell.Add(shell.Three[2], slip), [Interrupt, OtherNode, OtherName]),
        ]),
        ("move a node",
        [
            new("raft add", (shell, slip) => shell.Readdress(shell.Three[1], slip), [Interrupt, OtherNode]),
            new("move it", (shell, _) => Relocate(shell.Three[1]), []),
            new("start it", (shell, slip) => shell.Start(shell.Three[1], slip), OfStart),
        ]),
        ("all addresses change",
        [
            new("the machines move", (shell, _) => Array.ForEach(shell.Three, Relocate), null),
            .. Enumerable.Range(0, 3).Select(i => new RunbookStep(
                $"raft move on node {i + 1}", (shell, slip) => shell.Move(shell.Three[i], slip), OfStart)),
            new(StartAll, StartThree, [Interrupt, OtherName]),
        ]),
        (NewCluster,
        [
            new("three machines arrive", (shell, _) => shell.BeginAnew(), null),
            .. Enumerable.Range(0, 3).Select(i => new RunbookStep(
                $"start node {i + 1}", (shell, slip) => shell.Start(shell.Three[i], slip),
                [Interrupt, OtherNode, OtherName])),
        ]),
        ("a damaged journal",
        [
            new("the last journal is damaged", (shell, _) => shell.Data.DamageLastJournal(), null),
            new("choose the longer copy", (shell, slip) => shell.Data.ChooseCopy(slip), [OtherFolder]),
            new(RunRecover, (shell, slip) => shell.Recover(shell.Three[0], slip), [Interrupt, OtherNode]),
            .. StartOneByOne().Select(step => step with { Slips = null }),      // as in any recovery
        ]),
        (Differ,
        [
            new("a state becomes wrong", (shell, _) => shell.Data.Diverge(), null),
            new("raft reset", (shell, slip) => shell.Data.Reset(slip), [Interrupt, OtherNode]),
        ]),
        ("a command that stops every node",
        [
            new("the command arrives", (shell, _) => shell.Data.SendDeadlyCommand(), null),
            new("stop all nodes", (shell, slip) => Each(shell.Three, slip, one => one.Stop()), [Interrupt]),
            new("raft recover --skip", (shell, slip) => Each(shell.Three, slip, one => shell.Data.Skip(one, slip)),
                [Interrupt, OtherName, OtherFolder]),
            new(StartAll, StartThree, [Interrupt, OtherName]),
        ]),
        (Upgrade,
        [
            .. Enumerable.Range(0, 3).Select(i => new RunbookStep(
                $"upgrade node {i + 1}", (shell, slip) => shell.Upgrade(shell.Three[i], slip),
                [Interrupt, OtherNode, OtherName, OtherFolder])),
        ]),
        (Migrate,
        [
            new(StopClients, (shell, _) => shell.AreClientsStopped = true, []),
            new(SaveEtcd, (shell, slip) => shell.Backup(slip), [Interrupt, OtherNode]),
            new("etcd stops", (shell, _) => shell.StopEtcd(), null),
            new(RunRestore, (shell, slip) => shell.Restore(shell.Three[0], slip), [.. OfStart, OtherClock]),
            .. StartOneByOne(),
        ]),
    ];

    /// <summary>The runbooks with <c>raft.founders = none</c>, which the version before an upgrade lacks.</summary>
    public static IReadOnlyList<(string Name, RunbookStep[] Steps)> ByOrder { get; } =
    [
        .. All.Where(book => book.Name is not (Upgrade or NewCluster)),
        (NewCluster,
        [
            .. All.Single(book => book.Name == NewCluster).Steps,
            new("raft bootstrap", (shell, slip) => shell.Bootstrap(slip), [Interrupt]),
        ]),
    ];

    /// <summary>Every slip of every step, and each runbook without one.</summary>
    public static IReadOnlyList<SlipCase> Cases { get; } = CasesOf(All);

    /// <summary>The same for <see cref="ByOrder"/>.</summary>
    public static IReadOnlyList<SlipCase> CasesByOrder { get; } = CasesOf(ByOrder);

    /// <summary>The slips after which all nodes see empty folders. With <c>none</c>, they then wait.</summary>
    public static IReadOnlyList<SlipCase> AllEmpty { get; } =
    [
        new(Restart, StartAll, OtherFolder), new(Restore, RunRestore, Skip), new(Restore, RunRestore, OtherFolder),
        new(Restore, StartFirst, OtherFolder), new(Recover, StartFirst, OtherFolder),
        new(Migrate, RunRestore, Skip), new(Migrate, RunRestore, OtherFolder), new(Migrate, StartFirst, OtherFolder),
    ];

    /// <summary>
    /// The slips after which the nodes may have no evidence that anything is wrong. repairs.md lists them, with what
    /// the operator can check instead.
    /// </summary>
    public static IReadOnlySet<SlipCase> Unnoticeable { get; } = new HashSet<SlipCase>(AllEmpty)
    {
        // An older backup is restored.
        new(Restore, TakeBackup, Skip), new(Restore, RunRestore, OtherFile),
        new(Migrate, StopClients, Skip), new(Migrate, SaveEtcd, Skip), new(Migrate, RunRestore, OtherFile),
        // The clock is behind a restore that the backup does not know of.
        new(Restore, RunRestore, OtherClock),
    };

    /// <summary>Whether the steps of a runbook are the same with autopilot.</summary>
    public static bool AllowsAutopilot(string runbook) => runbook is Restart or Restore or Replace;

    /// <summary>What the cluster of a runbook must have.</summary>
    public static Subject[] FeaturesOf(string runbook) =>
        runbook switch { Differ => [Subject.Comparison], Upgrade => [Subject.MixedLevels], _ => [] };

    /// <summary>Whether the cluster may have been restored before. Neither etcd nor the old version has been.</summary>
    public static bool AllowsEarlierRestore(string runbook) => runbook is not (Upgrade or Migrate);

    private static List<SlipCase> CasesOf(IEnumerable<(string Name, RunbookStep[] Steps)> books) =>
    [
        .. books.SelectMany(book => book.Steps.Where(step => step.Slips is not null)
            .SelectMany(step => step.Slips!.Concat([Skip, Repeat])
                .Select(slip => new SlipCase(book.Name, step.Name, slip)))
            .Prepend(new SlipCase(book.Name, "", None))),
    ];

    private static RunbookStep[] StartOneByOne() =>
    [
        new(StartFirst, (shell, slip) => shell.Start(shell.Three[0], slip), [.. OfStart.Except([OtherFile])]),
        new("start the second empty", (shell, slip) => shell.Start(shell.Three[1], slip, joins: true), OfStart),
        new("start the third empty", (shell, slip) => shell.Start(shell.Three[2], slip, joins: true), OfStart),
    ];

    private static void StartThree(Shell shell, Slip slip) => Each(
        shell.Three, slip, one => shell.Start(one, slip == Interrupt ? None : slip, renamed: shell.Three));

    /// <summary>Stops nodes and moves their folders aside. If that is another folder, their own one stays.</summary>
    private static void Empty(Machine[] machines, Slip slip) => Each(machines, slip, one =>
    {
        one.Stop();
        if (slip != OtherFolder)
            one.MoveFolderAside();
    });

    private static void RestoreOne(Shell shell, Machine machine, Slip slip)
    {
        shell.NextDay();
        machine.MoveFolderAside();
        shell.Restore(machine, slip);
        shell.Start(machine);
    }

    private static void Relocate(Machine machine)
    {
        machine.Stop();
        machine.Own.Port = machine.Renamed.Port = 2;
    }

    /// <summary>A loop over machines. An interrupted one misses the last.</summary>
    private static void Each(Machine[] machines, Slip slip, Action<Machine> work) =>
        Array.ForEach(slip == Interrupt ? machines[..^1] : machines, work);
}
