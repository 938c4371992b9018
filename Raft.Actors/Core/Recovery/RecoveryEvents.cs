using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>The events that the offline tools write to the journal of a stopped node.</summary>
internal static class RecoveryEvents
{
    private static readonly FeatureLevel Restarts = new(0, FeatureLevel.Restarts);

    /// <summary>
    /// Creates the events that make one survivor the only voter of the cluster: a new term, so that messages from the
    /// lost nodes do not count, and a configuration in which only this node votes. The other members become voters when
    /// they have caught up.
    /// </summary>
    /// <exception cref="InvalidDataException">The journal is empty, or this node is not among the members.</exception>
    /// <remarks>The random number gives two recoveries from copies of one disk different epochs.</remarks>
    public static IReadOnlyList<RaftEvent> Of(
        Ledger ledger, NodeId self, NewMembers next, string note, DateTimeOffset now, long random = 0,
        Numbering numbering = default)
    {
        var (members, last) = (next.Members, ledger.Configuration);
        if (ledger.Bootstrap is not { } bootstrap)
            throw new InvalidDataException("the journal is empty, so the cluster cannot be recovered from it");
        if (ledger.Log.LastIndex == 0)
            throw new InvalidDataException($"{self} has no data: recover from another node, or restore a backup");
        if (members.All(m => m.Node != self))
            throw new InvalidDataException(
                $"{self} must be one of the new members, because the cluster continues with its log");
        var epoch = ClusterConfiguration.EpochAfter(ledger.Configuration.Epoch, bootstrap.Incarnation ^ random);
        var entry = GroupBootstrap.Entry(ledger, self, members, epoch);
        var start = new PositionBase(entry.Index, numbering.First(last, ledger.Log.LastIndex, now));
        var raised = entry.Configuration!.At(last.Levels.And(Restarts)).From(start, next.AwaitedVoters);
        entry = entry with { Kind = EntryKind.LibraryLevel, Configuration = raised };
        return
        [
            new RecoveryForced(entry.Configuration!, note),
            new TermStarted(entry.Term),
            new EntriesAppended(ledger.Log.LastIndex, [entry]),
        ];
    }

    /// <summary>Whether a log ends with the entry of a recovery, so that its node has not led since.</summary>
    public static bool EndsWithRecovery(Ledger ledger) => EndOfWrites(ledger).Index < ledger.Log.LastIndex;

    /// <summary>The last entry before such recoveries. Survivors are compared by it.</summary>
    public static (long Term, long Index) EndOfWrites(Ledger ledger)
    {
        var index = ledger.Log.LastIndex;
        while (index > ledger.Log.BaseIndex && RestartsAt(index) > RestartsAt(index - 1))
            index--;
        return (ledger.Log.TermAt(index) ?? 0, index);

        long RestartsAt(long at) => ClusterConfiguration.RestartsIn(ledger.ConfigurationAt(at).Epoch);
    }

    /// <summary>
    /// The warning for a survivor that has data and is no member, or null. Its group may serve on other hosts, and a
    /// recovery would begin a second history beside that. A node that leaves may never get the entry that ends the
    /// joint configuration, so that one counts too.
    /// </summary>
    /// <param name="last">The last configuration in its own log.</param>
    /// <param name="self">The survivor.</param>
    public static string? RemovalOf(ClusterConfiguration last, NodeId self)
    {
        var leaving = last.Outgoing.Except(last.Voters).Except(last.Demoted ?? []);
        var staying = last.Members.Keys.Except(leaving).ToList();
        return staying.Count == 0 || staying.Contains(self) ? null
            : $"by its own log, {self} was removed or had not joined yet, and the members are "
                + $"{string.Join(", ", staying)}. It lacks their later writes, and they may still serve";
    }

    /// <summary>Creates the event that gives the members new addresses.</summary>
    /// <remarks>The mark may name members that only the lost entries have added.</remarks>
    /// <exception cref="InvalidDataException">The node knows no members, or not one of these.</exception>
    public static RecoveryForced Move(
        Ledger ledger, IReadOnlyList<Member> members, string note, HighWaterMark? mark = null)
    {
        var current = ledger.Configuration;
        if (current.Members.IsEmpty)
            throw new InvalidDataException("the node is not a member of a cluster yet, so it knows no addresses");
        var known = MembersOf(ledger, mark);
        if (members.FirstOrDefault(member => !known.Contains(member.Node)) is { } unknown)
            throw new InvalidDataException(
                $"{unknown.Node} is not a member. The members are {string.Join(", ", known)}");
        return new RecoveryForced(Reconfiguration.Move(current, ClusterConfiguration.Of(members)), note);
    }

    /// <summary>Creates the event that puts the group on hold.</summary>
    /// <exception cref="InvalidDataException">The node has no data.</exception>
    public static RecoveryForced Hold(Ledger ledger, string note) => ledger.Log.LastIndex > 0
        ? new RecoveryForced(ledger.Configuration.WithHold(true), note)
        : throw new InvalidDataException(
            "the node has no data of this group, so there is nothing to put on hold. Check the folder and the group. A "
            + "new member gets the hold from the others, so start it only when none of them has version 0.8.0");

    /// <summary>The members whose addresses a stopped node has stored.</summary>
    public static List<NodeId> MembersOf(Ledger ledger, HighWaterMark? mark) =>
        [.. ledger.Configuration.Members.Keys.Union(RecoveryPlan.MarkedMembers(mark, ledger)?.Members.Keys ?? [])];

    /// <summary>
    /// The mark to save before a tool appends an event. That event must not hide a loss by filling its gap, and a node
    /// that has lost entries looks for its peers at the addresses in its mark.
    /// </summary>
    /// <param name="mark">The mark of this disk and epoch.</param>
    /// <param name="position">The number of the journal's last event.</param>
    /// <param name="moved">The members that get new addresses.</param>
    public static HighWaterMark MarkBefore(HighWaterMark mark, long position, IReadOnlyList<Member> moved) => mark with
    {
        Position = mark.Position > position ? long.MaxValue : mark.Position,
        LastMembers = mark.LastMembers is { } last && moved.Count > 0
            ? Reconfiguration.Move(last, ClusterConfiguration.Of(moved))
            : mark.LastMembers,
    };

    /// <summary>Creates the event that skips a command.</summary>
    /// <exception cref="InvalidDataException">The log has no command at this index.</exception>
    public static EntrySkipped Skip(EntryLog log, long index, string note)
    {
        if (index > log.LastIndex)
            throw new InvalidDataException(
                $"the log ends at entry {log.LastIndex}: skip entry {index} on the nodes that have it");
        if (index <= log.BaseIndex)
            throw new InvalidDataException($"entry {index} is applied: it is in a snapshot");
        if (Machines.ResultFrame.IsResult(log[index].Payload))
            throw new InvalidDataException(
                $"entry {index} has changed tables, and the later entries build on its rows, so it cannot be skipped. "
                + "No handler runs for it. Correct the rows with a command, or restore a backup");
        return log[index].Kind == EntryKind.Command
            ? new EntrySkipped(index, note)
            : throw new InvalidDataException(
                $"entry {index} is not a command but a {log[index].Kind}: check the index. An entry that this node "
                + "already skips is a NoOp");
    }
}
