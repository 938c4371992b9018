using Raft.Specs.Library.Groups;
using Raft.Specs.Processes;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Verbs;

namespace Raft.Specs;

/// <summary>
/// This assembly has the specs, and it is also the program behind <c>./raft test</c>.
/// </summary>
internal static class Program
{
    /// <summary>The verbs with their arguments. Each returns the exit code.</summary>
    private static readonly Dictionary<string, (string Usage, Func<string[], int> Run)> Verbs = new()
    {
        [MachineMember.Verb] = ("FILE: a node of a group with a RaftMachine", MachineMember.Run),
        [SocketFilter.Verb] = ("FAMILIES PROGRAM…: run a program with few kinds of sockets", SocketFilter.Run),
        [WholeProcessSpecs.Verb] = ("pool|rounds: a spec that needs a process of its own", WholeProcessSpecs.Run),
        ["test"] = (TestVerb.Usage + ": run the specs", TestVerb.Run),
        ["trace"] = ("<scenario> <seed>: run a scenario in virtual time and print its trace's hash", TraceVerb.Run),
    };

    private static int Main(string[] args)
    {
        if (args.Length > 0 && Verbs.TryGetValue(args[0], out var verb))
            return verb.Run(args[1..]);

        Console.Error.WriteLine($"raft: no such command in Raft.Specs: {(args.Length > 0 ? args[0] : "(none)")}");
        foreach (var (name, (usage, _)) in Verbs)
            Console.Error.WriteLine($"  {name} {usage}");
        return 2;
    }
}
