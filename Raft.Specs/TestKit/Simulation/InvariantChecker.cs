using System.Collections.Immutable;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Checks the guarantees of Raft on the whole cluster after each step, both for states and for transitions (Figure 3 of
/// the paper).
/// </summary>
internal sealed class InvariantChecker(SimulatedCluster cluster, Agreement agreement)
{
    private readonly TurnChecker _turnChecker = new();
    private readonly Dictionary<long, (NodeId Node, int Disk)> _leaders = [];
    private readonly Dictionary<(NodeId Voter, int Disk, long Term), NodeId> _votes = [];

    /// <summary>A node recovered from its disk. Its messages from before the crash must still be true.</summary>
    public void Began(SimulatedNode node)
    {
        var ledger = node.Replica.Ledger;
        CheckVote(node, ledger);                // it may have stored a vote and crashed before it sent the reply
        if (ledger.Term != node.Disk.Term)
            throw new CheckFailed($"{node.Id} was in term {node.Disk.Term} and restarts in term {ledger.Term}");
        CheckConfiguration(node, ledger, ledger.Log.BaseIndex);
    }

    /// <summary>Checks a node after its turn.</summary>
    public void Check(Step step)
    {
        var node = step.Node;
        var (replica, ledger) = (node.Replica, node.Replica.Ledger);
        CheckCommit(step, replica);
        if (step.Turn.Events.Count > 0)
        {
            CheckVote(node, ledger);
            CheckEvents(step, ledger);
        }

        if (step.Message is Received received)
            CheckMessage(step, received, ledger);
        if (step.Message is SnapshotInstalled)
        {
            agreement.CheckMembers(node);
            CheckLogMatching(node);
            CheckConfiguration(node, ledger, ledger.Log.BaseIndex);
            CheckVote(node, ledger);
            if (ledger.Log.TermAt(ledger.Log.BaseIndex + 1) < ledger.Log.TermAt(ledger.Log.BaseIndex))
                throw new CheckFailed($"{node.Id} keeps entries after a snapshot that are older than it");
        }
        if (step.Turn.ChangesRole && node.Role is Leader)
            CheckLeader(node, ledger);
        _turnChecker.Check(step);
    }

    private void CheckCommit(Step step, Replica replica)
    {
        var (node, log) = (step.Node, replica.Ledger.Log);
        if (replica.CommitIndex < step.CommitBefore)
            throw new CheckFailed(
                $"the commit index of {node.Id} decreased from {step.CommitBefore} to {replica.CommitIndex}");
        if (replica.CommitIndex > log.LastIndex)
            throw new CheckFailed($"{node.Id} committed {replica.CommitIndex}, but its log ends at {log.LastIndex}");
        if (node.AppliedIndex != replica.CommitIndex && !replica.Installing)
            throw new CheckFailed($"{node.Id} applied {node.AppliedIndex}, but committed only {replica.CommitIndex}");
        if (step.Before is Leader && ReferenceEquals(node.Role, step.Before) && replica.CommitIndex > step.CommitBefore
            && log.TermAt(replica.CommitIndex) != replica.Ledger.Term)
            throw new CheckFailed(
                $"§5.4.2: {node.Id} committed {replica.CommitIndex} of an earlier term by counting");
    }

    private void CheckVote(SimulatedNode node, Ledger ledger)
    {
        var key = (node.Id, node.Disks, ledger.Term);
        if (!_votes.TryGetValue(key, out var before))
        {
            if (ledger.VotedFor is { } first)
                _votes[key] = first;
        }
        else if (ledger.VotedFor != before)
            throw new CheckFailed(
                $"{node.Id} voted for {before} in term {ledger.Term}, and again for {Name(ledger.VotedFor)}");
    }

    private void CheckEvents(Step step, Ledger ledger)
    {
        var (node, last, first) = (step.Node, step.LastIndexBefore, long.MaxValue);
        for (var i = 0; i < step.Turn.Events.Count; i++)
        {
            if (step.Turn.Events[i] is not EntriesAppended appended)
                continue;
            first = Math.Min(first, appended.After);
            if (step.WasInstalling)
                throw new CheckFailed($"{node.Id} appends to its log while a snapshot replaces it");
            if (appended.After < step.CommitBefore)
                throw new CheckFailed(
                    $"{node.Id} deleted entries after {appended.After}, but {step.CommitBefore} was committed");
            if (step.Before is Leader && appended.After < last && ReferenceEquals(node.Role, step.Before))
                throw new CheckFailed(
                    $"leader append-only: the leader {node.Id} deleted entries after {appended.After}");
            last = appended.After + appended.Entries.Count;
            if (node.Role is Leader && step.ConfigurationIndexBefore > node.Replica.CommitIndex
                && appended.Entries.Any(e => e.Configuration is not null))
                throw new CheckFailed(
                    $"{node.Id} changes members before {step.ConfigurationIndexBefore} is committed");
        }

        if (first == long.MaxValue)
            return;
        CheckLogMatching(node);
        // the entries before the new ones were checked when they arrived, unless the log changed in another way
        var isLonger = first == step.LastIndexBefore && ledger.ConfigurationIndex == step.ConfigurationIndexBefore;
        CheckConfiguration(node, ledger, isLonger ? first : ledger.Log.BaseIndex);
    }

    /// <summary>The active configuration is the latest one in the log.</summary>
    private static void CheckConfiguration(SimulatedNode node, Ledger ledger, long after)
    {
        for (var index = ledger.Log.LastIndex; index > after && index >= ledger.ConfigurationIndex; index--)
        {
            if (ledger.Log[index].Configuration is not { } latest)
                continue;
            if (index != ledger.ConfigurationIndex || !latest.Equals(ledger.Configuration))
                throw new CheckFailed(
                    $"{node.Id} uses the configuration {ledger.ConfigurationIndex}, but {index} is newer");
            return;
        }

        if (ledger.ConfigurationIndex > ledger.Log.LastIndex)
            throw new CheckFailed(
                $"{node.Id} uses the configuration {ledger.ConfigurationIndex}, which is not in its log");
    }

    private static void CheckMessage(Step step, Received received, Ledger ledger)
    {
        var (node, turn) = (step.Node, step.Turn);
        if (received.Message is RequestVote { PreVote: true } && turn.Events.Count > 0)
            throw new CheckFailed($"a pre-vote request changed the state of {node.Id}");
        if (received.Message is RequestVote request && turn.Promises.Any(o => o.Message is VoteReply { Granted: true }))
            CheckGrant(step, received.From, request, ledger.Log);
        if (node.Role is Leader leader && leader.Peers.TryGetValue(received.From, out var peer)
            && peer.Match >= peer.Next)
            throw new CheckFailed(
                $"the nextIndex {peer.Next} of {received.From} is not above its matchIndex {peer.Match}");
        if (received.Message is AppendEntries append && turn.IncarnationMismatch is null && append.Term == ledger.Term
            && Step.TimerOf(node.Role!) < turn.Now + node.Replica.Settings.ElectionTimeoutMin)
            throw new CheckFailed($"{node.Id} starts an election before the shortest election timeout");
    }

    /// <summary>
    /// A node votes only for a candidate with an up-to-date log (§5.4.1), and only without an active leader (thesis,
    /// §4.2.3).
    /// </summary>
    private static void CheckGrant(Step step, NodeId candidate, RequestVote request, EntryLog log)
    {
        var node = step.Node;
        if (request.LastLogTerm < log.LastTerm
            || (request.LastLogTerm == log.LastTerm && request.LastLogIndex < log.LastIndex))
            throw new CheckFailed(
                $"§5.4.1: {node.Id} votes for {candidate}, but its own log {log.LastIndex}@{log.LastTerm} is newer");
        var (leader, heardAt) = step.FollowedBefore;
        if (step.Before is Follower && !request.Transfer && leader is not null && leader != candidate
            && step.Turn.Now - heardAt < node.Replica.Settings.ElectionTimeoutMin)
            throw new CheckFailed($"{node.Id} votes for {candidate}, but {leader} is active");
    }

    private bool VotedFor(SimulatedNode node, ImmutableSortedSet<NodeId> voters) =>
        voters.Count(v => cluster.Nodes.TryGetValue(v, out var voter) && VotedFor(node, voter)) * 2 > voters.Count;

    /// <summary>Whether a voter voted for the node on any of its disks, because it may have a new one.</summary>
    private bool VotedFor(SimulatedNode node, SimulatedNode voter)
    {
        for (var disk = 1; disk <= voter.Disks; disk++)
        {
            if (_votes.TryGetValue((voter.Id, disk, node.Replica.Ledger.Term), out var vote) && vote == node.Id)
                return true;
        }

        return false;
    }

    /// <summary>Checks Election Safety and Leader Completeness.</summary>
    private void CheckLeader(SimulatedNode node, Ledger ledger)
    {
        var configuration = ledger.Configuration;
        if (!VotedFor(node, configuration.Voters) || (configuration.IsJoint && !VotedFor(node, configuration.Outgoing)))
            throw new CheckFailed(
                $"{node.Id} leads term {ledger.Term} without the votes of a majority of {configuration}");
        if (!_leaders.TryAdd(ledger.Term, (node.Id, node.Disks)))
            throw new CheckFailed(
                $"election safety: term {ledger.Term} has two leaders, {_leaders[ledger.Term].Node} and {node.Id}");
        foreach (var other in cluster.All)
        {
            // A leader of an older term than that of a majority can commit nothing and makes no read stale.
            if (other.Role is Leader old && old.Replica.Ledger.Term < ledger.Term
                && old.HoldsLease(other.Clock.At(cluster.Now)))
                throw new CheckFailed($"{node.Id} is elected during the lease of {other.Id}");
        }

        for (var index = ledger.Log.BaseIndex + 1; index <= agreement.LastIndex; index++)
        {
            if (agreement.CommittedInTerm(index) < ledger.Term && ledger.Log.TermAt(index) != agreement[index].Term)
                throw new CheckFailed(
                    $"leader completeness: {node.Id} leads term {ledger.Term} without the committed "
                    + $"{agreement[index]}");
        }
    }

    /// <summary>Checks Log Matching: if two logs have the same last entry, all entries before it are equal.</summary>
    private void CheckLogMatching(SimulatedNode node)
    {
        var log = node.Replica.Ledger.Log;
        foreach (var other in cluster.All)
        {
            if (other.Role is null || ReferenceEquals(other, node))     // also while it restarts for a repair
                continue;
            var others = other.Replica.Ledger.Log;
            var (last, first) = (Math.Min(log.LastIndex, others.LastIndex), Math.Max(log.BaseIndex, others.BaseIndex));
            for (var checks = 0; last > first && checks < 8 && log[last].Term == others[last].Term; checks++, last--)
            {
                if (!ReferenceEquals(log[last], others[last]) && !log[last].Equals(others[last]))
                    throw new CheckFailed(
                        $"log matching: {node.Id} and {other.Id} have different entries {log[last]}");
                if (last - 1 > first && log[last - 1].Term != others[last - 1].Term)
                    throw new CheckFailed(
                        $"log matching: {node.Id} and {other.Id} differ before their common entry {last}");
            }
        }
    }

    /// <summary>
    /// A committed entry is on the disks of a majority (§5.3), or of both majorities in a joint configuration (§6).
    /// </summary>
    public void CheckIsDurable(Step step, LogEntry entry)
    {
        var now = step.Node.Replica.Ledger.Configuration;
        if (!IsOnMajority(step.ConfigurationBefore, entry) && !IsOnMajority(now, entry))
            throw new CheckFailed(
                $"{step.Node.Id} committed {entry}, which is not on the disks of a majority of "
                + $"{step.ConfigurationBefore}");
    }

    private bool IsOnMajority(ClusterConfiguration configuration, LogEntry entry) =>
        Holders(configuration.Voters, entry) * 2 > configuration.Voters.Count
        && (!configuration.IsJoint || Holders(configuration.Outgoing, entry) * 2 > configuration.Outgoing.Count);

    private int Holders(IEnumerable<NodeId> voters, LogEntry entry)
    {
        var holders = 0;
        foreach (var voter in voters)
        {
            if (cluster.Nodes.TryGetValue(voter, out var node) && Holds(node, entry))
                holders++;
        }

        return holders;
    }

    private static bool Holds(SimulatedNode node, LogEntry entry)
    {
        if (node.Disks > 1 || node.Disk.HasLostEvents)
            return true;                        // the entry may have been on the disk that was lost
        if (node.Disk.LastIndex < entry.Index || node.Role is null)
            return node.Disk.LastIndex >= entry.Index;
        var log = node.Replica.Ledger.Log;
        return entry.Index <= log.BaseIndex || log.TermAt(entry.Index) == entry.Term;
    }

    private static string Name(NodeId? node) => node?.Value ?? "nobody";
}
