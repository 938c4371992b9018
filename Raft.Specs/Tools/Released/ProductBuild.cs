using System.Runtime.InteropServices;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Tools.Released;

/// <summary>A release or the working tree, with its compiled code.</summary>
/// <param name="Source">The root of its source.</param>
/// <param name="Program">Its Raft.Host.dll.</param>
/// <param name="Library">The folder with the assemblies of its packages, and those that they need.</param>
internal sealed record ProductBuild(string Source, string Program, string Library)
{
    /// <summary>The build that the specs test.</summary>
    public static ProductBuild Present => new(Repository.Root, TestedProgram.JitBuild, AppContext.BaseDirectory);

    /// <summary>Runs a program of any build to its end, which must be a success.</summary>
    public static async Task Run(string program, params string[] arguments)
    {
        await using var process = HostProcess.StartVersion(program, arguments);
        Assert.True(await process.Exit(ProcessCluster.MaxWait) == 0, process.Output + process.Error);
    }

    /// <summary>
    /// Compiles one of our programs as a user's, which has the public API of this build and nothing of the specs.
    /// Returns the file for <c>dotnet</c>.
    /// </summary>
    /// <param name="folder">A new folder for it.</param>
    /// <param name="main">Its class, whose method <c>Run</c> takes the arguments.</param>
    /// <param name="others">The other classes that it needs. Each has a file of its name among the tools.</param>
    public string Compile(string folder, Type main, params Type[] others)
    {
        var here = Path.Combine(Repository.Root, "Raft.Specs", "Tools");
        var sources = others.Prepend(main).Select(type => type.Name.Split('`')[0]).Select(name =>
            File.ReadAllText(Directory.GetFiles(here, $"{name}.cs", SearchOption.AllDirectories).Single()));
        var arguments = main.GetMethod("Run")!.GetParameters().Select(one => $"args[{one.Position}]");
        return Compile(
            folder, main.Name, [.. sources, $"return await {main.FullName}.Run({string.Join(", ", arguments)});"]);
    }

    /// <summary>The same for the texts of any program, and the name of its assembly.</summary>
    public string Compile(string folder, string name, string[] sources)
    {
        Directory.CreateDirectory(folder);
        var native = Path.Combine(Library, "runtimes", RuntimeInformation.RuntimeIdentifier, "native");
        foreach (var file in Compiler.PackagesIn(Library).Concat(Directory.GetFiles(native)))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        var program = Path.Combine(folder, $"{name}.dll");
        File.Copy(
            Path.ChangeExtension(Program, "runtimeconfig.json"), Path.ChangeExtension(program, "runtimeconfig.json"));
        using var image = File.Create(program);
        var made = Compiler.CompileProgram(name, Library, sources).Emit(image);
        Assert.True(made.Success, string.Join('\n', made.Diagnostics));
        return program;
    }
}
