using Microsoft.CodeAnalysis;
using Raft.Specs.InProcess.Samples;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Rules.Docs;

/// <summary>
/// Each package has an approved file with its public API. With <c>RAFT_DOCS=write</c> this spec writes the files.
/// </summary>
public sealed class PublicApiSpecs
{
    /// <summary>The files in <c>InProcess/Samples/</c> that the documents quote.</summary>
    private static readonly string[] Samples =
    [
        "Sample.cs", "BankSpecs.cs", "SharedState.cs", "ExclusiveWork.cs", "Hosted.cs", "Exclusive.cs", "Clerk.cs",
        "JobSpecs.cs", "Catalog.cs", "Fragments.cs", "Hall.cs", "MutableBank.cs",
        "Journaled.cs", "Sharded.cs", "Visits.cs", "Payments.cs", "Resharding.cs", "TableShop.cs",
    ];

    /// <summary>These specs can use internal types, so the samples are compiled again for another assembly.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_samples_in_the_documents_use_only_the_public_API()
    {
        var problems = Compiler.Compile("Samples", [.. Samples.Select(EmbeddingSpecs.Text)]).GetDiagnostics();

        Assert.DoesNotContain(problems, problem => problem.Severity == DiagnosticSeverity.Error);
    }

    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.AspNetCore")]
    [InlineData("Raft.Persistence")]
    [InlineData("Raft.TestKit")]
    public void The_public_API_of_a_package_equals_its_approved_file(string assembly)
    {
        var file = Path.Combine("Raft.Specs", "Rules", "Docs", $"{assembly}.api.txt");
        var path = Path.Combine(Repository.Root, file);
        var offered = PublicApi.Of(assembly).ToList();
        if (Environment.GetEnvironmentVariable("RAFT_DOCS") == "write")
        {
            File.WriteAllText(path, string.Join('\n', offered.Skip(1)) + "\n");
            return;
        }

        var approved = File.Exists(path) ? File.ReadAllLines(path) : [];
        var changes = offered.Except(approved).Select(line => $"+ {line}")
            .Concat(approved.Except(offered).Select(line => $"- {line}")).ToList();
        Assert.True(changes.Count == 0, $"""
            The public API of {assembly} is not the one in {file}:
            {string.Join('\n', changes)}
            Make internal what is not for users. A line with - breaks programs that use it.
            If the change is meant, approve it: RAFT_DOCS=write ./raft test PublicApiSpecs
            """);
    }
}
