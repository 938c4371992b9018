using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Core.Consensus.Reads;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Tables.History;
using Raft.Specs.Pure.Tables.Node;
using Raft.Specs.Pure.Tables.Rows;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in what saves work: shared requests for reads, and former rows in results.</summary>
internal static class ShortcutMutants
{
    private const string Reads = nameof(FollowerReadSpecs), Rows = nameof(FormerRowSpecs);
    private const string Simulated = nameof(TableSimulationSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("shortcuts: a read gets the index of an earlier request", nameof(FollowerReads),
            "first.Number <= reply.Read", "first.Number <= _newest") { Spec = Reads },
        new("shortcuts: an answer from before a restart confirms reads", nameof(FollowerReads),
            "if (reply.Read > _asked.Number)", "if (reply.Read < 0)") { Spec = Reads },
        new("shortcuts: a request replaces the round of any majority", nameof(Leader),
            "voter == request.From || voter == Replica.Self ? 1 : 0", "1") { Spec = Reads },
        new("shortcuts: a request from a new disk replaces a round", nameof(Leader),
            "request.Incarnation != 0 && IsFromKnownDisk(request)", "request.Incarnation != 0") { Spec = Reads },
        new("shortcuts: a new leader answers a request at once", nameof(Leader),
            "IsEstablished && request.Incarnation != 0", "request.Incarnation != 0") { Spec = Reads },
        new("shortcuts: a follower's read waits for the next heartbeat", nameof(Leader),
            "_replication.SendCommitIndex(received.From, turn);", "") { Spec = Reads },
        new("shortcuts: a snapshot does not check what it replaces", nameof(RowWriter),
            "if (database.ChangedRows == 1)", "if (database.ChangedRows >= 0)") { Spec = Rows },
        new("shortcuts: a statement for several new rows does not check them", nameof(RowWriter),
            "database.ChangedRows == SeveralRows", "database.ChangedRows <= SeveralRows") { Spec = Rows },
        new("shortcuts: a write changes the row of a copy", nameof(RowTree),
            "place >= _owner!.FirstPlace", "place >= 0") { Spec = nameof(RowTreeSpecs) },
        new("shortcuts: replaced rows stay in memory", nameof(RowShelf),
            "> LeastWaste +", "> int.MaxValue +") { Spec = nameof(RowTreeSpecs) },
        new("shortcuts: a wrong row leaves the sum in memory unchanged", nameof(RowStore<>),
            "_head = _head.CorrectedBy(head.Rows - changes.Head.Rows);", "") { Spec = Rows },
        new("shortcuts: a wrong row in memory is not noticed", nameof(RowStore<>),
            "found != claimed", "found == claimed") { Spec = Rows },
        new("shortcuts: a deleted new row uncovers a wrong one", nameof(RowStore<>),
            "isStored && first != row", "isStored && first is null") { Spec = Rows },
        new("shortcuts: a result names a row of its own command as the former one", nameof(RowTransaction),
            "inherits: true", "inherits: false") { Spec = Rows },
        new("shortcuts: a former row is read past the uncommitted ones", nameof(RowTransaction),
            "FormerRow.Of(unapplied?.Find(row) ?? applied.Find(row))", "FormerRow.Of(applied.Find(row))")
        { Spec = Simulated },
        new("shortcuts: an index that is being built counts as complete", nameof(IndexEntries),
            "build is null ? FormerRow.Of(EntryOf(gone.Bytes)) : default", "FormerRow.Of(EntryOf(gone.Bytes))")
        { Spec = nameof(TableIndexSpecs) },
        new("shortcuts: a correction changes the compared hash", nameof(TableHead),
            "Drift - correction.Hash", "Drift - (correction.Hash & 1)") { Spec = Rows },
        new("shortcuts: a node with a wrong row does not repair itself", nameof(RowAudit),
            "failure is null || store", "failure is not null || store") { Spec = nameof(WrongRowSpecs) },
        new("shortcuts: a leader is not told of its wrong row", nameof(TableEngine),
            "AuditOrderedAt = context.Index;", "AuditOrderedAt = 0;") { Spec = nameof(WrongRowSpecs) },
        new("shortcuts: a snapshot that a crash interrupts believes a wrong leader", nameof(RowImage<>),
            "Since != 0 && row.Former.IsKnown", "Since < 0 && row.Former.IsKnown") { Spec = nameof(WrongRowSpecs) },
        new("shortcuts: an audit misses the rows in memory", nameof(RowAudit),
            "Position < _orderedAt", "Position < 0") { Spec = nameof(WrongRowSpecs) },
        new("shortcuts: a leader's wrong row spoils a log backup", nameof(RolledTables),
            "hash == Head.StateHash", "hash == Head.Rows.Hash") { Spec = nameof(RollForwardSpecs) },
    ];
}
