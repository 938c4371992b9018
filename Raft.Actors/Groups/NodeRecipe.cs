using Akka.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>Everything that the owner of a node decides about it. A restored shard starts again from it.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Settings">The node's settings.</param>
/// <param name="Machine">Creates the state machine.</param>
/// <param name="Config">The whole configuration of the group. By default it is that of the actor system.</param>
/// <param name="Shard">The group's place if it is a shard. A shard that starts again keeps its place.</param>
/// <param name="TransferLimit">The time for the hand-over at shutdown. By default only autopilot hands over.</param>
/// <param name="Adjust">Changes the node's dependencies, such as its clock, its network or its observer.</param>
/// <param name="Release">Called when the node has stopped.</param>
/// <param name="Judge">Derives the group's problems.</param>
/// <param name="Certificates">Returns the node's certificates. By default they are those of Akka.Remote.</param>
/// <param name="Journal">For a journal of persistent actors: creates the view of its contents.</param>
internal sealed record NodeRecipe(
    string Group, RaftSettings Settings, Func<IStateMachine> Machine,
    Config? Config = null, ShardPlace? Shard = null, TimeSpan? TransferLimit = null,
    Func<NodeSetup, NodeSetup>? Adjust = null, Action? Release = null, GroupProblems? Judge = null,
    Func<IReadOnlyList<NodeCertificate>>? Certificates = null, Func<RaftGroup, IJournalContents>? Journal = null);
