namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>A deliberate bug: one place in the source, and the code that replaces it.</summary>
/// <param name="Name">The bug, in a few words.</param>
/// <param name="Type">The type that has the place. Use <c>nameof</c>.</param>
/// <param name="Original">The code at the place. <see cref="MutantPlace"/> says how it is found.</param>
/// <param name="Replacement">The code of the bug.</param>
/// <param name="Shipped">A product that was released with a bug like it, or an empty string.</param>
internal sealed record Mutant(string Name, string Type, string Original, string Replacement, string Shipped = "")
{
    /// <summary>
    /// Whether the specs of the type's folder must find it, because the simulation does not run this code.
    /// </summary>
    public bool IsForSpecs { get; init; }

    /// <summary>Whether random seeds of the operator's simulation must find it, without any other proof.</summary>
    public bool IsForOperator { get; init; }

    /// <summary>A seed that found it before. It runs first, which saves the others their time. 0: none.</summary>
    public int Seed { get; init; }

    /// <summary>The same for a class of specs, or an empty string.</summary>
    public string Spec { get; init; } = "";
}
