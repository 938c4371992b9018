using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>The events that the offline tools write to the journal of a stopped node.</summary>
internal static class RecoveryEvents
{
    private static readonly DateTimeOffset FirstDay = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Creates the events that make one survivor the only voter of the cluster: a new term, so that messages from the
    /// lost nodes do not count, and a configuration in which only this node votes. The other members become voters when
    /// they have caught up.
    /// </summary>
    /// <exception cref="InvalidDataException">The journal is empty, or this node is not among the members.</exception>
    /// <remarks>The random number gives two recoveries from copies of one disk different epochs.</remarks>
    public static IReadOnlyList<RaftEvent> Of(
        Ledger ledger, NodeId self, IReadOnlyList<Member> members, string note, long random = 0)
    {
        if (ledger.Bootstrap is not { } bootstrap)
            throw new InvalidDataException("the journal is empty, so the cluster cannot be recovered from it");
        if (members.All(m => m.Node != self))
            throw new InvalidDataException(
                $"{self} must be one of the new members, because the cluster continues with its log");
        var epoch = ClusterConfiguration.EpochAfter(ledger.Configuration.Epoch, bootstrap.Incarnation ^ random);
        var entry = GroupBootstrap.Entry(ledger, self, members, epoch);
        return
        [
            new RecoveryForced(entry.Configuration!, note),
            new TermStarted(entry.Term),
            new EntriesAppended(ledger.Log.LastIndex, [entry]),
        ];
    }

    /// <summary>Creates the event that gives the members new addresses.</summary>
    /// <exception cref="InvalidDataException">The node knows no members, or not one of these.</exception>
    public static RecoveryForced Move(Ledger ledger, IReadOnlyList<Member> members, string note)
    {
        var current = ledger.Configuration;
        if (current.Members.IsEmpty)
            throw new InvalidDataException("the node is not a member of a cluster yet, so it knows no addresses");
        if (members.FirstOrDefault(member => !current.IsMember(member.Node)) is { } unknown)
            throw new InvalidDataException(
                $"{unknown.Node} is not a member. The members are {string.Join(", ", current.Members.Keys)}");
        return new RecoveryForced(Reconfiguration.Move(current, ClusterConfiguration.Of(members)), note);
    }

    /// <summary>Creates the event that skips a command.</summary>
    /// <exception cref="InvalidDataException">The log has no command at this index.</exception>
    public static EntrySkipped Skip(EntryLog log, long index, string note)
    {
        if (index > log.LastIndex)
            throw new InvalidDataException(
                $"the log ends at entry {log.LastIndex}: skip entry {index} on the nodes that have it");
        if (index <= log.BaseIndex)
            throw new InvalidDataException($"entry {index} is applied: it is in a snapshot");
        return log[index].Kind == EntryKind.Command
            ? new EntrySkipped(index, note)
            : throw new InvalidDataException($"entry {index} is not a command but a {log[index].Kind}");
    }

    /// <summary>
    /// Creates the snapshot that a node starts with when a backup is restored: in a new epoch, which is the same on all
    /// nodes, and without the vote and the log of the node that made the backup.
    /// </summary>
    /// <remarks>
    /// The same backup may be restored again later, and a node of the first time may return. If all nodes of a restore
    /// have its time, the epoch includes it, so the two clusters ignore each other. The index has the time too, so
    /// session ids and fencing tokens of the first time do not return. Otherwise only the term has the time of the
    /// command. It differs a little between the nodes, which does no harm, and shows that two logs are not the same.
    /// </remarks>
    /// <param name="backup">The backup's record.</param>
    /// <param name="clusterId">The id of the new cluster.</param>
    /// <param name="self">The node.</param>
    /// <param name="incarnation">A random number for the new disk.</param>
    /// <param name="members">The members of the new cluster.</param>
    /// <param name="time">The time of the restore.</param>
    /// <param name="isShared">Whether the restore has the same time on all nodes.</param>
    public static LedgerSnapshot Restore(
        LedgerSnapshot backup, string clusterId, NodeId self, long incarnation, IReadOnlyList<Member> members,
        DateTimeOffset time, bool isShared)
    {
        var (header, since) = (backup.Snapshot, time - FirstDay);
        var (epoch, mark) = (header.Configuration.Epoch, (header.Index << 32) ^ header.Checksum);
        mark ^= (long)FieldHash.Sum(members, member => FieldHash.Empty.And(member.Node.Value).Value);
        if (isShared)
        {
            // The epoch counts the days, and the index begins with the second of the day. So positions repeat only
            // after eight million writes per second.
            epoch = Math.Max(epoch, (long)since.Days << 48);
            mark ^= (long)since.TotalSeconds;
            header = header with { Index = ((long)time.TimeOfDay.TotalSeconds + 1) << 23 };
        }

        var configuration = ClusterConfiguration.Of(members).In(ClusterConfiguration.EpochAfter(epoch, mark))
            .At(header.Configuration.Levels);
        return new LedgerSnapshot(
            new NodeBootstrapped(clusterId, self, incarnation, configuration) { StartIndex = header.Index },
            Math.Max(backup.Term, (long)since.TotalSeconds), VotedFor: null,
            header with { Configuration = configuration }, Tail: [], backup.Image);
    }
}
