using Microsoft.CodeAnalysis;
using Raft.Analyzers;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Analyzers.AnalyzedCode;

namespace Raft.Specs.InProcess.Analyzers;

/// <summary>The manual and the samples agree with the analyzer.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class AnalyzerManualSpecs
{
    [Fact]
    public async Task The_machines_of_the_samples_and_of_the_manual_get_no_warning()
    {
        string[] files =
        [
            "Raft.Actors/samples/InMemory/Inventory.cs", "Raft.Specs/InProcess/Samples/Hall.cs",
            "Raft.Specs/Pure/Typed/Planner.cs", "Raft.Actors/samples/InMemory/Version2.cs",
            "Raft.Actors/samples/Wallets/Balances.cs", "Raft.Specs/InProcess/Samples/TableShop.cs",
        ];
        const string carrier = "public interface ICarrier { Task Book(string id, string order, CancellationToken c); }";

        Assert.Empty(await Warnings(
            [carrier, .. files.Select(file => File.ReadAllText(Path.Combine(Repository.Root, file)))]));
    }

    [Fact]
    public void Each_rule_is_an_error_that_the_manual_explains()
    {
        var sections = File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors/docs/analyzer.md")).Split("\n## ");

        Assert.All(new DeterminismAnalyzer().SupportedDiagnostics, rule =>
        {
            Assert.Equal(DiagnosticSeverity.Error, rule.DefaultSeverity);
            Assert.Matches(
                @"(?s)\*\*Cause\..*\*\*Fix\..*\*\*When to suppress it\.",
                Assert.Single(sections, text => text.StartsWith(rule.Id, StringComparison.Ordinal)));
        });
    }
}
