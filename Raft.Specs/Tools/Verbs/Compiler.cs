using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Raft.Specs.Tools.Verbs;

/// <summary>Compiles code with references to the assemblies that the specs use, but not to the specs.</summary>
internal static class Compiler
{
    /// <summary>The usings that each project has.</summary>
    public const string Usings =
        "global using System; global using System.Collections.Generic; global using System.IO; "
        + "global using System.Linq; global using System.Net.Http; global using System.Net.Http.Json; "
        + "global using System.Threading; global using System.Threading.Tasks;";

    private const string Intrusive = "LanguageExt.Core.dll";

    private static readonly string Own = typeof(Compiler).Assembly.Location;

    /// <summary>
    /// The assemblies that the specs use, except one that a package of a spec brings: it adds methods to every file.
    /// </summary>
    public static readonly string[] Known =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Path.GetFileName(file) != Intrusive),
    ];

    /// <summary>Compiles sources with the global usings of a project of specs.</summary>
    public static CSharpCompilation Compile(string name, params string[] sources) => Compile(
        name, OutputKind.DynamicallyLinkedLibrary,
        Known.Where(file => !Path.GetFileName(file).StartsWith("Raft.Specs.", StringComparison.Ordinal)),
        sources.Prepend("global using Xunit;"));

    /// <summary>Compiles a program with .NET and the assemblies of another folder.</summary>
    public static CSharpCompilation CompileProgram(string name, string folder, params string[] sources) =>
        Compile(name, OutputKind.ConsoleApplication, Framework.Concat(PackagesIn(folder)), sources);

    /// <summary>The assemblies in a folder that a user's program can have beside .NET.</summary>
    public static IEnumerable<string> PackagesIn(string folder) => Directory.GetFiles(folder, "*.dll")
        .ExceptBy(Framework.Select(Path.GetFileName).Append(Intrusive), Path.GetFileName)
        .Where(file => !Path.GetFileName(file).StartsWith("Raft.Specs.", StringComparison.Ordinal));

    private static IEnumerable<string> Framework =>
        Known.Where(file => Path.GetDirectoryName(file) != Path.GetDirectoryName(Own));

    private static CSharpCompilation Compile(
        string name, OutputKind kind, IEnumerable<string> references, IEnumerable<string> sources) =>
        CSharpCompilation.Create(
            name,
            sources.Prepend(Usings).Select(text => CSharpSyntaxTree.ParseText(text)),
            references.Select(file => MetadataReference.CreateFromFile(file)),
            new CSharpCompilationOptions(kind).WithOptimizationLevel(
                kind == OutputKind.ConsoleApplication ? OptimizationLevel.Release : OptimizationLevel.Debug));
}
