using Raft.Host.Cli;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Chaos.Fuzz;
using Raft.Specs.Tools.Chaos.Operator;
using Raft.Specs.Tools.Chaos.Power;
using Raft.Specs.Tools.Measure;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Specs.Tools.Site;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Tools;

/// <summary>The program behind <c>./raft simulate</c>, <c>./raft chaos</c> and the other tools.</summary>
internal static class Program
{
    public static Verb[] Verbs() =>
    [
        SimulateVerb.Create(), ChaosVerb.Create(), FuzzVerb.Create(), CheckHistory.Create(), Measurements.Create(),
        DocsVerb.Create(),
    ];

    // The first cases are no commands for people: they are the child processes that the tools start.
    private static async Task<int> Main(string[] args) => args switch
    {
        [ContainerNode.Verb, var file] => await ContainerNode.Run(file),
        [GroupsMember.Verb, var file] => GroupsMember.Run(file),
        [JournalProcess.Verb, var file] => await JournalProcess.Run(file, Fixtures.SqlPlugin.Defaults()),
        [MachineMemoryNode.Verb, var file, var release] => await MachineMemoryNode.Run(file, release),
        [NotesProgram.Verb, var file, var group] => await NotesProgram.Run(file, group),
        [PlacedProcess.Verb, var file] => await PlacedProcess.Run(file),
        [PowerRun.Verb, .. var rest] => await PowerRun.Work(rest),
        [SplitMember.Verb, .. var rest] => SplitMember.Run(rest),
        [TableProcess.Verb, var file] => await TableProcess.Run(file),
        [UserProgram.Verb, .. var rest] => UserProgram.Run(rest),
        _ => await ToolVerb.Run(Verbs(), args),
    };
}
