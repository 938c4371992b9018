using Raft.Actors.Consensus;

namespace Raft.Testing.Simulation;

/// <summary>All random decisions about a run before its start. The command line can restrict them.</summary>
internal sealed record SimulationPlan
{
    public required int Seed { get; init; }

    /// <summary>The number of nodes at the start.</summary>
    public required int Nodes { get; init; }

    public required ConsensusSettings Settings { get; init; }

    public required FaultMix Mix { get; init; }

    public required FaultKinds Kinds { get; init; }

    /// <summary>The duration of the faults.</summary>
    public required TimeSpan FaultTime { get; init; }

    public required int Clients { get; init; }

    /// <summary>The average time between two faults of the same kind.</summary>
    public required TimeSpan FaultInterval { get; init; }

    public required int SnapshotEvery { get; init; }

    public required int Retain { get; init; }

    /// <summary>A session ends after this time without a command.</summary>
    public required TimeSpan SessionIdleLimit { get; init; }

    /// <summary>
    /// Whether clients continue after the end of the faults. Slow nodes must catch up under load too.
    /// </summary>
    public required bool IsBusy { get; init; }

    /// <summary>Whether a minority stays down after the faults, until the others have committed a write.</summary>
    public bool KeepsMinorityDown { get; init; }

    /// <summary>Whether the registers can rest on the disk.</summary>
    public bool RestsOnDisk { get; init; }

    /// <summary>Whether the nodes have an archive of the log, although their state is small.</summary>
    public bool HasArchive { get; init; }

    /// <summary>Whether nodes have other settings of leases after a restart.</summary>
    public bool ChangesLeases { get; init; }

    /// <summary>About how many entries a leader sends to a follower before it waits for an answer.</summary>
    public int WindowEntries =>
        Settings.WindowMessages * Math.Min(Settings.MaxBatchEntries, Settings.MaxBatchBytes / 100);

    /// <summary>The state machine under test, or null.</summary>
    public Func<IUserMachine>? User { get; init; }

    /// <summary>
    /// Creates the plan of a seed. Each kind of fault has its own random numbers, so the others do not change without
    /// it.
    /// </summary>
    public static SimulationPlan Draw(int seed)
    {
        var random = new Random(unchecked(seed * 7919 + 17));
        var kinds = DrawKinds(random);
        var nodes = new[] { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7 }[random.Next(12)];
        return new SimulationPlan
        {
            Seed = seed,
            Nodes = nodes,
            Settings = DrawSettings(random) with { IdlePause = DrawIdlePause(seed) },
            Mix = DrawMix(random),
            Kinds = kinds,
            FaultTime = TimeSpan.FromSeconds(3 + random.Next(10)),
            Clients = 1 + random.Next(6),
            FaultInterval = TimeSpan.FromMilliseconds(300 * Math.Pow(10, random.NextDouble())),
            SnapshotEvery = 5 + random.Next(60),
            Retain = random.Next(30),
            SessionIdleLimit = TimeSpan.FromSeconds(1 + random.Next(20)),
            IsBusy = random.Next(3) == 0,
            RestsOnDisk = new Random(unchecked((seed * 97) + 11)).Next(2) == 0,
            KeepsMinorityDown = new Random(unchecked((seed * 149) + 9)).Next(2) == 0,
            HasArchive = new Random(unchecked((seed * 173) + 7)).Next(3) == 0,
            ChangesLeases = new Random(unchecked((seed * 131) + 3)).Next(4) == 0,
        };
    }

    /// <summary>The faults of the selected <see cref="Kinds"/>.</summary>
    public FaultMix Effective() => Mix with
    {
        Loss = Has(FaultKinds.Loss) ? Mix.Loss : 0,
        Duplication = Has(FaultKinds.Duplication) ? Mix.Duplication : 0,
        DelayMax = Has(FaultKinds.Delay) ? Mix.DelayMax : Mix.DelayMin,
        LongDelays = Has(FaultKinds.LongDelay) ? Mix.LongDelays : 0,
        Reorders = Has(FaultKinds.Reordering),
        CrashAtWrite = Has(FaultKinds.CrashAtWrite) ? Mix.CrashAtWrite : 0,
    };

    public bool Has(FaultKinds kind) => (Kinds & kind) != 0;

    /// <summary>
    /// Half of the runs have only a few kinds of faults. With all of them, some rare situations never occur.
    /// </summary>
    private static FaultKinds DrawKinds(Random random)
    {
        var share = new[] { 0.12, 0.25, 0.5, 0.8 }[random.Next(4)];
        var kinds = FaultKinds.None;
        for (var bit = 1; bit < (int)FaultKinds.FlippedBit; bit <<= 1)
        {
            if (random.NextDouble() < share)
                kinds |= (FaultKinds)bit;
        }

        return kinds;
    }

    private static ConsensusSettings DrawSettings(Random random) => new()
    {
        PreVote = random.Next(4) != 0,
        CheckQuorum = random.Next(8) != 0,
        LeaseReads = random.Next(2) == 0,
        FixedUncommittedBatches = random.Next(4) switch { 0 => 1, 3 => 4, _ => null },
        MaxBatchEntries = 1 + random.Next(12),
        MaxBatchBytes = random.Next(3) == 0 ? 300 : 1 << 20,
        WindowMessages = 1 + random.Next(8),
        MaxPendingProposals = random.Next(3) == 0 ? 2 : 1000,
        MaxPendingReads = random.Next(3) == 0 ? 2 : 1000,
        SnapshotChunkBytes = 64 << random.Next(6),
    };

    /// <summary>It has its own random numbers, so the other settings of a seed do not depend on it.</summary>
    private static TimeSpan DrawIdlePause(int seed)
    {
        var random = new Random(unchecked((seed * 31) + 5));
        return random.Next(3) == 0 ? TimeSpan.FromMilliseconds(50 + random.Next(3000)) : TimeSpan.Zero;
    }

    private static FaultMix DrawMix(Random random) => new()
    {
        Loss = Math.Pow(random.NextDouble(), 2) * 0.4,
        Duplication = random.NextDouble() * 0.2,
        DelayMin = TimeSpan.FromMilliseconds(0.1 + random.NextDouble() * 3),
        DelayMax = TimeSpan.FromMilliseconds(4 + 150 * Math.Pow(random.NextDouble(), 2)),
        LongDelays = random.NextDouble() * 0.02,
        WriteMax = TimeSpan.FromMilliseconds(0.5 + 20 * Math.Pow(random.NextDouble(), 2)),
        CrashAtWrite = Math.Pow(random.NextDouble(), 2) * 0.03,
    };
}
