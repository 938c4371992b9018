using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>The completion script in a real bash. It finds the program by the typed name.</summary>
public sealed class CompletionSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("tab");

    public void Dispose() => _folder.Dispose();

    [BashTheory]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    [InlineData("./raft stat", "status")]
    [InlineData("./raft get ana --cons", "--consistency")]
    [InlineData("./raft completion z", "zsh")]
    [InlineData("./raft watch --exa", "--exact")]
    public async Task Tab_completes_verbs_options_and_their_values(string typed, string completed)
    {
        var program = Path.Combine(_folder, "raft");
        File.WriteAllText(
            program, $"#!/bin/sh\nexec {TestedProgram.Quoted} \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.WriteAllText(Path.Combine(_folder, "script"), (await CliRun.Run("completion", "bash")).Output);
        var words = string.Join(' ', typed.Split(' ').Select(word => $"'{word}'"));
        var press = $"""
            source ./script
            COMP_LINE='{typed}' COMP_POINT={typed.Length} COMP_CWORD={typed.Split(' ').Length - 1}
            COMP_WORDS=({words})
            _raft_complete
            echo "$COMPREPLY"
            """;
        var start = new ProcessStartInfo("bash", ["-c", press])
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
        };
        using var bash = Process.Start(start)!;

        var offered = await bash.StandardOutput.ReadToEndAsync().WaitAsync(ProcessCluster.MaxWait);

        Assert.Equal(completed + "\n", offered);
    }
}

/// <summary>A spec that needs bash.</summary>
public sealed class BashTheoryAttribute : TheoryAttribute
{
    public BashTheoryAttribute()
    {
        var folders = OperatingSystem.IsWindows() ? [] : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        if (!folders.Any(folder => File.Exists(Path.Combine(folder, "bash"))))
            Skip = "There is no bash on this machine.";
    }
}
