namespace Raft.AspNetCore;

/// <summary>The versions of a group's state machine: see <see cref="Actors.Machines.RaftVersions"/>.</summary>
/// <param name="Active">The version that runs the commands.</param>
/// <param name="Newest">The newest version that has a class.</param>
/// <param name="Oldest">The oldest version that a member needs.</param>
/// <param name="NotUpgraded">The members that lack the newest version.</param>
/// <param name="WithOlderData">The members without a known snapshot of the active version.</param>
/// <param name="Summary">All of this in sentences, with the next step.</param>
/// <param name="Shards">The number of shards, if all of this holds for a whole set.</param>
/// <param name="Progress">What the copy of the tables is doing, while one runs.</param>
internal sealed record VersionBody(
    int Active, int Newest, int Oldest, IReadOnlyList<string> NotUpgraded, IReadOnlyList<string> WithOlderData,
    string Summary, int? Shards = null, string? Progress = null);
