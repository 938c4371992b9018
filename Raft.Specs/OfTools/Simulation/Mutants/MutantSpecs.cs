using Microsoft.CodeAnalysis.CSharp;
using Raft.Specs.OfTools.Verbs;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Simulation.Mutants;
using Raft.Specs.Tools.Verbs;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Simulation.Mutants;

/// <summary>
/// These run alone. They use all processors and gigabytes of the heap, so specs beside them miss their time limits.
/// </summary>
[Collection(nameof(MutantSpecs))]
[CollectionDefinition(nameof(MutantSpecs), DisableParallelization = true)]
public class MutantSpecs(ITestOutputHelper output)
{
    /// <summary>More would take CI above its 45 minutes.</summary>
    private const int MostInCi = 6;

    private static readonly Lazy<MutantRunner> Loaded = new();

    private static MutantRunner Lab => Loaded.Value;

    /// <summary>Without <c>--all</c>, only the mutants of changed files run, and new or changed mutants.</summary>
    [Fact]
    public void Every_mutant_is_killed()
    {
        var changes = ChangedFiles.OfThisRun;
        var (files, lists) = (changes?.Paths, changes?.ChangedTextIn("Raft.Specs/Tools/Simulation/Mutants") ?? "");
        if (files is [])
            return;                             // without loading the compiler, which takes seconds
        var mutants = MutantList.All.Where(m => files is null || files.Contains(Lab.PlaceOf(m).File)
            || lists.Contains($"\"{m.Name}\"", StringComparison.Ordinal)).ToList();
        if (SpecRun.IsCi && changes?.NewestFirst.ToList() is { } order)
            mutants = [.. mutants.OrderBy(m => (uint)order.IndexOf(Lab.PlaceOf(m).File)).Take(MostInCi)];
        output.WriteLine($"{mutants.Count} of {MutantList.All.Count} mutants");

        // A run of all mutants is long, and xunit shows a spec's output only at its end.
        var results = Directory.CreateDirectory(Path.Combine(Repository.Root, "Raft.Specs", "TestResults"));
        using var progress = new StreamWriter(Path.Combine(results.FullName, "mutants.txt")) { AutoFlush = true };
        List<string> survivors = [];
        foreach (var verdict in Lab.TryAll(mutants, MutantsTable.SeedsPerMutant))
        {
            progress.WriteLine($"{verdict.Mutant.Name}: {verdict.KilledBy ?? "SURVIVED"}");
            if (verdict.KilledBy is null)
                survivors.Add(verdict.Mutant.Name);
        }

        Assert.Empty(survivors);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Every_mutant_has_its_place_in_the_source() =>
        Assert.All(MutantList.All, mutant => Lab.PlaceOf(mutant));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public void The_unchanged_core_passes_every_proof()
    {
        var failure = Lab.TryHealthy(100).KilledBy;

        Assert.True(failure is null, failure);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public void A_mutant_is_killed_by_the_same_proof_whether_it_is_compiled_alone_or_with_others()
    {
        var votesTwice = MutantList.All.Single(m => m.Name == "votes twice in a term");
        var forgetsVote = MutantList.All.Single(m => m.Name == "a restart forgets the vote");

        var together = Lab.TryAll([votesTwice, forgetsVote], 60).ToList();

        Assert.Equal([Lab.Try(votesTwice, 60), Lab.Try(forgetsVote, 60)], together);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_simulated_cluster_compiles_without_Akka() => Assert.Empty(Lab.CompileSimulation());

    [Fact]
    public void Neither_a_rename_nor_another_format_moves_a_mutant()
    {
        var source = CSharpSyntaxTree.ParseText("""
            class Door
            {
                void Open() { if (_isLocked) return; }
                void Shut()
                {
                    // A comment.
                    if (_isLocked &&
                        now >= _until)
                        Ring(now);
                }
            }
            """);
        var mutant = new Mutant(
            "rings too early", "Door", "if (_isShut && now >= _until)", "if (_isShut || now > Zero)");

        var place = MutantPlace.Of(mutant, MutantPlace.TypesIn([source]));

        Assert.StartsWith("if (_isLocked &&", source.GetText().ToString(place.Span), StringComparison.Ordinal);
        Assert.Equal("if (_isLocked || now > Zero)", place.Replacement);
    }

    [Theory]
    [InlineData("_bell.Ring(now)")]
    [InlineData("Count++")]
    public void A_mutant_without_a_place_of_its_own_is_an_error(string original)
    {
        var source = CSharpSyntaxTree.ParseText("class Door { void Shut() { Count++; Ring(now); Count++; } }");

        Assert.Throws<InvalidOperationException>(
            () => MutantPlace.Of(new Mutant("none", "Door", original, ""), MutantPlace.TypesIn([source])));
    }
}
