using Raft.Actors.Offline;
using Raft.Specs.Pure.Operations;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>
/// The faults of one seed. Consecutive seeds crash each host after each step, alone or together with others. The
/// remaining faults are random.
/// </summary>
internal sealed class ShardFaults(ShardWorld world, Site site, int seed)
{
    // Null stands for the seeds without a planned crash, in which two restores get furthest.
    private static readonly HostStep?[] Planned = [.. Enum.GetValues<HostStep>().Cast<HostStep?>(), null, null, null];

    private readonly double _loss = site.Pick([0, 0, 0.05]);
    private readonly double _lateness = site.Pick([0, 0.1, 0.3]);
    private readonly double _mishap = site.Pick([0, 0, 0.02]);
    private HostStep? _planned = Planned[seed % Planned.Length];

    public bool AreOn { get; set; }

    /// <summary>The steps after which a host has crashed.</summary>
    public List<HostStep> Crashes { get; } = [];

    /// <summary>The time for an order or a report, or null if it is lost. Some outlive their time limit.</summary>
    public TimeSpan? TimeOfMessage() =>
        Happens(_loss) ? null : UpTo(Happens(_lateness) ? site.Pick([300, 3000, 3000, 12_000]) : 10);

    public TimeSpan TimeOf(HostStep step) => UpTo(step == HostStep.Copy && Happens(_lateness) ? 8000 : 20);

    public bool FailsDisk() => Happens(_mishap);

    /// <summary>The step of a restore's plan before which its host crashes, or null.</summary>
    public RestoreStep? KillsRestore() =>
        Happens(_planned == HostStep.Restore ? 0.5 : _mishap) ? site.Pick(Enum.GetValues<RestoreStep>()) : null;

    /// <summary>A host has done a step, and has not gone on yet.</summary>
    public void Passed(ShardHost host, HostStep step)
    {
        var isPlanned = AreOn && step == _planned && host == world.Hosts[seed / Planned.Length % world.Hosts.Count];
        if (!isPlanned && !Happens(_mishap))
            return;
        if (isPlanned)
            _planned = null;
        Crashes.Add(step);
        Crash(host);
        var share = site.Pick([0, 0.6, 1]);
        foreach (var other in world.Hosts.Where(_ => Happens(share)))
            Crash(other);
    }

    /// <summary>Ends a process. It may be back before the next order arrives.</summary>
    public void Crash(ShardHost host)
    {
        if (!host.IsUp)
            return;
        host.Crash();
        world.After(UpTo(site.Pick([2, 200, 3000])), host.Boot);
    }

    private bool Happens(double chance) => AreOn && site.Random.NextDouble() < chance;

    private TimeSpan UpTo(int ms) => Site.Ms(site.Random.Next(ms));
}
