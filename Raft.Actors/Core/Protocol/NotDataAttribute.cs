namespace Raft.Actors.Protocol;

/// <summary>
/// Marks an internal field that a public record has gained after a release. Users' machines may store such a record,
/// and its stored form must stay as it was.
/// </summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class NotDataAttribute : Attribute;
