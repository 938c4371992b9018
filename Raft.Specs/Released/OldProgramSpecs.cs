using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Released;

/// <summary>Programs that users wrote against released versions.</summary>
public sealed partial class OldProgramSpecs
{
    public static TheoryData<string> Versions => Release.Versions;

    public static TheoryData<string> Packages => [.. Release.Packages];

    [Theory]
    [MemberData(nameof(Versions))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_samples_of_a_release_compile(string version)
    {
        var problems = Compile(Release.Of(version).Folder).GetDiagnostics();

        Assert.DoesNotContain(problems, problem => problem.Severity == DiagnosticSeverity.Error);
    }

    /// <summary>Compiles the samples of a release with this version.</summary>
    internal static void Compile(string frozen, string file) => Assert.True(Compile(frozen).Emit(file).Success);

    private static CSharpCompilation Compile(string frozen) => Compiler.Compile(
        "Shop",
        [UsingsOfThePackage(), .. Directory.GetFiles(frozen, "*.cs.txt").Select(File.ReadAllText)]);

    /// <summary>
    /// No variable writes these lists, so a member can only become obsolete. An exception is in <c>gone.txt</c> of the
    /// release, with its reason.
    /// </summary>
    [Theory]
    [MemberData(nameof(Packages))]
    public void The_public_API_of_a_release_is_still_there(string assembly)
    {
        var offered = PublicApi.Of(assembly).Select(WithoutModifiers).ToHashSet(StringComparer.Ordinal);
        // The package imports these namespaces, so a type can move there.
        foreach (var type in offered.Where(line => !line.StartsWith(' ')).ToList())
            offered.Add(Imported().Replace(type, " "));

        foreach (var release in Release.All.Where(release => File.Exists(release.File($"{assembly}.api.txt"))))
        {
            var reasons = release.File("gone.txt");
            var gone = File.Exists(reasons) ? File.ReadAllLines(reasons) : [];
            Assert.Empty(Missing(File.ReadLines(release.File($"{assembly}.api.txt")), offered).Except(gone));
        }
    }

    /// <summary>The types that are not offered, and the members of other types that are not.</summary>
    private static IEnumerable<string> Missing(IEnumerable<string> before, HashSet<string> offered)
    {
        var isTypeThere = false;
        foreach (var line in before.Select(WithoutModifiers))
        {
            var isType = !line.StartsWith(' ');
            var isThere = offered.Contains(line) || (isType && offered.Contains(AnyNamespace().Replace(line, " ")));
            if (isType)
                isTypeThere = isThere;
            if (!isThere && (isType || isTypeThere))
                yield return line;
        }
    }

    // A class that is not sealed any more, or a type with one more interface, breaks no program.
    private static string WithoutModifiers(string line) =>
        line.StartsWith(' ') ? line : line.Replace("sealed ", "", StringComparison.Ordinal).Split(" : ")[0];

    [GeneratedRegex(@" Raft\.Actors\.(Client|Configuration|Security)\.")]
    private static partial Regex Imported();

    [GeneratedRegex(@" Raft\.Actors\.([A-Z]\w+\.)?(?=[A-Z])")]
    private static partial Regex AnyNamespace();

    /// <summary>The lines that the package adds to a project that needs all old names.</summary>
    private static string UsingsOfThePackage() => string.Concat(
        Using().Matches(File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors", "RaftAkka.Actors.props")))
            .SelectMany(match => match.Groups[1].Value.Split(';')).Select(name => $"global using {name};\n"));

    [GeneratedRegex("<_RaftUsing Include=\"(.+?)\"")]
    private static partial Regex Using();
}
