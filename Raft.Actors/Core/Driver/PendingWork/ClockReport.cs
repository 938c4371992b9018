using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The clock of another member, as the leader sees it.</summary>
/// <param name="Node">The member.</param>
/// <param name="DifferenceMs">Its time of day minus the leader's. It includes the delay of a reply.</param>
/// <param name="IsWrong">Whether a majority confirms the leader's clock, and none confirms this one.</param>
internal sealed record PeerClock(NodeId Node, long DifferenceMs, bool IsWrong);

/// <summary>
/// How the members' clocks compare, as the leader of a <c>RaftMachine</c> sees them. Followers report their time only
/// to the leader.
/// </summary>
/// <param name="IsConfirmed">Whether a majority confirms its clock; null if no majority has told a time.</param>
/// <param name="StoredAheadMs">
/// How far <c>Context.UtcNow</c> is ahead of the majority's time. It is 0 if normal clock skew could explain the
/// difference.
/// </param>
/// <param name="Peers">The members that have told their time recently.</param>
internal sealed record ClockReport(bool? IsConfirmed, long StoredAheadMs, IReadOnlyList<PeerClock> Peers);
