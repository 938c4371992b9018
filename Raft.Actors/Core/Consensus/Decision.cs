using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// A decision of a node with its reason: one line in the node's log. Normal heartbeats, appends and commits are not
/// decisions.
/// </summary>
internal abstract record Decision
{
    private Decision()
    {
    }

    /// <summary>
    /// Whether operators need the line (level Info). Otherwise it is only for debugging (level Debug).
    /// </summary>
    public virtual bool IsImportant => true;

    /// <summary>Whether an operator must repair something (level Warning).</summary>
    public virtual bool IsFault => false;

    /// <summary>The text of the line.</summary>
    protected abstract string Text { get; }

    public sealed override string ToString() => Text;

    private static string Vote(bool isPreVote) => isPreVote ? "pre-vote" : "vote";

    /// <summary>This node granted its vote (§5.2) or its pre-vote to a candidate.</summary>
    /// <param name="Candidate">The candidate.</param>
    /// <param name="Term">The term of the election.</param>
    /// <param name="IsPreVote">Whether it is a pre-vote.</param>
    public sealed record VoteGranted(NodeId Candidate, long Term, bool IsPreVote) : Decision
    {
        public override bool IsImportant => !IsPreVote;

        protected override string Text => $"Grants its {Vote(IsPreVote)} to {Candidate} for term {Term}";
    }

    /// <summary>This node refused its vote or its pre-vote to a candidate.</summary>
    /// <param name="Candidate">The candidate.</param>
    /// <param name="Term">The term of the election.</param>
    /// <param name="IsPreVote">Whether it is a pre-vote.</param>
    /// <param name="Reason">The reason.</param>
    public sealed record VoteRefused(NodeId Candidate, long Term, bool IsPreVote, string Reason) : Decision
    {
        public override bool IsImportant => !IsPreVote;

        protected override string Text => $"Refuses its {Vote(IsPreVote)} to {Candidate} for term {Term}: {Reason}";
    }

    /// <summary>This node starts a pre-vote or an election.</summary>
    /// <param name="Term">The term of the election.</param>
    /// <param name="IsPreVote">Whether it is a pre-vote.</param>
    /// <param name="Reason">The reason.</param>
    public sealed record ElectionStarted(long Term, bool IsPreVote, string Reason) : Decision
    {
        public override bool IsImportant => !IsPreVote;

        protected override string Text =>
            $"Starts {(IsPreVote ? "a pre-vote" : "an election")} for term {Term}: {Reason}";
    }

    /// <summary>This node starts no election although an operator requested it.</summary>
    public sealed record CampaignRefused : Decision
    {
        protected override string Text => "Refuses the election that an operator requested: a leader may still have a "
            + "lease. Transfer leadership instead";
    }

    /// <summary>This node won an election.</summary>
    /// <param name="Term">The term of the election.</param>
    /// <param name="LastIndex">The index of its last entry.</param>
    public sealed record Elected(long Term, long LastIndex) : Decision
    {
        protected override string Text => $"Is the leader of term {Term}; its last entry is {LastIndex}";
    }

    /// <summary>This node was a leader or a candidate, and is a follower now.</summary>
    /// <param name="From">Its role before.</param>
    /// <param name="Term">The term of that role.</param>
    /// <param name="Reason">The reason.</param>
    public sealed record SteppedDown(NodeRole From, long Term, string Reason) : Decision
    {
        public override bool IsImportant => From == NodeRole.Leader;

        protected override string Text =>
            $"Steps down as {(From == NodeRole.Leader ? "leader" : "candidate")} of term {Term}: {Reason}";
    }

    /// <summary>
    /// This node refuses AppendEntries, because its log has no matching entry before the new ones (§5.3).
    /// </summary>
    /// <param name="Leader">The leader.</param>
    /// <param name="PrevLogIndex">The index before the new entries.</param>
    /// <param name="PrevLogTerm">The term of the entry at that index in the leader's log.</param>
    /// <param name="HereTerm">
    /// The term of the entry at that index in this node's log, or null if the log is shorter.
    /// </param>
    /// <param name="LastIndex">The index of this node's last entry.</param>
    public sealed record AppendRefused(
        NodeId Leader, long PrevLogIndex, long PrevLogTerm, long? HereTerm, long LastIndex) : Decision
    {
        public override bool IsImportant => false;

        protected override string Text => $"Refuses entries from {Leader}: they follow entry {PrevLogIndex} of term "
            + $"{PrevLogTerm}, and on this node "
            + (HereTerm is { } term ? $"that entry is of term {term}" : $"the log ends at {LastIndex}");
    }

    /// <summary>
    /// This node deleted uncommitted entries, because the leader has other entries at these indexes (§5.3).
    /// </summary>
    /// <param name="Leader">The leader.</param>
    /// <param name="From">The first deleted entry.</param>
    /// <param name="To">The last deleted entry.</param>
    /// <param name="Term">The term of the leader's entry at the first index.</param>
    public sealed record EntriesDropped(NodeId Leader, long From, long To, long Term) : Decision
    {
        protected override string Text => $"Deletes its uncommitted entries {From} to {To}: "
            + $"{Leader} has another entry {From}, of term {Term}";
    }

    /// <summary>This leader appended another configuration. It is in use from now on (§6).</summary>
    /// <param name="Index">The entry's index.</param>
    /// <param name="Members">The members.</param>
    public sealed record ConfigurationAppended(long Index, ClusterConfiguration Members) : Decision
    {
        protected override string Text => $"Entry {Index} changes the members to {Members}";
    }

    /// <summary>This leader raised the feature level of the log. Older versions cannot read the log any more.</summary>
    /// <param name="Index">The entry's index.</param>
    /// <param name="Level">The new level.</param>
    public sealed record LevelRaised(long Index, FeatureLevel Level) : Decision
    {
        protected override string Text => $"Entry {Index} raises the feature level to {Level}. "
            + "Versions with a lower level cannot join this cluster any more";
    }

    /// <summary>
    /// A follower lost entries that it had acknowledged. The leader no longer counts them, and sends them again.
    /// </summary>
    /// <param name="Follower">The follower.</param>
    /// <param name="Acknowledged">The last entry that it had acknowledged.</param>
    /// <param name="Refused">The entry that it refused.</param>
    public sealed record FollowerLostEntries(NodeId Follower, long Acknowledged, long Refused) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"{Follower} lost entries: it acknowledged all up to {Acknowledged} and does "
            + $"not have entry {Refused}. This leader sends them again. Check the disk of {Follower}, unless "
            + "you have reset it";
    }

    /// <summary>
    /// A follower needs a snapshot, but this leader sends none, because its own state differs from the majority's.
    /// </summary>
    /// <param name="Follower">The follower.</param>
    public sealed record StateWithheld(NodeId Follower) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"Sends no snapshot to {Follower}: the state of this node differs from the "
            + $"majority. {Follower} waits for a voter with a sound state: start one. If there is none and you accept "
            + "this state, restart this node with raft.on-divergence = report";
    }

    /// <summary>The disk lost entries, and some voters do not answer whether they have them.</summary>
    /// <param name="LastIndex">The last entry that it knows it had.</param>
    /// <param name="Silent">The voters that do not answer.</param>
    public sealed record EntriesAwaited(long LastIndex, IReadOnlyList<NodeId> Silent) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"Starts no election: the disk lost entry {LastIndex} or later ones, and "
            + $"{string.Join(", ", Silent)} may have them. Start these nodes. If their data is lost, stop all nodes "
            + "and continue with the node that has sound files and the longest log: raft recover";
    }

    /// <summary>No voter has entries that may have been acknowledged, so the cluster waits for an operator.</summary>
    /// <param name="First">The first lost entry.</param>
    /// <param name="Last">The last entry that a voter is known to have had.</param>
    public sealed record EntriesLost(long First, long Last) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"Starts no election: no voter has the entries {First} to {Last}, which may "
            + $"have been acknowledged ({ProblemCode.EntriesLost.Name()}). {Remedies.LostEntries.TrimEnd('.')}";
    }

    /// <summary>A member has another disk than the one with which it joined, so this node ignores it.</summary>
    /// <param name="Member">The member.</param>
    public sealed record MemberIgnored(NodeId Member) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"Ignores {Member}: its data folder was replaced, so its votes and entries "
            + $"are lost. Add {Member} again (raft add, or Members.AddVoter). If a majority is lost, keep this "
            + "node's data, and continue from it with raft recover";
    }

    /// <summary>This node has a new disk, and the cluster knows it with an earlier one.</summary>
    /// <param name="Leader">The leader that says so.</param>
    public sealed record DiskReplaced(NodeId Leader) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"The cluster of {Leader} knows this node with another data folder. So this "
            + "node starts no new cluster, and its vote does not count. Add it again (raft add, or Members.AddVoter)";
    }

    /// <summary>An empty node does not found a cluster.</summary>
    /// <param name="Reason">Why: a member has data, objects, or has not answered yet.</param>
    public sealed record FoundingWaits(string Reason) : Decision
    {
        public override bool IsFault => true;

        protected override string Text => $"Founds no cluster: {Reason}";
    }

    /// <summary>The leader transfers leadership to another node.</summary>
    /// <param name="To">The node.</param>
    /// <param name="Term">The term of the present leader.</param>
    /// <param name="Reason">The reason.</param>
    public sealed record TransferStarted(NodeId To, long Term, string Reason) : Decision
    {
        protected override string Text => $"Transfers leadership of term {Term} to {To}: {Reason}";
    }
}
