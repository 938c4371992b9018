using System.Diagnostics;
using Raft.Host.Output;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Verbs;
using Spectre.Console;

namespace Raft.Specs.OfTools.Verbs;

/// <summary><c>./raft test</c>: runs the specs, and prints the slowest ones and the number of failures.</summary>
internal static class TestVerb
{
    /// <summary>CI sets it to 1, after it has installed all that the specs need.</summary>
    private const string NoSkips = "RAFT_NO_SKIPS";

    private const string AddedByAll =
        "./raft test --all adds every mutant and document, more chaos, more seeds and more clusters of processes";

    // The pure specs compute while the others wait. Unless those start processes of the JIT build, the CPU has room for
    // more of them at once than xunit.runner.json allows.
    private static string[] SideBySide(Size size) =>
    [
        "--", "RunConfiguration.MaxCpuCount=2",
        $"xUnit.MaxParallelThreads={(size != Size.Quick && TestedProgram.Native is null ? 3 : 4)}",
    ];

    // The copy beside this assembly lacks the packages that this project gets from ASP.NET Core.
    private static string PureSpecs => Path.Combine(
        Repository.Root, "Raft.Specs", "Pure",
        Path.GetRelativePath(Path.Combine(Repository.Root, "Raft.Specs"), typeof(SpecRun).Assembly.Location));

    /// <summary>The exit code is 0 if at least one spec ran and none failed.</summary>
    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed("test", "raft test", "raft test --all", "raft test DocsSpecs CommandLineSpecs");
        var all = verb.Flag("--all", "Run all specs, also the long ones");
        var ci = verb.Flag("--ci", "As --all, but with fewer seeds, and only the mutants of changed files");
        var words = verb.Words("NAME", "Parts of the names of specs. Options after them go to dotnet test");
        return verb.Runs(line => LongRun.Run(
            "test", stop => Test(words(line), all(line) ? Size.All : ci(line) ? Size.Ci : Size.Quick, stop)));
    }

    /// <summary>The kinds of run that <see cref="SpecRun"/> describes.</summary>
    public enum Size { Quick, Ci, All }

    /// <summary>The arguments for <c>dotnet test</c>, without the folder for results.</summary>
    /// <param name="arguments">
    /// The arguments of <c>./raft test</c>. A word selects all specs whose full name contains it, also those that the
    /// quick run leaves out. A folder's path stands for its namespace.
    /// </param>
    /// <param name="size">The kind of run. That of CI never includes a nightly spec.</param>
    public static IReadOnlyList<string> Selection(IReadOnlyList<string> arguments, Size size)
    {
        var names = arguments.TakeWhile(argument => !argument.StartsWith('-')).ToList();
        var options = arguments.Skip(names.Count).ToList();
        var named = string.Join('|', names.Select(name => $"FullyQualifiedName~{name.Replace('/', '.')}"));
        var filter = (size, named) switch
        {
            (Size.Quick, "") => SpecRun.Quick,
            (Size.Ci, "") => SpecRun.Ci,
            (Size.Ci, _) => $"({named})&{SpecRun.Ci}",
            _ => named,
        };
        return filter == "" || options.Contains("--filter") ? options : ["--filter", filter, .. options];
    }

    private static async Task<int> Test(string[] arguments, Size size, CancellationToken stop)
    {
        var selection = Selection(arguments, size);
        using var results = TempFolder.Create("test");
        var status = await DotnetTest(selection, size, results, stop);
        var report = TestReport.Read(
            Path.Combine(results, "specs.trx"), forbidsSkips: Environment.GetEnvironmentVariable(NoSkips) == "1");
        var times = size == Size.Quick ? report.Slowest() : report.Times();
        foreach (var line in times.Concat(report.Skips()).Concat(report.Failures()))
            Terminal.Out.WriteLine(line);
        if (size == Size.Quick && arguments.Length == 0)
            Terminal.Out.WriteLine(AddedByAll);
        Terminal.Out.WriteLine(report.Tally);
        // A run that ended early or ran no spec is a failure.
        return status != 0 ? status : report.IsGood ? 0 : 1;
    }

    private static async Task<int> DotnetTest(
        IReadOnlyList<string> selection, Size size, string results, CancellationToken stop)
    {
        var start = new ProcessStartInfo("dotnet",
        [
            "test", PureSpecs, typeof(TestVerb).Assembly.Location, .. selection, "--nologo",
            "--logger", "console;verbosity=minimal",
            "--logger", "trx;LogFileName=specs.trx", "--results-directory", results,
            .. selection.Contains("--") ? [] : SideBySide(size),
        ])
        {
            WorkingDirectory = AppContext.BaseDirectory,
        };
        start.Environment.Remove("RAFT_COMMAND");
        start.Environment[TestedProgram.Variable] = TestedProgram.Native;       // the specs run in another folder
        start.Environment[SpecRun.Variable] = size switch { Size.All => "1", Size.Ci => SpecRun.CiValue, _ => "0" };
        start.Environment["DOTNET_TieredPGO"] = "0";            // as in quick.runsettings
        using var test = Process.Start(start)!;
        try
        {
            await test.WaitForExitAsync(stop);
            return test.ExitCode;
        }
        catch (OperationCanceledException)
        {
            test.Kill(entireProcessTree: true);
            throw;
        }
    }
}
