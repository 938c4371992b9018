namespace Raft.Actors.Protocol;

/// <summary>What a host knows about its node of a group, for <see cref="HostHealth"/>.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Problems">The group's problems, the most severe first.</param>
/// <param name="ShowsDetails">Whether the verdict may quote the state.</param>
/// <param name="Shard">The group's name if it is judged as a part of its set; otherwise null.</param>
/// <param name="Leader">The leader, if the node knows one.</param>
/// <param name="Serving">What keeps the node from serving.</param>
/// <param name="Stop">Why the node has stopped, or null while it runs.</param>
/// <param name="StartingFor">The time since its host has started it, or null if it has been ready since.</param>
/// <param name="IsElsewhere">Whether it only holds the place of a shard that runs on other hosts.</param>
/// <param name="OthersServe">Whether other members are known to serve in its place.</param>
/// <param name="IsNewBesideHistory">Whether a release has added the group, which waits for its bootstrap.</param>
/// <param name="Autopilot">What autopilot or placement does or waits for, or null.</param>
/// <param name="NeedsEvidence">Whether its starting host waits until it has applied its log.</param>
/// <param name="IsHanging">Whether it has a role, and has not ended a turn for a long time.</param>
internal sealed record HealthFacts(
    NodeId Node, IReadOnlyList<GroupProblem> Problems, bool ShowsDetails = false, string? Shard = null,
    NodeId? Leader = null, Serving Serving = default, StopCause? Stop = null, TimeSpan? StartingFor = null,
    bool IsElsewhere = false, bool OthersServe = false, bool IsNewBesideHistory = false, string? Autopilot = null,
    bool NeedsEvidence = false, bool IsHanging = false);
