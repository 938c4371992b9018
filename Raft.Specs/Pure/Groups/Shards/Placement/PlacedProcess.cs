using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// A simulated host of a placed set. It runs the real <see cref="PlacementHost"/>, and makes no decisions. A crash ends
/// all its work, because nothing that an earlier life has planned takes place.
/// </summary>
internal sealed class PlacedProcess
{
    private readonly PlacedWorld _world;
    private PlacementHost? _host;
    private DowningRule _downing = null!;
    private PlacementStored? _stored;
    private TimeSpan _pausedUntil;
    private TimeSpan _joinsAt;
    private TimeSpan? _endedAt;
    private bool _isSaving;

    public PlacedProcess(PlacedWorld world, int number, string zone)
    {
        _world = world;
        Replicas =
            [.. world.Sites.Select((site, shard) => new PlacedReplica(world, this, shard, site.Servers[number]))];
        var member = Replicas[0].Server.Member;
        Entry = new HostEntry(member.Node, member.Place) { Zone = zone, Replicas = PlacedWorld.Replicas };
    }

    public HostEntry Entry { get; }

    public NodeId Id => Entry.Node;

    public IReadOnlyList<PlacedReplica> Replicas { get; }

    public bool IsUp => _host is not null;

    /// <summary>Whether the machine is not in use. It gets an empty disk before its next start.</summary>
    public bool IsSpare { get; private set; } = true;

    /// <summary>The number of its starts and ends.</summary>
    public int Life { get; private set; }

    /// <summary>The time since which it has run without a pause.</summary>
    public TimeSpan RunsSince { get; private set; }

    /// <summary>Its last round in this life, or null.</summary>
    public PlacementRound? Latest { get; private set; }

    /// <summary>The Akka.Cluster that it has joined. The first seed begins another one if it restarts alone.</summary>
    public int Cluster { get; set; }

    /// <summary>Whether it has no room for another replica.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether its release would change the past of its replicas.</summary>
    public bool HasBadRelease { get; set; }

    public ShardLocation LocationOf(int shard) => Latest?.Locations[shard] ?? ShardLocation.Unknown;

    /// <summary>The description of its check <c>ready</c> if that fails, or null.</summary>
    public string? WhyNotReady() =>
        HostHealth.Of(HealthProbe.Ready, IsUp ? [.. Replicas.Select(one => one.Facts())] : [])
            is { Status: HealthLevel.Unhealthy } verdict ? verdict.Description : null;

    public void Boot()
    {
        if (IsUp)
            return;
        _world.Say($"{Id} starts");
        Life++;
        (IsSpare, RunsSince, _joinsAt, _endedAt) = (false, _world.Now, _world.Now + _world.UpTo(500), null);
        _downing = new(Entry.Address);
        _host = new(_world.SettingsOf(Entry), _stored, _world.Random.NextInt64(1, long.MaxValue), _world.Now);
        foreach (var replica in Replicas)
            replica.Boot();
        Later(_world.UpTo(100), Round);
    }

    public void Crash()
    {
        if (!IsUp)
            return;
        _world.Say($"{Id} ends");
        Life++;
        (_host, Latest, _isSaving, _pausedUntil, _endedAt) = (null, null, false, default, _world.Now);
        foreach (var replica in Replicas)
            replica.Server.Node.Crash(stores: _world.Happens(0.5));
    }

    /// <summary>Ends the process. A supervisor starts it again.</summary>
    public void Restart(int withinMs)
    {
        if (!IsUp)
            return;
        Crash();
        var life = Life;
        _world.After(_world.UpTo(withinMs), () =>
        {
            if (life == Life)
                Boot();
        });
    }

    /// <summary>Ends the process, also one that a supervisor is about to start.</summary>
    public void Shutdown()
    {
        Crash();
        Life++;
    }

    /// <summary>Ends the process, and empties its folder.</summary>
    public void Wipe()
    {
        Shutdown();
        _world.Say($"{Id} loses its disk");
        _stored = null;
        foreach (var replica in Replicas)
            replica.Wipe();
    }

    /// <summary>Ends the process, and gives it an empty folder. The result brings the present one back.</summary>
    public Action Unmount()
    {
        Shutdown();
        var (stored, mounts) = (_stored, Replicas.Select(replica => replica.Unmount()).ToList());
        Wipe();
        return () =>
        {
            Wipe();
            _world.Say($"{Id} gets its earlier folder");
            _stored = stored;
            mounts.ForEach(mount => mount());
        };
    }

    /// <summary>The machine is gone for good, with its disk.</summary>
    public void Retire()
    {
        Wipe();
        (IsSpare, Cluster) = (true, 0);         // its successor joins the others, even if this one had restarted alone
    }

    /// <summary>The whole process stands still, with what it has believed.</summary>
    public void Pause(TimeSpan time)
    {
        _world.Say($"{Id} pauses for {time.TotalSeconds:0.0} s");
        RunsSince = _pausedUntil = _world.Now + time;
        foreach (var replica in Replicas)
            replica.Server.Node.Pause();
        Later(time, () => Replicas.ToList().ForEach(replica => replica.Server.Node.Resume()));
    }

    /// <summary>Does something after a time and after any pause, unless the process ends before.</summary>
    public void Later(TimeSpan time, Action action)
    {
        var life = Life;
        _world.After(time, () =>
        {
            if (life == Life && _world.Now < _pausedUntil)
                Later(_pausedUntil - _world.Now, action);
            else if (life == Life)
                action();
        });
    }

    public void Hear(HostReport report) => _host!.Hear(report, _world.Now);

    /// <summary>Returns why the host refuses, or null.</summary>
    public string? SetRemoved(NodeId host, bool isRemoved) => _host!.SetRemoved(Latest!.View, host, isRemoved);

    /// <summary>Akka.Cluster lists a process that has ended until its split-brain resolver downs it.</summary>
    private bool IsListedBy(PlacedProcess other) => Cluster == other.Cluster && _world.Now >= _joinsAt
        && (IsUp ? _world.Reaches(this, other) : _world.Now - _endedAt < Site.Ms(1500));

    private void Round()
    {
        Later(PlacedWorld.Interval, Round);
        List<string> cluster =
            [.. _world.Hosts.Where(host => IsListedBy(this) && host.IsListedBy(this))
                .Select(host => host.Entry.Address)];
        var room = IsFull ? -1 : long.MaxValue;
        var own = new HostFacts(
            [.. Replicas.Select(one => one.Describe())], cluster, new(0, FeatureLevel.KnownLibrary), null, room, room);
        var round = Latest = _host!.Round(own, _world.Now);
        foreach (var address in round.Receivers)
            _world.Send(this, address, round.Report);
        if (round.Unsaved is { } record && !_isSaving)
            Save(record);
        foreach (var shard in round.Admitted)
            Replicas[shard].Admit();
        foreach (var shard in round.Outdated)
            Replicas[shard].StopAsOutdated();
        foreach (var shard in round.Released)
            Replicas[shard].Release();
        foreach (var step in round.Steps)
            Give(step);
        CheckDowning(round.View);
    }

    /// <summary>Without a resolver, the hosts beyond a partition stay members until one side downs them.</summary>
    private void CheckDowning(SetView set)
    {
        var members = _world.Running.Where(host => host.Cluster == Cluster).Select(host => new ClusterPeer(
            host.Entry.Address, IsUp: true, _world.Reaches(this, host), set.LivenessOf(host.Entry.Address))).ToList();
        if (_downing.Decide(members, _world.Now) is not [var downed, ..])
            return;
        _world.Events.Add("Downed");
        if (members.Count(one => one.IsReachable) <= members.Count(one => !one.IsReachable))
            throw new CheckFailed($"{Id} is in no majority, and downs {downed}");
    }

    private void Save(PlacementStored record)
    {
        _isSaving = true;
        Later(_world.UpTo(_world.Happens(_world.Loss) ? 3000 : 20), () =>
        {
            _isSaving = false;
            if (!_world.Happens(_world.Mishap))
                _host!.Saved(_stored = record);
        });
    }

    private void Give(PlacementStep step)
    {
        _world.Say($"{Id}: {step.Reason}");
        _world.Events.Add($"{step.Order.Action}");
        var node = Replicas[step.Shard].Server.Node;
        if (step.Order.Action == AutopilotAction.Found)
            node.Tell(new BootstrapGroup(step.Order.Members.Members));
        else
            node.Ask(new ClientCall(1, step.Order.Members, 0), _ => { });
    }
}
