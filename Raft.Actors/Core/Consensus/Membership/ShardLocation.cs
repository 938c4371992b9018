using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>What the host of a placed shard has heard from the other hosts, for the shard's node and clients.</summary>
/// <param name="Entry">The shard's history and members, or null if no leader has reported them.</param>
/// <param name="IsSetFounded">Whether any shard of the set has ever had data.</param>
/// <param name="IsElsewhere">Whether this host has no voter of that history, so that other hosts serve for it.</param>
/// <param name="IsServed">Whether a host reports a leader that accepts commands.</param>
/// <param name="Hosts">
/// The hosts that could get a replica later, so that a new feature level must wait for them.
/// </param>
internal sealed record ShardLocation(
    ShardEntry? Entry, bool IsSetFounded, bool IsElsewhere, bool IsServed, IReadOnlyList<HostEntry> Hosts)
{
    /// <summary>Before the host has read what it has stored.</summary>
    public static readonly ShardLocation Unknown = new(null, false, false, false, []);

    /// <summary>
    /// Whether an empty node may handle a message. Most such nodes were members once, and an outdated member may still
    /// count on them. So they never vote, and follow only the leader that has reported them as a member, or a later
    /// one.
    /// </summary>
    public bool Invites(NodeId self, Received received) =>
        received.Message is AppendEntries or InstallSnapshot && Entry is { } entry && entry.Members.IsMember(self)
        && received.Message.Term >= entry.Term && received.History?.Id == entry.History
        && received.Epoch == entry.Members.Epoch;
}
