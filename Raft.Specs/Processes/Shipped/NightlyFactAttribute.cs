namespace Raft.Specs.Processes.Shipped;

/// <summary>A spec with other programs that takes minutes. It runs only with <c>RAFT_NIGHTLY=1</c>.</summary>
public sealed class NightlyFactAttribute : FactAttribute
{
    /// <param name="programs">Their names, as in a shell. With the variable, a missing one fails the spec.</param>
    public NightlyFactAttribute(params string[] programs)
    {
        if (Environment.GetEnvironmentVariable("RAFT_NIGHTLY") != "1")
            Skip = SpecRun.ByDesign
                + $"it takes minutes, so it runs only with RAFT_NIGHTLY=1. It needs {string.Join(", ", programs)}.";
    }
}
