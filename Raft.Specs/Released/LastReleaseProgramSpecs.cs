using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Raft.Specs.Processes.Packages;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Released;

/// <summary>The programs of the last release, from its own source, work with this version.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LastReleaseProgramSpecs
{
    /// <summary>The calls whose removal the changelog lists. Their lines are left out.</summary>
    private static readonly string[] Breaks = ["Fill("];

    /// <summary>The manual quotes these files. Those that need nothing of our specs are a user's code.</summary>
    [Fact]
    public async Task The_code_of_the_manual_compiles_and_passes_its_specs()
    {
        var folder = Path.Combine((await Release.Last.Build()).Source, "Raft.Specs", "InProcess", "Samples");
        var sources = Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories).Select(File.ReadAllLines)
            .Where(lines => !lines.Any(line => line.Contains(" Raft.Specs", StringComparison.Ordinal)))
            .Select(lines => string.Join('\n', lines.Where(line => !Breaks.Any(line.TrimStart().StartsWith))));
        using var image = new MemoryStream();

        var made = Compiler.Compile("Manual", [.. sources]).Emit(image);

        Assert.Empty(made.Diagnostics.Where(problem => problem.Severity == DiagnosticSeverity.Error));
        image.Position = 0;
        var specs = new AssemblyLoadContext("manual").LoadFromStream(image).GetTypes()
            .SelectMany(type => type.GetMethods())
            .Where(method => method.GetCustomAttribute<FactAttribute>() is { } and not TheoryAttribute).ToList();
        Assert.NotEmpty(specs);
        foreach (var spec in specs)
        {
            var instance = Activator.CreateInstance(spec.DeclaringType!);
            using (instance as IDisposable)
                await (spec.Invoke(instance, []) as Task ?? Task.CompletedTask);
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_samples_build_with_the_packages_of_this_version_and_pass_their_specs()
    {
        using var folder = new UserFolder();
        await folder.PackAll(
            ["Raft.Actors", "Raft.Actors/AspNetCore", "Raft.Actors/Persistence", "Raft.Specs/TestKit"]);
        var samples = Path.Combine((await Release.Last.Build()).Source, "Raft.Actors", "samples");
        Folders.Copy(samples, folder.Path);
        Array.ForEach(Directory.GetFiles(folder.Path, "packages.lock.json", SearchOption.AllDirectories), File.Delete);
        foreach (var restored in Directory.GetDirectories(folder.Path, "obj", SearchOption.AllDirectories))
            Directory.Delete(restored, recursive: true);

        // The changelog's steps: the fields of errors, a removed setting, the framework, and the schema file.
        var schemas = Path.Combine("Warehouse", "ValueSchemas.cs");
        File.Copy(
            Path.Combine(Repository.Root, "Raft.Actors", "samples", schemas), Path.Combine(folder.Path, schemas),
            overwrite: true);
        foreach (var file in Directory.GetFiles(folder.Path, "appsettings*.json", SearchOption.AllDirectories))
            File.WriteAllLines(file, File.ReadAllLines(file).Where(line => !line.Contains("keepDiskReserve")));
        foreach (var file in Directory.GetFiles(folder.Path, "*.csproj", SearchOption.AllDirectories))
            File.WriteAllText(file, File.ReadAllText(file).Replace("net10.0", "net11.0", StringComparison.Ordinal));
        string[] options = ["-v", "q", $"-p:RestorePackagesPath={Path.Combine(folder.Path, "packages")}"];

        foreach (var specs in (string[])["Warehouse.Specs", "InMemory.Specs", "Accounts.Specs"])
        {
            // This brings the older versions of other packages to the machine.
            await PackedBuild.Dotnet(samples, "restore", specs, "-p:RestoreLockedMode=false");
            Assert.Contains("Passed!", await folder.Dotnet(["test", specs, "-e", "RAFT_SCHEMA=accept", .. options]));
        }

        await folder.Dotnet(["build", "Wallets", .. options]);
    }
}
