namespace Raft.Actors.Machines;

/// <summary>
/// Says that a property was renamed. It keeps its stored name, so no data changes and the release can be rolled back.
/// Unlike <c>[JsonPropertyName]</c>, this does not affect the JSON of your HTTP API.
/// </summary>
/// <param name="storedName">The name under which the property was first stored. It never changes.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class RaftRenamedAttribute(string storedName) : Attribute
{
    /// <summary>The name in the stored data.</summary>
    public string StoredName => storedName;
}
