using Raft.Actors.Consensus;

namespace Raft.Actors.Driver;

/// <summary>What the parts of a <see cref="NodeDriver"/> and its observers read. Only on the node's thread.</summary>
internal interface INodeState
{
    /// <summary>The node's settings.</summary>
    NodeSettings Settings { get; }

    /// <summary>The durable state. Only events change it.</summary>
    Ledger Ledger { get; }

    /// <summary>The role, or null before the node has started.</summary>
    Role Role { get; }

    /// <summary>The state machine with its sessions.</summary>
    Applier Applier { get; }

    /// <summary>Whether the members have the same state.</summary>
    StateComparison Comparison { get; }

    /// <summary>Whether the node has the same state as before its start.</summary>
    ReplayGuard Replay { get; }

    /// <summary>What the node holds of the memory of its process.</summary>
    NodeMemory Memory { get; }

    /// <summary>Whether the disks have room for more data.</summary>
    DiskRoom DiskRoom { get; }

    /// <summary>The time of day.</summary>
    WallClock WallClock { get; }

    /// <summary>The versions of the state machine, or null if it cannot have several.</summary>
    Succession? Succession { get; }

    /// <summary>The duties for a state machine that writes results, or null.</summary>
    IResultDuties? Results { get; }

    /// <summary>Keeps other histories out.</summary>
    PeerGate Gate { get; }

    /// <summary>What is wrong with its snapshots, or with the room for them.</summary>
    IEnumerable<Protocol.Symptom> SnapshotSymptoms { get; }

    /// <summary>What the node may serve.</summary>
    Protocol.Serving Serving { get; }

    /// <summary>The state machine. Only <see cref="Applier"/> may change it.</summary>
    Machines.IStateMachine Machine { get; }

    /// <summary>What the state machine can do beyond its interfaces.</summary>
    Machines.MachineAbilities Abilities { get; }

    /// <summary>
    /// Whether the state machine may be read: it is not being restored, and has not been stopped for diverging.
    /// </summary>
    bool HasState => !Applier.IsRestoring && Comparison.Divergence is not { StopsServing: true };

    /// <summary>
    /// This node's role if it leads and has applied an entry of its own term; otherwise null. Until then its state may
    /// still list timers and effects that an earlier leader has finished.
    /// </summary>
    Leader? ActingLeader =>
        Role is Leader leader && HasState && Ledger.Log.TermAt(Applier.AppliedIndex) == Ledger.Term ? leader : null;

    /// <summary>The <see cref="ActingLeader"/> if its release may run timers and effects; otherwise null.</summary>
    Leader? WorkingLeader => Results?.MayWork != false ? ActingLeader : null;

    /// <summary>The commands that this node has committed and answered since its start, and their time.</summary>
    (long Count, TimeSpan Time) Commands { get; }

    /// <summary>The number of the last durable event.</summary>
    long Position { get; }

    /// <summary>Whether a write is in progress. Then the ledger has events that are not durable.</summary>
    bool IsWriting { get; }

    /// <summary>The time, on the node's monotonic clock.</summary>
    TimeSpan Now { get; }
}
