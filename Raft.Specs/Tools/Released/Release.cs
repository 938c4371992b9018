using System.Diagnostics;
using Raft.Specs.Tidy;
using Raft.Specs.Verbs;

namespace Raft.Specs.Released;

/// <summary>
/// A version that people could install. What was stored with it must open in every later version, and a program written
/// against it must work. Add each release here; never remove one.
/// </summary>
/// <param name="Version">The version number.</param>
/// <param name="Level">Its feature level: see <see cref="Raft.Actors.Machines.IStateMachine.Level"/>.</param>
/// <param name="Commit">What build.sh builds; it reads this file. Null for a build that was never released.</param>
internal sealed record Release(string Version, int Level, string? Commit = null)
{
    // A build takes a minute. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    private static readonly SemaphoreSlim One = new(1);

    public static readonly IReadOnlyList<Release> All =
    [
        new("0.0.1", 0, "5c19ecf"),
        new("0.0.2", 1, "1291f79"),
        new("0.1.0", 3, "0a3a19a"),
        new("0.2.0", 4, "a80905c"),
    ];

    /// <summary>The releases, and two builds that were never released. Only their frozen files are used.</summary>
    public static readonly IReadOnlyList<Release> Frozen = [.. All, new("0.1.0-dev.1", 2), new("0.1.0-dev.2", 3)];

    public static TheoryData<string> Versions => [.. All.Select(release => release.Version)];

    public static TheoryData<string> FrozenVersions => [.. Frozen.Select(release => release.Version)];

    public static Release Of(string version) => Frozen.Single(release => release.Version == version);

    /// <summary>The files that were made with the version, or belong to it. They never change.</summary>
    public string Folder => Path.Combine(Repository.Root, "Raft.Specs", "Released", Version);

    /// <summary>One of these files.</summary>
    public string File(string name) => Path.Combine(Folder, name);

    /// <summary>
    /// The program of the version, as the file for <c>dotnet</c>. It is built from the history once and kept outside of
    /// the source tree: in <c>RAFT_RELEASED</c>, or in the user's cache.
    /// </summary>
    public async Task<string> Program()
    {
        var cache = Environment.GetEnvironmentVariable("RAFT_RELEASED") is { Length: > 0 } named
            ? named
            : Path.Combine(
                Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData), "raft-akka", "released");
        var folder = Path.Combine(cache, Version);
        var program = Path.Combine(folder, "out", "Raft.Host.dll");
        await One.WaitAsync();
        try
        {
            if (!System.IO.File.Exists(program))
                await Build(folder);
        }
        finally
        {
            One.Release();
        }

        return program;
    }

    /// <summary>
    /// The program <see cref="ContainerNode"/>, compiled with the library of this version as its users did.
    /// </summary>
    public async Task<string> ContainerProgram()
    {
        var host = await Program();
        var folder = Path.GetDirectoryName(host)!;
        var program = Path.Combine(folder, $"{nameof(ContainerNode)}.dll");
        var sources = ((string[])[nameof(ContainerNode), nameof(ContainerLoad)]).Select(name =>
            System.IO.File.ReadAllText(Path.Combine(Repository.Root, "Raft.Specs", "Tools", "Released", $"{name}.cs")));
        var start = $"return await Raft.Specs.Released.{nameof(ContainerNode)}.Run(args[0]);";
        using (var file = System.IO.File.Create(program + ".new"))
        {
            var made = Compiler.CompileProgram(nameof(ContainerNode), folder, [.. sources, start]).Emit(file);
            Assert.True(made.Success, string.Join('\n', made.Diagnostics));
        }

        System.IO.File.Move(program + ".new", program, overwrite: true);
        // The program finds its assemblies as that of the release does.
        foreach (var kind in (string[])["runtimeconfig.json", "deps.json"])
            System.IO.File.Copy(
                Path.ChangeExtension(host, kind), Path.ChangeExtension(program, kind), overwrite: true);
        return program;
    }

    private async Task Build(string folder)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        var script = Path.Combine(Repository.Root, "Raft.Specs", "Released", "build.sh");
        var start = new ProcessStartInfo("sh", [script, Repository.Root, Version, folder])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var build = Process.Start(start)!;
        using var late = new CancellationTokenSource(MaxWait);
        var error = build.StandardError.ReadToEndAsync(late.Token);
        var output = await build.StandardOutput.ReadToEndAsync(late.Token);
        await build.WaitForExitAsync(late.Token);
        Assert.True(build.ExitCode == 0, $"{Version} was not built:\n{await error}{output}");
        UseMachineCode(Path.Combine(folder, "out"));
    }

    /// <summary>This build has the same Akka.NET and DotNetty with ReadyToRun code, which start sooner.</summary>
    private static void UseMachineCode(string folder)
    {
        foreach (var theirs in ((string[])["Akka*.dll", "DotNetty*.dll"]).SelectMany(Files))
        {
            var ours = Path.Combine(AppContext.BaseDirectory, Path.GetFileName(theirs));
            if (System.IO.File.Exists(ours) && VersionOf(ours) == VersionOf(theirs))
                System.IO.File.Copy(ours, theirs, overwrite: true);
        }

        string[] Files(string pattern) => Directory.GetFiles(folder, pattern);

        static string? VersionOf(string file) => FileVersionInfo.GetVersionInfo(file).ProductVersion;
    }
}
