namespace Raft.Actors.Machines;

/// <summary>
/// Marks the idempotency key of a <see cref="RaftTableMachine"/>'s command. If a command of the same type has succeeded
/// with that key in the same shard, a repetition gets the first reply and changes nothing. One with other values fails.
/// A command whose key is null always runs, and one with an empty string or GUID fails.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class RaftOnceAttribute : Attribute
{
    /// <summary>
    /// How long a key is remembered, up to ten years. The time counts by the cluster's clock, which stands still
    /// without a leader.
    /// </summary>
    public double Hours { get; init; } = 24;
}
