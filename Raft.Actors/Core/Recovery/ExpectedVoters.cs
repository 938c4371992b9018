namespace Raft.Actors.Autopilot;

/// <summary>What the settings of autopilot tell a tool that runs without Akka.Cluster.</summary>
/// <param name="Least">The number of nodes with which a group is bootstrapped.</param>
/// <param name="Most">The most voters.</param>
/// <param name="Founder">The node that may bootstrap the group, or null if only the program knows it.</param>
internal sealed record ExpectedVoters(int Least, int Most, string? Founder)
{
    /// <summary>Whether the group is a shard of a placed set, whose empty nodes never vote.</summary>
    public bool IsPlaced { get; init; }
}
