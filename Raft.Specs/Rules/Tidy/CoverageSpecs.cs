using System.Reflection;
using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Simulation.Mutants;

namespace Raft.Specs.Rules.Tidy;

/// <summary>COVERAGE.md names the specs that find the bugs of other projects. These specs must exist.</summary>
public sealed partial class CoverageSpecs
{
    private static readonly string[] Rows = File
        .ReadAllLines(Path.Combine(Repository.Root, "Raft.Specs", "COVERAGE.md"))
        .Where(l => l.StartsWith("| ", StringComparison.Ordinal)).ToArray();

    [Fact]
    public void Every_named_spec_exists()
    {
        var named = Rows.SelectMany(row => Quoted().Matches(Proofs(row)).Select(m => m.Value.Trim('`', '"')));

        var unknown = named.Except(Specs()).Except(ScenarioFiles()).Except(MutantList.All.Select(m => m.Name));

        Assert.NotEmpty(named);
        Assert.DoesNotContain(unknown, name => !name.StartsWith("./raft ", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Specs() =>
        from type in typeof(CoverageSpecs).Assembly.GetTypes().Concat(typeof(SpecRun).Assembly.GetTypes())
        from method in type.GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        where method.IsDefined(typeof(FactAttribute), inherit: true)
        select $"{type.Name}.{method.Name}";

    private static IEnumerable<string> ScenarioFiles() =>
        Directory.GetFiles(Path.Combine(Repository.Root, "Raft.Specs/Pure/Simulation/ScriptedScenarios"), "*.scenario")
            .Select(file => Path.GetFileName(file));

    private static string Proofs(string row) => row.TrimEnd('|', ' ').Split('|')[^1];

    [GeneratedRegex("`[^`]+`|\"[^\"]+\"")]
    private static partial Regex Quoted();
}
