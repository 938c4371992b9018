using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// The hosts of one simulated set. Each shard is a <see cref="Site"/> with a real node on every host, and all sites
/// advance in lockstep. This class has the time, and the network for the hosts' reports.
/// </summary>
internal sealed class PlacedWorld
{
    public const int Replicas = 3;

    public static readonly TimeSpan Interval = Site.Ms(400), DeadServer = Site.Ms(5000);

    private static readonly TimeSpan Step = Site.Ms(20);

    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _queue = new();
    private readonly Action<string>? _trace;
    private HashSet<PlacedProcess> _apart = [];
    private long _order;

    /// <param name="seed">Decides everything.</param>
    /// <param name="shards">The number of shards.</param>
    /// <param name="zones">The zone of each machine. None of them runs yet.</param>
    /// <param name="trace">Gets each event of the hosts, or null.</param>
    public PlacedWorld(int seed, int shards, IReadOnlyList<string> zones, Action<string>? trace = null)
    {
        (Random, _trace) = (new Random(unchecked((int)FieldHash.Empty.And(seed).Value)), trace);
        HashSet<Subject> features =
        [
            Subject.Autopilot,
            .. new[] { Subject.Disk, Subject.Comparison, Subject.Archive }.Where(_ => Random.Next(3) == 0),
        ];
        Sites =
        [
            .. Enumerable.Range(0, shards).Select(
                _ => new Site(Random.Next(), features, needsBootstrap: true, machines: zones.Count)),
        ];
        Hosts = [.. zones.Select((zone, number) => new PlacedProcess(this, number, zone))];
        foreach (var (shard, site) in Sites.Index())
        {
            var usual = site.Cluster.Adjusts!;
            site.Cluster.Adjusts = node => usual(node) with { Location = () => this[node.Node].LocationOf(shard) };
            site.Cluster.OnStop = reason => reason.Contains(MachineDefect.Message, StringComparison.Ordinal);
            site.Cluster.OnCrash = node => this[node.Id].Replicas[shard].Failed();
        }

        Writes = new PlacedWrites(this);
    }

    public Random Random { get; }

    public IReadOnlyList<Site> Sites { get; }

    public IReadOnlyList<PlacedProcess> Hosts { get; }

    public PlacedWrites Writes { get; }

    public TimeSpan Now { get; private set; }

    /// <summary>The chance that a report or a request is lost, and also that it is late.</summary>
    public double Loss { get; set; }

    /// <summary>The chance that a step on a disk fails, and also that its host crashes after it.</summary>
    public double Mishap { get; set; }

    /// <summary>The number of reports that were sent.</summary>
    public long Reports { get; private set; }

    /// <summary>What the seed has made happen, for the coverage.</summary>
    public List<string> Events { get; } = [];

    public IEnumerable<PlacedProcess> Running => Hosts.Where(host => host.IsUp);

    public PlacedProcess this[NodeId node] => Hosts[Sites[0].Cluster.Nodes[node].Ordinal];

    public PlacementSettings SettingsOf(HostEntry host) => new("bank", Sites.Count, "simulated", host)
    {
        IsFounder = host.Node == Sites[0].Servers[0].Id,
        Interval = Interval,
        ReportLife = 4 * Interval,
        Stabilisation = Site.Ms(1000),
        DeadServer = DeadServer,
    };

    public T Pick<T>(IEnumerable<T> items) => items.ToList() is var all ? all[Random.Next(all.Count)] : default!;

    public bool Happens(double chance) => Random.NextDouble() < chance;

    public TimeSpan UpTo(int ms) => Site.Ms(Random.Next(ms));

    public void Say(string what) => _trace?.Invoke(FormattableString.Invariant($"{Now.TotalSeconds,8:0.00} {what}"));

    public void After(TimeSpan time, Action action) => _queue.Enqueue(action, (Now + time, _order++));

    public void Run(TimeSpan span)
    {
        for (var end = Now + span; Now < end;)
        {
            Now += Step;
            foreach (var site in Sites)
                site.Cluster.Run(Step);
            while (_queue.TryPeek(out _, out var due) && due.At <= Now)
                _queue.Dequeue()();
        }
    }

    /// <summary>Waits until a function has no more objection.</summary>
    public void Await(string what, Func<string?> objection, int seconds = 90)
    {
        for (var end = Now + TimeSpan.FromSeconds(seconds); objection() is { } why; Run(Interval / 2))
        {
            if (Now >= end)
                throw new CheckFailed($"termination: the operator waits in vain for {what}: {why}");
        }
    }

    /// <summary>Cuts some hosts off from the others. With none, the network is whole again.</summary>
    public void Split(IEnumerable<PlacedProcess> apart)
    {
        _apart = [.. apart];
        Say(_apart.Count == 0 ? "the network heals" : $"cut off: {string.Join(' ', _apart.Select(host => host.Id))}");
        foreach (var site in Sites)
        {
            site.Cluster.Heal();
            site.Cluster.Partition(
                [.. _apart.Select(host => host.Id)], [.. Hosts.Except(_apart).Select(one => one.Id)]);
        }
    }

    public bool Reaches(PlacedProcess from, PlacedProcess to) => _apart.Contains(from) == _apart.Contains(to);

    public void Send(PlacedProcess from, string address, HostReport report)
    {
        Reports++;
        if (Hosts.FirstOrDefault(host => host.Entry.Address == address) is { } to)
            Carry(from, to, () => to.Hear(report));
    }

    /// <summary>
    /// Delivers a message to the process that runs now, or loses it. Messages can overtake each other.
    /// </summary>
    public void Carry(PlacedProcess from, PlacedProcess to, Action arrive)
    {
        if (!Happens(Loss) && Reaches(from, to) && to.IsUp)
            to.Later(UpTo(Happens(Loss) ? 1000 : 20), arrive);
    }
}
