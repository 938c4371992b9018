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

    /// <summary>
    /// The <c>[RaftType]</c> of the command that this one replaces, or null. The two then share their keys, so a
    /// request that is repeated across the deployment changes nothing, and fails as already applied. The key must have
    /// the same name and type in both. After several replacements, name the first command.
    /// </summary>
    public string? Continues { get; init; }

    /// <summary>
    /// Says that a new command replaces no other. The schema test asks for this or <see cref="Continues"/>.
    /// </summary>
    public bool OwnIds { get; init; }
}
