using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Three processes, each with a node of every group, at rest and after one of them died.</summary>
/// <param name="Groups">How many groups there are.</param>
internal sealed record ManyGroups(int Groups)
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AtRest = TimeSpan.FromSeconds(20);

    /// <summary>HOCON of the section <c>raft</c> for each node, above the defaults.</summary>
    public string Settings { get; init; } = "idle-pause = 2s";

    /// <summary>Runs it on three real processes.</summary>
    public async Task<ManyGroupsReport> Run(Action<string, double> progress)
    {
        var clock = Stopwatch.StartNew();
        await using var processes = new GroupProcesses(Groups, $"raft {{ {Settings} }}");
        var leads = await processes.WaitForLeaders(progress);
        var started = clock.Elapsed;

        var before = await Rest(processes, progress);
        var killed = Array.IndexOf(leads, leads.Max());
        clock.Restart();
        await processes.Kill(killed);
        await processes.WaitForLeaders(progress);
        var replaced = clock.Elapsed;
        var after = await Rest(processes, progress);
        return new ManyGroupsReport(started, leads, before, replaced, leads[killed], after);
    }

    /// <summary>The CPU and memory of each process while no client sends a request.</summary>
    private static async Task<IReadOnlyList<ProcessNeeds>> Rest(
        GroupProcesses processes, Action<string, double> progress)
    {
        progress("resting", 0);
        await Task.Delay(Settling);
        var (clock, before) = (Stopwatch.StartNew(), processes.Running.Select(Needs).ToList());
        await Task.Delay(AtRest);
        progress("resting", 1);
        return [.. processes.Running.Select(Needs).Zip(before, (now, then) => new ProcessNeeds(
            (now.Time - then.Time) / clock.Elapsed, now.Memory))];
    }

    private static (TimeSpan Time, long Memory) Needs(HostProcess process) => (process.Cpu, process.Memory.Now);
}

/// <summary>The resources of an idle process.</summary>
/// <param name="Cores">Processor time divided by time: 1 is one core.</param>
/// <param name="WorkingSet">Memory in use, in bytes.</param>
internal sealed record ProcessNeeds(double Cores, long WorkingSet);

/// <summary>The results of a run with many groups.</summary>
/// <param name="Started">The time from the start of the processes until every group had a leader.</param>
/// <param name="Leads">The number of groups that each process led then.</param>
/// <param name="AtRest">The resources that each process used then.</param>
/// <param name="Replaced">The time from the crash of one process until every group had a leader again.</param>
/// <param name="LedByDead">The number of groups that the crashed process had led.</param>
/// <param name="WithoutOne">The resources that each other process used then.</param>
internal sealed record ManyGroupsReport(
    TimeSpan Started, IReadOnlyList<int> Leads, IReadOnlyList<ProcessNeeds> AtRest, TimeSpan Replaced, int LedByDead,
    IReadOnlyList<ProcessNeeds> WithoutOne);
