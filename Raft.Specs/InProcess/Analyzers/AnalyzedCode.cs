using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.InProcess.Analyzers;

/// <summary>Runs the analyzer on samples of code.</summary>
internal static class AnalyzedCode
{
    public const string Types = """
        global using System.Collections.Immutable;
        global using Raft.Actors.Machines;
        [RaftType("do")] public sealed record Do(int Number) : IRaftCommand;
        [RaftType("ask")] public sealed record Ask : IRaftQuery<long>;
        [RaftType("mail")] public sealed record Mail : IRaftEffect;
        """;

    public static async Task Check(string source)
    {
        var expected = source.Split('\n').SelectMany(
            (line, number) => line.Split("// ").Skip(1).SelectMany(ids => ids.Split(' ')).Select(id => (number, id)));

        var found = await Warnings([Types, source]);

        Assert.Equal(
            expected, found.Select(one => (one.Location.GetLineSpan().StartLinePosition.Line, one.Id)).Order());
    }

    public static Task<ImmutableArray<Diagnostic>> Warnings(string[] sources)
    {
        var project = Compiler.Compile("Shop", sources);
        Assert.DoesNotContain(project.GetDiagnostics(), problem => problem.Severity == DiagnosticSeverity.Error);
        return project.WithAnalyzers([new DeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }
}
