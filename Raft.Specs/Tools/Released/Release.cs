using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// A version that people could install. What was stored with it must open in every later version. The last one is also
/// built and run beside the present code. Add each release here; never remove one.
/// </summary>
/// <param name="Version">The version number.</param>
/// <param name="Level">Its feature level: see <see cref="Raft.Actors.Machines.IStateMachine.Level"/>.</param>
/// <param name="Commit">What build.sh builds; it reads this file.</param>
internal sealed record Release(string Version, int Level, string Commit)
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
        new("0.3.0", 4, "a6b58b0"),
        new("0.4.0", 5, "2eca4b23"),
        new("0.5.0", 5, "b95dcc6c"),
        new("0.6.0", 5, "dd4e3aae"),
        new("0.7.0", 5, "7d4c3490"),
        new("0.8.0", 5, "dd2c7348"),
    ];

    /// <summary>The assemblies of the packages with a public API.</summary>
    public static readonly IReadOnlyList<string> Packages =
        ["Raft.Actors", "Raft.AspNetCore", "Raft.Persistence", "Raft.TestKit"];

    public static Release Last => All[^1];

    public static TheoryData<string> Versions => [.. All.Select(release => release.Version)];

    /// <summary>A version and all later ones.</summary>
    public static TheoryData<string> Since(string first) =>
        [.. All.Select(release => release.Version).SkipWhile(version => version != first)];

    public static Release Of(string version) => All.Single(release => release.Version == version);

    /// <summary>The feature levels that no earlier release had.</summary>
    public IEnumerable<int> NewLevels =>
        Enumerable.Range(0, Level + 1).Where(level => All.First(one => one.Level >= level) == this);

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
        Assert.True(this == Last, $"only the last release is built, so use the frozen files of {Version}");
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
                await BuildIn(folder);
        }
        finally
        {
            One.Release();
        }

        return program;
    }

    /// <summary>The source, the program and the packages of the version.</summary>
    public async Task<ProductBuild> Build()
    {
        var program = await Program();
        var source = Path.GetDirectoryName(Path.GetDirectoryName(program))!;
        return new ProductBuild(source, program, Path.Combine(source, "packages"));
    }

    private async Task BuildIn(string folder)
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
        UseMachineCode($"{folder}/out");
        UseMachineCode($"{folder}/packages");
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
