using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Exporters;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure steps</c>: measures the time and the allocated memory of each step of a write with
/// BenchmarkDotNet.
/// </summary>
internal static class WriteStepsRun
{
    private const int MostIterations = 20;

    /// <summary>
    /// Measures the steps whose names contain one of these texts, or all. Exit code 2 means that there is no such step.
    /// </summary>
    public static int Run(string[] names)
    {
        // In this process, because BenchmarkDotNet does not find the projects in the build folders of this repository.
        var job = Job.Default.WithToolchain(InProcessEmitToolchain.Instance).WithMaxIterationCount(MostIterations);
        var config = ManualConfig.CreateEmpty()
            .AddJob(job)
            .AddDiagnoser(MemoryDiagnoser.Default)
            .AddColumnProvider(DefaultColumnProviders.Instance)
            .AddLogger(ConsoleLogger.Default)
            .AddExporter(MarkdownExporter.Console)
            .WithArtifactsPath(Path.Combine(Path.GetTempPath(), "raft-micro"));
        if (names.Length > 0)
            config.AddFilter(new BenchmarkDotNet.Filters.NameFilter(benchmark =>
                names.Any(name => benchmark.Contains(name, StringComparison.OrdinalIgnoreCase))));

        var summary = BenchmarkRunner.Run<WriteSteps>(config);
        if (summary.Reports.Length > 0)
            return 0;
        Console.Error.WriteLine($"raft: measure steps: no step has a name with {string.Join(" or ", names)}");
        return 2;
    }
}
