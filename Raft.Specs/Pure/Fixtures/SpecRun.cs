namespace Raft.Specs;

/// <summary>
/// The size of this run of the specs. The quick run, <c>./raft test</c>, takes a few minutes; <c>./raft test --all</c>
/// runs everything; <c>./raft test --ci</c> leaves a part of that to the nightly run.
/// </summary>
internal static class SpecRun
{
    /// <summary>The environment variable that <c>./raft test --all</c> sets to 1, and <c>--ci</c> to "ci".</summary>
    public const string Variable = "RAFT_TEST_ALL", CiValue = "ci";

    /// <summary>The trait that limits a spec to one kind of run. A spec without it is in each run.</summary>
    public const string Trait = "Run";

    /// <summary>The value of the trait for specs that are not in the quick run.</summary>
    public const string All = "all";

    /// <summary>The value of the trait for specs that are neither in the quick run nor in that of CI.</summary>
    public const string Nightly = "nightly";

    /// <summary>The filter of <c>--ci</c>.</summary>
    public const string Ci = $"{Trait}!={Nightly}";

    /// <summary>
    /// The filter of the quick run, also in quick.runsettings. The sample with 200 seeds is a document, so it cannot
    /// have the trait.
    /// </summary>
    public const string Quick = $"{Trait}!={All}&{Ci}&FullyQualifiedName!~Shop.BankSpecs";

    /// <summary>Begins the reason of a skip that no installed program would avoid. Any other skip fails CI.</summary>
    public const string ByDesign = "By design: ";

    /// <summary>Whether this is a run with <c>--all</c> or <c>--ci</c>, in which specs have their full size.</summary>
    public static bool IsWhole => !HasMutant && Environment.GetEnvironmentVariable(Variable) is "1" or CiValue;

    /// <summary>Whether the specs look for a mutant. They then have the same size in each kind of run.</summary>
    public static bool HasMutant { get; set; }

    /// <summary>Whether this is a run with <c>--ci</c>.</summary>
    public static bool IsCi { get; } = Environment.GetEnvironmentVariable(Variable) == CiValue;

    /// <summary>The size for a spec that is smaller in the quick run.</summary>
    public static T Size<T>(T quick, T all) => IsWhole ? all : quick;

    /// <summary>The same for a spec that needs the larger size to find its mutants.</summary>
    public static T MutantSize<T>(T quick, T all) => HasMutant ? all : Size(quick, all);

    /// <summary>The same for a spec whose full size needs minutes. CI takes the smaller one too.</summary>
    public static T NightlySize<T>(T usual, T all) => IsWhole && !IsCi ? all : usual;

    /// <summary>The seeds of a long simulation. CI takes a quarter, and a mutant gets all by default.</summary>
    public static int Seeds(int quick, int all, int? mutant = null) =>
        HasMutant ? mutant ?? all : Size(quick, NightlySize(Math.Max(quick, all / 4), all));

    /// <summary>Whether <see cref="Seeds"/> gives all seeds, which a simulation needs for its rare events.</summary>
    public static bool HasAllSeeds => HasMutant || (IsWhole && !IsCi);
}

/// <summary>Specs without actors that need seconds. Each mutant gets the other specs first.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class LargeDataAttribute : Attribute;
