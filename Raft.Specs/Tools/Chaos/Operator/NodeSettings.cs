namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>What an operator writes into the settings of one machine.</summary>
/// <param name="Machine">The number of the machine.</param>
/// <param name="Name">The name of its node.</param>
/// <param name="Members">The addresses in <c>raft.members</c>, by name.</param>
/// <param name="Group">The name of the group.</param>
/// <param name="Volume">The folder that contains the data folder.</param>
internal sealed record NodeSettings(
    int Machine, string Name, IReadOnlyDictionary<string, string> Members, string Group, string Volume)
{
    /// <summary>Whether it has <c>join = on</c>.</summary>
    public bool Joins { get; init; }

    /// <summary>Whether it has <c>founders = all</c>.</summary>
    public bool AwaitsAllFounders { get; init; }

    public static string NameOf(int machine) => $"node-{machine}";
}
