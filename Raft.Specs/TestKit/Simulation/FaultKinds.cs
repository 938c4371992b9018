namespace Raft.Testing.Simulation;

/// <summary>The kinds of faults. A failing run can run again without each of them.</summary>
[Flags]
internal enum FaultKinds
{
    None = 0,
    Loss = 1 << 0,
    Delay = 1 << 1,
    Duplication = 1 << 2,
    Reordering = 1 << 3,
    LongDelay = 1 << 4,
    Partition = 1 << 5,
    OneWayPartition = 1 << 6,
    Crash = 1 << 7,
    CrashAtWrite = 1 << 8,
    SlowDisk = 1 << 9,
    HangingDisk = 1 << 10,
    NewDisk = 1 << 11,
    Drift = 1 << 12,
    Pause = 1 << 13,
    Members = 1 << 14,
    Snapshots = 1 << 15,
    Transfer = 1 << 16,
    BrokenConnection = 1 << 17,
    LostAnswer = 1 << 18,
    LostEvents = 1 << 19,
    LostSnapshot = 1 << 20,
    ClockJump = 1 << 21,
    OldFormat = 1 << 22,

    /// <summary>A seed does not draw it, because it needs a state machine with files.</summary>
    FlippedBit = 1 << 23,
    All = (1 << 24) - 1,
}
