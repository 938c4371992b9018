namespace Raft.Actors.Hosting;

/// <summary>Background work that runs only on a group's leader. Register it with <c>AddRaftLeaderService</c>.</summary>
public interface IRaftLeaderService
{
    /// <summary>
    /// Does the work until it is cancelled. After an exception it starts again, with a pause of 1 s to 30 s. If it
    /// returns, it runs again after the next election.
    /// </summary>
    /// <remarks>
    /// A leader that is cut off or paused learns late that it has been replaced, so two runs can overlap. Where that
    /// would do harm, use <see cref="RaftLeaderContext.FencingToken"/>.
    /// </remarks>
    /// <param name="leader">The group or the shard that this process leads.</param>
    /// <param name="cancel">
    /// Is cancelled when the node loses its leadership, when the group is put on hold, and when the host stops.
    /// </param>
    Task Run(RaftLeaderContext leader, CancellationToken cancel);
}

/// <summary>A service of the library that writes only to its own group, and so runs on hold too.</summary>
internal interface IInternalLeaderService : IRaftLeaderService;

/// <summary>What an <see cref="IRaftLeaderService"/> leads.</summary>
/// <param name="Group">This process's node. It has applied everything that earlier leaders have committed.</param>
/// <param name="FencingToken">
/// A position in the group's log. It is greater than the tokens of all earlier leaders, also after a restore. Send it
/// with each write to another system, which must refuse a token that is lower than one it has seen. The tokens of two
/// groups or shards cannot be compared.
/// </param>
public sealed record RaftLeaderContext(RaftGroup Group, long FencingToken);
