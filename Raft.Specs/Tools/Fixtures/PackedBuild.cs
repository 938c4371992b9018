using System.Diagnostics;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>A folder with packages that are packed from the output of this build.</summary>
internal sealed class PackedBuild : IDisposable
{
    // The slowest command builds the site, which takes minutes. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(20);

    // …/Raft.Specs/bin/CONFIGURATION/net11.0/
    private static readonly string Configuration =
        Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory).Split(Path.DirectorySeparatorChar)[^2];

    public TempFolder Folder { get; } = TempFolder.Create("packages");

    public void Dispose() => Folder.Dispose();

    /// <summary>Packs a project of this repository.</summary>
    public Task Pack(string project, params string[] options) => Dotnet(
        Repository.Root, ["pack", project, "--no-build", "-c", Configuration, "-o", Folder, "-nologo", .. options]);

    /// <summary>Runs a command of the .NET SDK. Returns its output.</summary>
    public static async Task<string> Dotnet(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
        };
        using var command = Process.Start(start)!;
        using var late = new CancellationTokenSource(MaxWait);
        var text = await command.StandardOutput.ReadToEndAsync(late.Token);
        await command.WaitForExitAsync(late.Token);
        Assert.True(command.ExitCode == 0, $"dotnet {string.Join(' ', arguments)}\n{text}");
        return text;
    }
}
