using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Store;
using Raft.Specs.Pure.Core.Consensus;
using Raft.Specs.Pure.Core.Driver;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in what is stored and sent: the codecs, the key-value machine, and the offline tools.</summary>
internal static partial class MutantList
{
    private static readonly IReadOnlyList<Mutant> OfTheCodecs =
    [
        new("skips an unknown field of four bytes as one of eight", nameof(WireReader),
            "case WireKind.Fixed32: Take(sizeof(uint)); break;", "case WireKind.Fixed32: Take(sizeof(long)); break;"),
        new("reads a field beyond the end of its message", nameof(WireReader),
            "length <= (ulong)(end - _at)", "length <= (ulong)(bytes.Length - _at)"),
        new("reads a number of more than 64 bits", nameof(WireReader),
            "if (shift == 63 && part > 1)", "if (shift == 63 && part > 0x7F)"),
        new("does not write a zero that means something else than nothing", nameof(WireWriter),
            "is { } number)", "is { } number and not 0)"),
        new("writes a message of 128 bytes or more over its own length", nameof(WireWriter),
            "if (more > 0)", "if (more > 1)"),
        new("reads a record whose checksum is wrong", nameof(RaftCodec),
            "if (stored != actual)", "if (stored != actual && record.Length == 0)", "sofa-jraft#1012"),
        new("a damaged manifest makes a record another event", nameof(RaftCodec),
            "Crc32C.Append(Crc32C.Of(record[..1]), name[..Encoding.ASCII.GetBytes(manifest, name)])",
            "Crc32C.Append(Crc32C.Of(record[..1]), name[..0])"),
        new("reads a record of a later format", nameof(RaftCodec),
            "record[0] is < RecordVersion || record[0] > newest", "record[0] is < RecordVersion"),
        new("a checksum ignores the last bytes", nameof(Crc32C),
            "bytes.Length % sizeof(ulong)", "0"),
        new("a checksum does not continue the one before it", nameof(Crc32C), "~checksum", "~0u"),
        new("a stored snapshot has no vote", nameof(EventCodec),
            "if (ledger.VotedFor is { } votedFor)", "if (ledger.VotedFor is { } votedFor && ledger.Term < 0)",
            "sofa-jraft#1245"),
        new("an event does not say how far its log was committed", nameof(EventCodec),
            "case 4: committed = from.Number(); break;", "case 4: from.Number(); break;"),
        new("an entry is stored without the number that its client acknowledged", nameof(LogCodec),
            "to.Number(9, entry.Acknowledged);", ""),
        new("reads an entry with the index 0", nameof(LogCodec), "if (index < 1)", "if (index < 0)"),
        new("a stored configuration has no target", nameof(LogCodec),
            "if (configuration.Target is { } target)", "if (configuration.Target is { Count: 0 } target)"),
        new("exchanges the index and the term of a candidate's last entry", nameof(PeerCodec),
            "new RequestVote(field[1], field[2], field[3],", "new RequestVote(field[1], field[3], field[2],"),
        new("sends epoch 0 as no epoch", nameof(PeerCodec),
            "to.NumberOrNull(6, envelope.Epoch);", "to.Number(6, envelope.Epoch ?? 0);"),
        new("accepts a call within a call", nameof(ClientCodec), "&& type != typeof(ClientCall)", ""),
        new("a read at index 0 or later becomes a read at any index", nameof(ClientCodec),
            "to.NumberOrNull(4, read.MinIndex);", "to.Number(4, read.MinIndex ?? 0);"),
        new("an expected configuration index is not sent", nameof(AdminCodec),
            "to.NumberOrNull(3, change.ExpectedConfigurationIndex);", "", "hashicorp/raft prevIndex"),
        new("a missing state hash is read as 0", nameof(AdminCodec),
            "to.NumberOrNull(2, (long?)hash.Hash);", "to.NumberOrNull(2, (long)(hash.Hash ?? 0));"),
        new("a member that answered 0 ms ago never answered", nameof(StatusCodec),
            "to.NumberOrNull(5, peer.LastHeardMs);", "to.Number(5, peer.LastHeardMs ?? 0);"),
        new("reads a role that this version does not know", nameof(StatusCodec),
            "value is >= (long)NodeRole.Follower and <= (long)NodeRole.Leader", "value >= 0"),
    ];

    private static readonly IReadOnlyList<Mutant> OfTheMachines =
    [
        new("a compacted log counts the memory of dropped entries", nameof(EntryLog), " - _baseSum;", ";")
        { Spec = nameof(EntryLogSpecs) },
        new("a log keeps the commands that it has dropped", nameof(EntryRows), "this[number] = default;", ";")
        { Spec = nameof(EntryLogSpecs) },
        new("a captured state changes with later writes", nameof(ItemPages),
            "if (_pages[number].Owner != _owner)", "if (_pages[number].Owner is null)"),
        new("joins pages that do not fit into one", nameof(ItemPages),
            "one.Count + next.Count > PageItems / 2", "one.Count + next.Count > PageItems * 2"),
        new("a new page begins after the key that split it", nameof(ItemPages),
            "at == keep ? key : next.Items[0].Key", "next.Count == 0 ? key : next.Items[0].Key"),
        new("finds a page by the beginning of a key alone", nameof(PageStart),
            "_key.AsSpan().SequenceCompareTo(key) > 0", "false"),
        new("a delete frees less than its write used", nameof(ItemPages),
            "Bytes -= item.SizeBytes + ItemOverhead;", "Bytes -= item.SizeBytes;"),
        new("sorts keys as UTF-8 bytes and not as text", nameof(TextOrder),
            "value is >= Low and < High ? value + 0x10 : value", "value") { Spec = nameof(KeyValueOracleSpecs) },
        new("a key equals its own beginning", nameof(TextOrder), "one.Length - other.Length", "0"),
        new("a conditional write replaces a later write", nameof(StoreCommands),
            "current != expected", "current > expected") { Spec = nameof(KeyValueMachineSpecs) },
        new("a page of a list has no limit in bytes", nameof(StoreQueries),
            "|| bytes > KeyValueMachine.MaxListBytes", ""),
        new("a full state refuses deletes", nameof(KeyValueMachine),
            "|| write.Value is not null", "|| write.Key.Length > 0") { Spec = nameof(KeyValueMachineSpecs) },
        new("reads a command that has more bytes after its end", nameof(KeyValueCodec),
            "if (isKnown && reader.Complete)", "if (isKnown && !reader.Broken)")
        { Spec = nameof(KeyValueMachineSpecs) },
        new("reads a command of a later format", nameof(KeyValueCodec), "problem.Length == 0 ? kind : default", "kind")
        { Spec = nameof(KeyValueMachineSpecs) },
        new("reads a text that is not UTF-8", nameof(CompactReader),
            "Utf8.IsValid(text.Span) ? text : Break<ReadOnlyMemory<byte>>()", "text")
        { Spec = nameof(KeyValueMachineSpecs) },
        new("reads any byte as a flag", nameof(CompactReader), "1 => true,", "1 or 2 => true,")
        { Spec = nameof(KeyValueMachineSpecs) },
        new("restores an image with more bytes after its end", nameof(KeyValueImageReader),
            "return reader.IsAtEnd()", "return reader.IsAtEnd() || revision >= 0"),
        new("restores an image whose keys are not in order", nameof(KeyValueImageReader),
            ": TextOrder.Compare(last.Key, item.Key)) >= 0", ": -1) >= 0"),
        new("accepts an empty key", nameof(KeyValueLimits), "0 => \"The key is empty.\",", ""),
        new("accepts a value of one byte too many", nameof(KeyValueLimits),
            "bytes > MaxValueBytes ?", "bytes > MaxValueBytes + 1 ?"),
    ];

    private static readonly IReadOnlyList<Mutant> OfTheOfflineTools =
    [
        new("a recovered node waits for the nodes that are lost", nameof(GroupBootstrap),
            "Create(known, [self], target: target)", "Create(known, known.Select(m => m.Node), target: target)"),
        new("a recovered cluster stays in its old epoch", nameof(RecoveryEvents),
            "ClusterConfiguration.EpochAfter(ledger.Configuration.Epoch, bootstrap.Incarnation ^ random)",
            "ledger.Configuration.Epoch"),
        new("a recovered cluster stays in its old term", nameof(RecoveryEvents),
            "new TermStarted(entry.Term),", ""),
        new("recovers a cluster without the node that has its log", nameof(RecoveryEvents),
            "if (members.All(m => m.Node != self))", "if (members.Count == 0)"),
        new("sends entries from before a recovery", nameof(Replication),
            " || progress.Next <= _replica.Ledger.EpochStart", "") { Spec = nameof(RecoveredClusterSpecs) },
        new("takes no snapshot after a recovery", nameof(SnapshotManager),
            "? SnapshotReasons.Epoch : 0",
            "? SnapshotReasons.None : 0"),
        new("takes no snapshot after a recovery if the first one was not saved", nameof(SnapshotManager),
            "reasons != 0 && _node.Now >= _retryAt",
            "reasons != 0 && _retryAt == TimeSpan.MinValue")
        { Spec = nameof(RecoveredClusterSpecs) },
        new("a backup lacks the last writes", nameof(SnapshotCallers),
            "failure is not null || waits.UpTo <= Covered", "true"),
        new("skips an entry that is applied", nameof(RecoveryEvents),
            "if (index <= log.BaseIndex)", "if (index < log.BaseIndex)"),
        new("skips a change of members", nameof(RecoveryEvents),
            "return log[index].Kind == EntryKind.Command", "return log[index].Kind != EntryKind.OpenSession"),
        new("a restored node keeps the vote of another one", nameof(RestorePlan),
            "VotedFor: null,",
            "backup.VotedFor,"),
        new("a restored node keeps the log of another one", nameof(RestorePlan),
            "Tail: [],",
            "backup.Tail,"),
        new("restores a backup with a damaged image", nameof(Backup),
            "image.Position != header.SizeBytes || checksum != header.Checksum",
            "image.Position != header.SizeBytes"),
        new("restores a backup of a later format", nameof(Backup),
            "if (!line.AsSpan().SequenceEqual(FirstLine))", "if (line.Length == 0)"),
    ];
}
