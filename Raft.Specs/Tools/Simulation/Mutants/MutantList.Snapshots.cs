using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Specs.Pure.Core.Driver;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Mutants that need a slow link, a damaged image or a lost disk, which only specs set up.</summary>
internal static partial class MutantList
{
    private static readonly IReadOnlyList<Mutant> OfSnapshots =
    [
        new("takes each answer without progress for a loss", nameof(SnapshotTransfer),
            "!hasMoved && (_probedIn is not { } probed || round < probed)", "!hasMoved && round < 0"),
        new("takes the answer to an earlier chunk for that to a probe", nameof(SnapshotTransfer),
            "round < probed)", "probed < 0)"),
        new("deletes the archive that a follower needs after its snapshot", nameof(LogArchive),
            "index >= part.After && index < part.Last", "index < 0"),
        new("accepts any log while the disk lacks the last changes", nameof(SnapshotPace),
            "isCommitting ? _bytesSinceCapture : 0", "isCommitting ? 0 : 0"),
        new("takes no snapshot for the memory plan", nameof(SnapshotManager),
            "_pace.IsOverPlan ? SnapshotReasons.Plan", "false ? SnapshotReasons.Plan")
        { Spec = nameof(MemoryPlanSpecs) },
        new("keeps the entries of an idle group", nameof(SnapshotManager), "if (RetainsTooMuch)", "if (IsDue(0))")
        { Spec = nameof(MemoryPlanSpecs) },
        new("accepts entries above the log's share", nameof(NodeMemory),
            "> Account.Allowance(MemoryShare.Log);", "< 0;") { Spec = nameof(MemoryPlanSpecs) },
        new("forgets the memory of pending commands", nameof(Requests), "Cost += cost;", "")
        { Spec = nameof(MemoryPlanSpecs) },
        new("skips a snapshot that becomes due during a write", nameof(WriteBypass), "snapshots.IsDueSoon || ", "")
        { Spec = nameof(CommitsDuringAWriteSpecs) },
        new("commits the batch that its journal still writes", nameof(Replication),
            "Math.Min(HeldByMajority, _durableIndex)", "HeldByMajority") { Spec = nameof(CommitsDuringAWriteSpecs) },
        new("commits during a write with an answer from another term", nameof(Leader),
            " || reply.Term != Ledger.Term", "") { Spec = nameof(CommitsDuringAWriteSpecs) },
        new("commits during a write with an answer from another disk", nameof(Leader),
            "|| !IsFromKnownDisk(received)", "")
        { Spec = nameof(CommitsDuringAWriteSpecs) },
        new("keeps any archive for a follower", nameof(LogArchive), " && bytes < most;", ";")
        { Spec = nameof(LogArchiveSpecs) },
        new("sends a damaged archive for ever", nameof(LogArchive),
            "later.After >= part.Last", "later.After >= 0") { Spec = nameof(LogArchiveSpecs) },
        new("uses the archive of another disk", nameof(ArchiveFiles), " && NameOf(part) == name ?", " ?")
        { Spec = nameof(LogArchiveSpecs) },
        new("uses an archive with a gap", nameof(ArchiveFiles), "(part.Last, part.Term) != end", "part.Last < 0")
        { Spec = nameof(LogArchiveSpecs) },
        new("takes a snapshot for each entry after deletes", nameof(ShrinkPace), "_largest = stateBytes;", "")
        { Spec = nameof(ShrinkPaceSpecs) },
        new("uses an image without its checksum", nameof(IImageStore),
            "checksum != header.Checksum", "header.SizeBytes < 0"),
        new("saves a leader's snapshot with events that are not durable", nameof(SnapshotManager),
            " && !_node.IsWriting;",
            ";"),
        new("calls the state machine while another thread restores it", nameof(Applier),
            "_beforeRestore?.StateBytes ?? machine.StateBytes", "machine.StateBytes"),
        new("a voter with priority 0 does not help a node that lost entries", nameof(Role),
            "replica.HasNewerLog |= !", "_ = !"),
        new("forgets at a restart which entries it gave up for a repair", nameof(KeptSnapshots),
            "replica.Lost.LacksState ? replica.Lost.State!",
            "ledger.Term < 0 ? replica.Lost.State!")
        { Spec = nameof(StateRepairSpecs) },
        new("takes a damaged voter for one that never had the entries", nameof(LostEntries),
            "LacksState ? End : replica.Ledger.Log.End",
            "replica.Ledger.Log.End") { Spec = nameof(StateRepairSpecs) },
        new("a repair takes no snapshot until it has its whole log", nameof(SnapshotManager),
            ".KnowsMembers)", ".KnowsMembers && !Replica.Lost.LacksState)") { Spec = nameof(RecoveryOrderSpecs) },
        new("a repair never tries the older snapshot", nameof(RecoveryOrder),
            "Loss.Image when isThere(RecoverySource.Older)", "Loss.Image when loss == Loss.None")
        { Spec = nameof(RecoveryOrderSpecs) },
        new("a repair uses the older snapshot with a later state on the disk", nameof(OlderSnapshot),
            " || !disk.Fits(state)", "") { Spec = nameof(RecoveryOrderSpecs) },
        new("a repair deletes the only sound image to make room", nameof(KeptSnapshots),
            " || IsDamaged || ", " || ") { Spec = nameof(RecoveryOrderSpecs) },
        new("a backup keeps the record of a node's repair", nameof(Backup),
            "new LedgerSnapshot(cluster, record.Term, VotedFor: null, header, [], default)",
            "record with { Bootstrap = cluster, VotedFor = null, Tail = [] } with") { Spec = nameof(BackupSpecs) },
    ];
}
