using Raft.Host.Cli;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.OfTools.Verbs;
using Raft.Specs.Processes;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs;

/// <summary>The program behind <c>./raft test</c> and <c>./raft trace</c>, which need the specs themselves.</summary>
internal static class Program
{
    /// <summary>All commands that the script <c>raft</c> does not pass to Raft.Host or handle itself.</summary>
    public static Verb[] Verbs() => [TestVerb.Create(), TraceVerb.Create(), .. Tools.Program.Verbs()];

    // The first cases are no commands for people: they are the child processes that specs start.
    private static async Task<int> Main(string[] args) => args switch
    {
        [MachineMember.Verb, .. var rest] => MachineMember.Run(rest),
        [SocketFilter.Verb, .. var rest] => SocketFilter.Run(rest),
        [SplitMember.Verb, .. var rest] => SplitMember.Run(rest),
        [WholeProcessSpecs.Verb, .. var rest] => WholeProcessSpecs.Run(rest),
        [DirectRun.Verb, .. var rest] => DirectRun.Run(rest),
        _ => await ToolVerb.Run(Verbs(), args),
    };
}
