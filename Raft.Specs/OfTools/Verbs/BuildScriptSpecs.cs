using System.Diagnostics;
using Raft.Specs.Processes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>The script <c>raft</c> in a small clone, with a <c>dotnet</c> that only notes its arguments.</summary>
public sealed class BuildScriptSpecs : IDisposable
{
    private const string Restore = "restore Raft.Host -p:CompileAhead=true";

    private const string Dotnet = """
        #!/bin/sh
        echo "$@" >>"$CALLS"
        [ "$1" != restore ] || [ ! -e no-compiler ] || exit 1
        [ "$2" != RaftAkka.sln ] || set -- "$1" Raft.Host
        [ "$1" != build ] || { mkdir -p "$2/bin/Release/net11.0" && : >"$2/bin/Release/net11.0/$2.dll"; }

        """;

    private readonly TempFolder _clone = TempFolder.Create("script");

    public BuildScriptSpecs()
    {
        foreach (var folder in new[] { "Raft.Actors", "Raft.Host", "Raft.Specs/TestKit", "hocon", "tools" })
            Directory.CreateDirectory(Path.Combine(_clone, folder));
        foreach (var file in new[] { "Directory.Build.props", "global.json", "Raft.Actors/Raft.cs" })
            File.WriteAllText(Path.Combine(_clone, file), "");
        File.Copy(Path.Combine(Repository.Root, "raft"), Path.Combine(_clone, "raft"));
        File.WriteAllText(Path.Combine(_clone, "tools", "dotnet"), Dotnet);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(
                Path.Combine(_clone, "tools", "dotnet"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose() => _clone.Dispose();

    [UnixFact]
    public void A_verb_builds_its_program_if_a_source_has_changed_and_starts_it()
    {
        var start = Path.Combine(_clone, "Raft.Host/bin/Release/net11.0/Raft.Host.dll get ana");
        const string build = "build Raft.Host -c Release -p:RunAnalyzers=false -p:CompileAhead=true --no-restore -v q";

        Assert.Equal([Restore, build, start], Calls("get", "ana"));
        Assert.Equal([start], Calls("get", "ana"));

        File.SetLastWriteTimeUtc(Path.Combine(_clone, "Raft.Actors/Raft.cs"), DateTime.UtcNow.AddMinutes(1));
        Assert.Equal([Restore, build, start], Calls("get", "ana"));
    }

    [UnixFact]
    public void The_build_with_the_analyzers_serves_the_next_command()
    {
        Assert.Contains("RunAnalyzers=true --no-incremental", Calls("format", "--check")[1], StringComparison.Ordinal);

        Assert.Single(Calls("get", "ana"));
    }

    [UnixFact]
    public void Without_the_compiler_for_machine_code_it_is_a_usual_build()
    {
        File.WriteAllText(Path.Combine(_clone, "no-compiler"), "");

        Assert.Equal([Restore, "build Raft.Host -c Release -p:RunAnalyzers=false -v q"], Calls("get", "ana")[..2]);
    }

    private string[] Calls(params string[] arguments)
    {
        var calls = Path.Combine(_clone, "tools", "calls");
        File.Delete(calls);
        var start = new ProcessStartInfo(Path.Combine(_clone, "raft"), arguments) { RedirectStandardError = true };
        start.Environment["CALLS"] = calls;
        start.Environment["PATH"] = $"{Path.Combine(_clone, "tools")}:{Environment.GetEnvironmentVariable("PATH")}";
        using var script = Process.Start(start)!;
        var errors = script.StandardError.ReadToEnd();
        script.WaitForExit();
        Assert.True(script.ExitCode == 0, errors);
        return File.ReadAllLines(calls);
    }
}
