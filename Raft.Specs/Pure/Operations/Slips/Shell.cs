using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>
/// The commands of the runbooks on three simulated machines, each with its slips. They run the product's own rules.
/// </summary>
internal sealed class Shell
{
    private readonly Site _site;
    private readonly Runbook _runbook;
    private readonly Numbering _numbering;
    private DateTimeOffset _today = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private byte[]? _older, _backup;
    private long _writes, _lastPosition;
    private bool _isOfEtcd;

    public Shell(Site site)
    {
        (_site, _runbook, _numbering) = (site, new Runbook(site), new Numbering(IsShort: site.Coin()));
        Three = [.. Enumerable.Range(0, 3).Select(i => new Machine(site.Servers[i], site.Servers[i + 3]))];
        (Spare, Members) = (new Machine(site.Servers[6]), [.. Three]);
        Data = new DataRepairs(site, this);
        foreach (var server in site.Servers)
            server.Node.RunsOldVersion = site.Has(Subject.MixedLevels);
    }

    public DataRepairs Data { get; }

    /// <summary>Whether the operator has stopped the clients before a migration.</summary>
    public bool AreClientsStopped { get; set; }

    public Machine[] Three { get; }

    /// <summary>A fourth machine.</summary>
    public Machine Spare { get; }

    /// <summary>The machines that should serve at the end.</summary>
    public List<Machine> Members { get; }

    /// <summary>The last write that the runbook promises to keep.</summary>
    public Write Promised { get; private set; } = null!;

    /// <summary>Whether a position was handed out that was not above all earlier ones.</summary>
    public bool HasRepeatedPosition { get; private set; }

    private bool HasAutopilot => _site.Has(Subject.Autopilot);

    private DateTimeOffset Now => _today + _site.Cluster.Now;

    /// <summary>Founds the cluster and gives it a past: writes, an older backup, and perhaps a restore.</summary>
    public void Prepare(bool mayRestore = true)
    {
        Array.ForEach(Three, machine => Start(machine));
        if (_site.NeedsBootstrap)
            Bootstrap(Slip.None);
        Work();
        if (mayRestore && _site.Coin())
        {
            Backup(Slip.None);
            RestoreByTheBook();
        }

        Backup(Slip.None);
        _older = _backup;
        Work();
    }

    /// <summary>The writes after the backup are given up. Perhaps its file has been restored once already.</summary>
    public void Disaster()
    {
        var kept = Promised;
        Work();
        if (_backup is not null && _site.Coin())
            RestoreByTheBook();
        (Promised, _today) = (kept, _today.AddDays(1));
    }

    /// <summary>The machines are new, and nothing is promised yet.</summary>
    public void BeginAnew()
    {
        Array.ForEach(Three, machine => machine.MoveFolderAside());
        (Promised, _lastPosition) = (_site.Writes.Root, 0);
    }

    /// <summary>The cluster so far stands for etcd, whose snapshot has no members, levels or restores.</summary>
    public void StopEtcd()
    {
        if (!AreClientsStopped)
            Work();
        Array.ForEach(Three, machine => machine.MoveFolderAside());
        _isOfEtcd = true;
    }

    /// <summary>Stops a node, and starts the present version in its place.</summary>
    public void Upgrade(Machine machine, Slip slip)
    {
        machine = slip == Slip.OtherNode ? Next(machine) : machine;
        machine.Stop();
        machine.Own.Node.RunsOldVersion = machine.Renamed.Node.RunsOldVersion = false;
        Start(machine, slip == Slip.OtherNode ? Slip.None : slip);
    }

    /// <summary>A day passes, so the next restore has a later term and a higher jump.</summary>
    public void NextDay() => _today = _today.AddDays(1);

    /// <summary>Writes through a leader that is ready. Returns the write, or null if none acknowledges it.</summary>
    public Write? Put()
    {
        var number = ++_writes * 6;             // see RegisterMachine.LevelOf
        var command = new RegisterCommand(number, number, _site.Random.Next(WriteTree.Keys), number);
        if (Leader() is not { } leader
            || _site.Ask(leader, new ClientCommand(command.ToBytes())) is not CommandAnswer.Committed done)
            return null;
        HasRepeatedPosition |= done.Index <= _lastPosition;
        _lastPosition = Math.Max(_lastPosition, done.Index);
        return _site.Writes[number];
    }

    /// <summary>Starts a node. An empty one joins, unless its file has <c>raft.founders</c>.</summary>
    /// <param name="machine">Its machine.</param>
    /// <param name="slip">The slip.</param>
    /// <param name="joins">Whether the manual says to start it empty.</param>
    /// <param name="renamed">The machines that have their other name in its file, if not only its own.</param>
    public void Start(Machine machine, Slip slip = Slip.None, bool joins = false, Machine[]? renamed = null)
    {
        machine = slip == Slip.OtherNode ? Next(machine) : machine;
        RefuseIfRunning(machine);
        if (slip == Slip.OtherFolder)
            machine.MoveFolderAside();
        var server = slip == Slip.OtherName ? machine.Renamed : machine.Own;
        var asksAll = _site.NeedsBootstrap || _site.Has(Subject.AllFounders);
        var mustJoin = joins && slip != Slip.OtherFile && (machine == Spare || !asksAll);
        server.File = HasAutopilot || mustJoin
            ? ClusterConfiguration.Empty
            : Site.FileOf(FileWith(slip == Slip.OtherName ? renamed ?? [machine] : []));
        server.Start();
        if (slip == Slip.Interrupt)
            KillSoon(machine, _site.Cluster.Now + Site.Ms(_site.Pick([5, 500, 10_000])));
    }

    /// <summary><c>raft bootstrap</c>. An interruption crashes some nodes at any step, and perhaps the order.</summary>
    public void Bootstrap(Slip slip)
    {
        _site.Cluster.Run(Site.Ms(200));        // the nodes read their disks
        var crashesAt = slip == Slip.Interrupt ? _site.Random.Next(24) : -1;
        new SimulatedBootstrap([(Machine.Group, null, _site)], [.. Three.Select(machine => machine.Folder)])
            .Give(survives: step => step != crashesAt || Crash());

        bool Crash()
        {
            foreach (var server in Three.Where(_ => _site.Coin()).Select(machine => machine.Own))
            {
                server.Node.Crash(stores: _site.Coin());
                server.Start();
            }

            return _site.Coin();
        }
    }

    /// <summary><c>raft backup</c>. An interrupted one leaves no file.</summary>
    public void Backup(Slip slip)
    {
        _site.Await("a leader", () => Leader() is not null);
        var server = slip == Slip.OtherNode ? Three.First(one => one.Own != Leader()).Own : Leader()!;
        _backup = slip == Slip.Interrupt ? null : _runbook.TakeBackup(server)?.File;
    }

    /// <summary><c>raft restore</c>.</summary>
    public void Restore(Machine machine, Slip slip)
    {
        machine = slip == Slip.OtherNode ? Next(machine) : machine;
        var server = slip == Slip.OtherName ? machine.Renamed : machine.Own;
        var file = slip != Slip.OtherFile ? _backup : _site.Coin() ? _older : _backup![..^1];
        using var saved = Actors.Client.Backup.Open(
            new MemoryStream(file ?? throw new CommandRefused("could not find the file")));
        using var backup = _isOfEtcd ? AsOfEtcd(saved) : saved;
        var listed = FileWith(slip == Slip.OtherName ? [machine] : []);
        var members = _runbook.Expected(server, listed, backup.Configuration);
        var plan = RestorePlan.Of(
            Machine.Group, backup.Snapshot, _runbook.NewDisk(server), members, Clock(slip),
            clock => throw new CommandRefused(clock), numbering: _numbering);
        if (slip == Slip.OtherFolder)
            return;
        RefuseIfRunning(machine);
        RestoreStep? killedAt = slip != Slip.Interrupt ? null
            : _site.Pick([RestoreStep.DeleteState, RestoreStep.SaveSnapshot, RestoreStep.Unmark]);
        machine.Folder.Restore(plan, backup, killedAt);
    }

    /// <summary><c>raft recover</c>. Its one write is atomic, so an interrupted one has done all or nothing.</summary>
    public void Recover(Machine machine, Slip slip)
    {
        machine = slip == Slip.OtherNode ? Next(machine) : machine;
        RefuseIfRunning(machine);
        var server = slip == Slip.OtherName ? machine.Renamed : machine.Own;
        var ledger = slip == Slip.OtherFolder ? new Ledger() : server.Node.Disk.ReadLedger();
        var settings = new NodeSettings
        {
            Node = server.Id,
            ClusterId = "",
            InitialConfiguration = ClusterConfiguration.Of(Three.Select(one => one.Own.Member)),
        };
        var plan = new RecoveryPlan(settings, _ => null, Numbering: _numbering, Now: Clock(slip))
        {
            OnWrongClock = clock => throw new CommandRefused(clock),
        };
        if (plan.Judge(Machine.Group, ledger, server.Node.Disk.Mark).Warnings is [var warning, ..])
            throw new CommandRefused(warning);  // the command prints it, and asks for confirmation
        var events = RecoveryEvents.Of(
            ledger, server.Id, plan.MembersAfter(ledger), "", plan.Now, _site.Random.NextInt64(), _numbering);
        if (slip != Slip.Interrupt || _site.Coin())
            server.Node.Disk.Write(events);
    }

    /// <summary><c>raft move</c>, with the addresses that the machines have now.</summary>
    public void Move(Machine machine, Slip slip)
    {
        machine = slip == Slip.OtherNode ? Next(machine) : machine;
        RefuseIfRunning(machine);
        var disk = (slip == Slip.OtherName ? machine.Renamed : machine.Own).Node.Disk;
        var members = Three.Select(one => one.Own.Member)
            .Select(one => slip == Slip.OtherFile ? one with { Address = $"{one.Node}:1" } : one);
        var moved = RecoveryEvents.Move(slip == Slip.OtherFolder ? new Ledger() : disk.ReadLedger(), [.. members], "");
        if (slip != Slip.Interrupt)
            disk.Write([moved]);
    }

    /// <summary><c>raft add</c>. Unless the leader refuses it, only the state at the end is judged.</summary>
    public void Add(Machine machine, Slip slip)
    {
        var member = (slip == Slip.OtherNode ? Three[0] : machine).Own.Member;
        member = slip == Slip.OtherName ? member with { Node = new NodeId("n9") } : member;
        if (!HasAutopilot)
            Change(members => Reconfiguration.With(members, member, votes: true), slip);
    }

    /// <summary><c>raft add</c> with another address, while the node still runs at the present one.</summary>
    public void Readdress(Machine machine, Slip slip)
    {
        var server = (slip == Slip.OtherNode ? Next(machine) : machine).Own;
        var moved = server.Member with { Address = $"{server.Host}:2" };
        Change(members => Reconfiguration.With(members, moved, votes: true), slip);
    }

    /// <summary><c>raft remove</c>.</summary>
    public void Remove(Machine machine, Slip slip) => Change(
        members => Reconfiguration.Without(members, (slip == Slip.OtherNode ? Next(machine) : machine).Own.Id), slip);

    public static void RefuseIfRunning(Machine machine)
    {
        if (machine.Running is not null)
            throw new CommandRefused("the data folder is in use by another node");
    }

    private Actors.Client.Backup AsOfEtcd(Actors.Client.Backup saved)
    {
        var header = saved.Snapshot.Snapshot;
        var members = Site.FileOf(FileWith([])).In(ClusterConfiguration.EpochOf(header.Index));
        return new(saved.Snapshot with { Snapshot = header with { Configuration = members } }, saved.Image);
    }

    private Machine Next(Machine machine) => Three[(Array.IndexOf(Three, machine) + 1) % Three.Length];

    private IEnumerable<Server> FileWith(Machine[] renamed) =>
        Members.Union(Three).Select(one => renamed.Contains(one) ? one.Renamed : one.Own);

    private Server? Leader() => _site.Servers.FirstOrDefault(
        server => server is { Node.Role: Actors.Consensus.Leader } && server.Status.Problem() is null);

    private DateTimeOffset Clock(Slip slip) => slip != Slip.OtherClock ? Now : _site.Pick<DateTimeOffset>(
        [DateTimeOffset.UnixEpoch, Now.AddYears(30), Now.AddDays(-5), Now.AddHours(-30), Now.AddDays(30)]);

    private void Change(Func<ClusterConfiguration, ChangeMembership?> of, Slip slip)
    {
        _site.Cluster.Run(Site.Ms(1500));       // the leader hears from the node
        if (Leader() is not { } leader || of(leader.Ledger.Configuration) is not { } change)
            return;
        if (slip != Slip.Interrupt)
        {
            if ($"{_site.Ask(leader, change)}" is var answer
                && answer.Contains("another history", StringComparison.Ordinal))
                throw new CommandRefused(answer);
            return;
        }

        leader.Node.Ask(new ClientCall(1, change, 0), _ => { });
        _site.Run(30);
        leader.Node.Crash(stores: _site.Coin());
        leader.Start();
    }

    /// <summary>Kills a node at a time, or earlier at the worst one: an empty node has just got its snapshot.</summary>
    private void KillSoon(Machine machine, TimeSpan at) => _site.Cluster.After(Site.Ms(1), () =>
    {
        if (_site.Cluster.Now >= at || Three.Any(other => other != machine
            && other.Running?.Ledger is { History: null, Bootstrap.StartIndex: 0, Log.BaseIndex: > 0 }))
            machine.Stop();
        else
            KillSoon(machine, at);
    });

    private void RestoreByTheBook()
    {
        NextDay();
        Array.ForEach(Three, machine => machine.MoveFolderAside());
        Restore(Three[0], Slip.None);
        Array.ForEach(Three, machine => Start(machine, joins: machine != Three[0]));
        Work();
    }

    /// <summary>Waits until all three vote with known disks, and lets all of them get some writes.</summary>
    private void Work()
    {
        _site.Await("three voters", () => Leader()?.Ledger.Configuration is { IsJoint: false, Voters.Count: 3 } members
            && members.Members.Values.All(member => member.Incarnation != 0));
        for (var left = _site.Random.Next(2, 8); left > 0; left--)
            _site.Await("a write", () => Put() is { } write && (Promised = write) is not null);
        _site.Await("all nodes", () => Three.All(machine => machine.Own.State.Includes(Promised)));
    }
}
