namespace Raft.Specs;

/// <summary>
/// The size of this run of the specs. The quick run, <c>./raft test</c>, takes a few minutes; <c>./raft test --all</c>
/// runs everything.
/// </summary>
internal static class SpecRun
{
    /// <summary>The environment variable that <c>./raft test --all</c> sets to 1.</summary>
    public const string Variable = "RAFT_TEST_ALL";

    /// <summary>The trait that limits a spec to one kind of run. A spec without it is in each run.</summary>
    public const string Trait = "Run";

    /// <summary>The value of the trait for specs that are not in the quick run.</summary>
    public const string All = "all";

    /// <summary>
    /// The filter of the quick run, also in quick.runsettings. The sample with 200 seeds is a document, so it cannot
    /// have the trait.
    /// </summary>
    public const string Quick = $"{Trait}!={All}&FullyQualifiedName!~Shop.BankSpecs";

    /// <summary>Begins the reason of a skip that no installed program would avoid. Any other skip fails CI.</summary>
    public const string ByDesign = "By design: ";

    /// <summary>Whether this is a run with <c>--all</c>.</summary>
    public static bool IsWhole { get; set; } = Environment.GetEnvironmentVariable(Variable) == "1";

    /// <summary>The size for a spec that is smaller in the quick run.</summary>
    public static T Size<T>(T quick, T all) => IsWhole ? all : quick;
}

/// <summary>Specs without actors that need seconds. Each mutant gets the other specs first.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class LargeDataAttribute : Attribute;
