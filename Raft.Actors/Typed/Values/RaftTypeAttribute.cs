namespace Raft.Actors.Machines;

/// <summary>
/// The name under which a typed state machine, such as a <see cref="RaftMachine{TState}"/>, stores a type. Each command
/// needs one, and so does each subclass of an abstract type in a query, an answer or the state. The name must never
/// change; the class, its namespace and its project can. Subclasses must be in the assembly of their base type.
/// </summary>
/// <param name="name">The name, such as <c>deposit</c>: 1 to 64 letters, digits, '-', '_' or '.'.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class RaftTypeAttribute(string name) : Attribute
{
    /// <summary>The stored name.</summary>
    public string Name => name;

    /// <summary>
    /// The version of your state machine that has added this type, 1 to 1,000,000. Versions number the releases of the
    /// whole machine: each release with a new command or member takes the next number. The cluster refuses the command
    /// until all nodes have this version. Two classes can have the same name and different versions.
    /// </summary>
    public int Version { get; init; } = 1;

    /// <summary>
    /// Whether the cluster has stored this command with Akka's serialization before. Clients then keep that format
    /// until all nodes can read the new one.
    /// </summary>
    public bool FromAkka { get; init; }
}

/// <summary>
/// Marks a property or an enum value that a later version of your state machine has added. During a rolling upgrade, a
/// command that uses it is refused until all nodes have that version.
/// <para>
/// The property needs a default value, which must never change. Older data gets that value, and it is left out of the
/// stored JSON. So a command that keeps the default works on older nodes too.
/// </para>
/// </summary>
/// <param name="version">The version, 2 to 1,000,000: see <see cref="RaftTypeAttribute.Version"/>.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field)]
public sealed class SinceAttribute(int version) : Attribute
{
    /// <summary>The version that has added the member.</summary>
    public int Version => version;
}
