namespace Raft.Actors.Machines;

/// <summary>What happens to the rows that refer to a row which a command removes.</summary>
public enum OnDelete
{
    /// <summary>The command fails, unless it removes or changes those rows too.</summary>
    Refuse,

    /// <summary>They are removed in the same command, and so are their own children.</summary>
    Cascade,
}

/// <summary>
/// Declares a foreign key: each value of the marked property is null, or the key of a row in another table of the same
/// shard. A command that would leave a row without its parent fails with the code <c>reference</c>. The property also
/// gets an index, as with <see cref="RaftIndexAttribute"/>.
/// </summary>
/// <remarks>
/// Mark a property of a table's row or of its key. The rule is checked when the handler has ended, so it can set a
/// child before its parent.
/// </remarks>
/// <param name="table">The stored name of the parent's table.</param>
/// <param name="property">
/// If the row's record is marked: a nested property such as <c>"Address.Country"</c>, or a part of the key such as
/// <c>"key.Item2"</c>.
/// </param>
[AttributeUsage(
    AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Class
    | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RaftReferencesAttribute(string table, string? property = null) : Attribute
{
    /// <summary>The stored name of the parent's table.</summary>
    public string Table { get; } = table;

    /// <summary>The path of the property, if a record is marked.</summary>
    public string? Property { get; } = property;

    /// <summary>What the removal of the parent does. It is not stored, so any release can change it.</summary>
    public OnDelete OnDelete { get; init; }
}
