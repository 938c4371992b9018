using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Injects random faults and ends them after some time. Each kind has its own random numbers and its own interval. It
/// injects only faults that Raft tolerates: it replaces a disk only if the other nodes have a majority.
/// </summary>
internal sealed partial class FaultInjector
{
    private readonly SimulatedCluster _cluster;
    private readonly SimulationPlan _plan;
    private bool _active = true;

    public FaultInjector(SimulatedCluster cluster, SimulationPlan plan)
    {
        (_cluster, _plan) = (cluster, plan);
        _cluster.OnCrash = node => RestartLater(node, new Random(cluster.DiskRandom.Next()));
        Repeat(FaultKinds.Crash, 1, Crash);
        Repeat(FaultKinds.Partition, 1.5, Partition);
        Repeat(FaultKinds.OneWayPartition, 1.5, CutOneWay);
        Repeat(FaultKinds.SlowDisk, 2, SlowDisk);
        Repeat(FaultKinds.HangingDisk, 3, HangDisk);
        Repeat(FaultKinds.Pause, 2, Pause);
        Repeat(FaultKinds.Drift, 1.5, Drift);
        Repeat(FaultKinds.Transfer, 1.5, Transfer);
        Repeat(FaultKinds.BrokenConnection, 2, BreakConnection);
        Repeat(FaultKinds.Members, 2, ChangeMembers);
        Repeat(FaultKinds.NewDisk, 3, LoseDisk);
        Repeat(FaultKinds.Snapshots, 3, TakeSnapshot);
        Repeat(FaultKinds.LostSnapshot, 3, LoseImage);
        Repeat(FaultKinds.ClockJump, 2, JumpClock);
        Repeat(FaultKinds.LostEvents, 2, random => LoseTail(random, tries: 50));
        Repeat(FaultKinds.FlippedBit, 0.3, FlipBit);
    }

    /// <summary>Ends all faults.</summary>
    public void End()
    {
        _active = false;
        // a disk that was hanging can still stop its node
        _cluster.OnCrash = node => _cluster.After(TimeSpan.FromSeconds(1), () => _cluster.Restart(node));
        _cluster.Heal();
        _cluster.SavesSlowly = false;
        _cluster.Faults = FaultMix.None with { BytesPerSecond = _plan.Mix.BytesPerSecond };
        foreach (var node in _cluster.All)
        {
            (node.Disk.HangsUntil, node.Disk.Slowness) = (TimeSpan.Zero, 1);
            node.Clock.Run(1, _cluster.Now);
            node.Resume();
            if (!node.IsUp)
                _cluster.Restart(node);
            node.Upgrade();
        }

        _cluster.Say("all faults end");
    }

    private void Repeat(FaultKinds kind, double intervals, Action<Random> inject)
    {
        if (!_plan.Has(kind))
            return;
        var random = new Random(unchecked(_plan.Seed * 31 + (int)kind));
        void Again() => _cluster.After(_plan.FaultInterval * (intervals * 2 * random.NextDouble()), () =>
        {
            if (!_active)
                return;
            inject(random);
            Again();
        });
        Again();
    }

    private bool UsesLeases => _plan.Settings.LeaseReads || _plan.ChangesLeases;

    private SimulatedNode Pick(Random random)
    {
        var any = _cluster.All[random.Next(_cluster.All.Count)];
        return random.Next(3) == 0 && _cluster.Leader is { } leader ? leader : any;
    }

    private void Later(Random random, double longestSeconds, Action undo) =>
        _cluster.After(TimeSpan.FromSeconds(Math.Pow(random.NextDouble(), 2) * longestSeconds), () =>
        {
            if (_active)
                undo();
        });

    private void Crash(Random random)
    {
        var node = Pick(random);
        if (!node.IsUp)
            return;
        _cluster.Count(FaultKinds.Crash);
        node.Crash(stores: random.Next(2) == 0);
        RestartLater(node, random);
    }

    private void RestartLater(SimulatedNode node, Random random) => Later(random, 6, () =>
    {
        if (!node.IsUp)
            _cluster.Restart(node);
    });

    private void Partition(Random random)
    {
        var sides = _cluster.All.Select(n => n.Id).ToLookup(_ => random.Next(2));
        var (one, other) = (sides[0].ToList(), sides[1].ToList());
        _cluster.Count(FaultKinds.Partition);
        _cluster.Say($"a partition between {string.Join(' ', one)} and {string.Join(' ', other)}");
        _cluster.Partition(one, other);
        if (_plan.Has(FaultKinds.BrokenConnection) && _cluster.Leader is { } leader)
        {
            foreach (var follower in one.Contains(leader.Id) ? other : one)
                _cluster.ReportBrokenConnection(_cluster.Nodes[follower], leader);
        }

        Later(random, 8, HealAll);
    }

    private void HealAll()
    {
        _cluster.Say("the network heals");
        _cluster.Heal();
    }

    private void CutOneWay(Random random)
    {
        var (from, to) = (Pick(random).Id, Pick(random).Id);
        if (from == to)
            return;
        _cluster.Count(FaultKinds.OneWayPartition);
        _cluster.Say($"messages from {from} to {to} are lost");
        _cluster.Cut(from, to);
        Later(random, 8, HealAll);
    }

    private void SlowDisk(Random random)
    {
        var node = Pick(random);
        _cluster.Count(FaultKinds.SlowDisk);
        node.Disk.Slowness = 2 + random.Next(60);
        _cluster.Say($"the disk of {node.Id} is {node.Disk.Slowness} times slower");
        Later(random, 10, () => node.Disk.Slowness = 1);
    }

    private void HangDisk(Random random)
    {
        var node = Pick(random);
        _cluster.Count(FaultKinds.HangingDisk);
        node.Disk.HangsUntil = _cluster.Now + TimeSpan.FromSeconds(random.NextDouble() * 5);
        _cluster.Say($"the disk of {node.Id} hangs");
    }

    private void Pause(Random random)
    {
        var node = Pick(random);
        _cluster.Count(FaultKinds.Pause);
        _cluster.Say($"{node.Id} pauses");
        node.Pause();
        Later(random, 4, node.Resume);
    }

    /// <summary>
    /// With lease reads the clocks differ less than the settings allow: 1.05 / 0.95 is less than 1 / (1 - 0.1).
    /// </summary>
    private void Drift(Random random)
    {
        var node = Pick(random);
        var most = UsesLeases ? 0.05 : 0.4;
        var rate = 1 + most * (2 * random.NextDouble() - 1);
        _cluster.Count(FaultKinds.Drift);
        _cluster.Say($"the clock of {node.Id} "
            + $"runs {rate.ToString("0.00", System.Globalization.CultureInfo.InvariantCulture)} times as fast");
        node.Clock.Run(rate, _cluster.Now);
    }

    /// <summary>
    /// A machine is suspended, or its clock jumps ahead. The jump does not happen with lease reads, because they need
    /// correct clocks.
    /// </summary>
    private void JumpClock(Random random)
    {
        var node = Pick(random);
        if (!node.IsUp)
            return;
        _cluster.Count(FaultKinds.ClockJump);
        if (random.Next(2) == 0 && !UsesLeases)
        {
            _cluster.Say($"the clock of {node.Id} jumps");
            node.Clock.Jump(TimeSpan.FromSeconds(random.NextDouble() * 5));
            return;
        }

        _cluster.Say($"the machine of {node.Id} is suspended");
        node.Suspend();
        Later(random, 4, node.Resume);
    }

    /// <summary>A node starts from the snapshot before the latest one and the events after it.</summary>
    private void LoseImage(Random random)
    {
        var node = Pick(random);
        if (!node.IsUp)
            return;
        node.Crash();
        Loss? part = (node.Disk.Written % 3) switch { 0 => Loss.Image, 1 => Loss.Record, _ => null };
        if (node.Disk.LoseSnapshot(part))
        {
            _cluster.Count(FaultKinds.LostSnapshot);
            _cluster.Say($"the latest snapshot of {node.Id} is lost{(part is null ? "" : $": its {part}")}");
        }

        RestartLater(node, random);
    }

    /// <summary>An operator transfers leadership, requests an election or tells a node to step down.</summary>
    private void Transfer(Random random)
    {
        if (random.Next(3) == 0)
        {
            _cluster.Count(FaultKinds.Transfer);
            Pick(random).Tell(random.Next(2) == 0 ? CampaignNow.Instance : StepDownNow.Instance);
            return;
        }

        var to = random.Next(3) == 0 ? (NodeId?)null : Pick(random).Id;
        if (_cluster.Leader is not { } leader)
            return;
        _cluster.Count(FaultKinds.Transfer);
        _cluster.Ask(leader, new TransferLeadership(to));
    }

    private void BreakConnection(Random random)
    {
        var lost = Pick(random);
        _cluster.Say($"connections to {lost.Id} break");
        _cluster.ReportBrokenConnection(lost);
    }

    private void TakeSnapshot(Random random)
    {
        var node = Pick(random);
        if (!node.IsUp)
            return;
        _cluster.Count(FaultKinds.Snapshots);
        if (random.Next(5) == 0)
            (node.FailingSaves, node.Disk.Registers.FailingCommits) = (random.Next(2), 1);
        if (random.Next(3) == 0)
            node.Ask(new ClientCall(0, GetBackup.Instance, 0), answer => (answer as BackupTaken)?.Image.Dispose());
        else if (node.Crashes % 3 == 1)
            node.Ask(new ClientCall(0, FreeSpace.Instance, 0), _ => { });
        else
            node.TakeImage();
    }
}
