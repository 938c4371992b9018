namespace Raft.Specs.Pure.Operations;

/// <summary>What a run of the operator's simulation can have: features, operations and mistakes.</summary>
internal enum Subject
{
    // Features
    Memory,
    Disk,
    Archive,
    Autopilot,
    Comparison,
    Learners,
    MixedLevels,
    AllFounders,

    // Operations and faults
    Add,
    Remove,
    Backup,
    Restore,
    RestoreOne,
    Recover,
    Reset,
    Move,
    Damage,
    Diverge,
    Outage,

    // Mistakes
    WipeMinority,
    WipeMajority,
    EditMembers,
    OldFile,
    RemoveBesideOutage,
    RestoreEach,
}
