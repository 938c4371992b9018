using System.CommandLine;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>
/// A command that only <c>./raft</c> in a clone of the source can run. The program lists it in its help. The tool that
/// implements it declares its options, and the script asks that tool for their help.
/// </summary>
internal sealed class CloneVerb : Verb
{
    private CloneVerb(string name, string description, params string[] examples)
        : base(name, description, examples.Length > 0 ? examples : [$"raft {name}"]) =>
        Add(new Argument<string[]>("ARGUMENTS") { Hidden = true });

    /// <summary>All these commands.</summary>
    public static Verb[] All() =>
    [
        new CloneVerb("build", "Build what changed."),
        new CloneVerb("publish", "Build artifacts/raft: the program as one native file, on Linux."),
        new CloneVerb("test", "Run the specs in a few minutes. A NAME selects those whose full name contains it."),
        new CloneVerb("test-pure", "Run the pure specs without building the program. Names select some of them.",
            "raft test-pure Consensus Simulation", "raft test-pure VotingSpecs"),
        new CloneVerb("format", "Format the source.", "raft format", "raft format --check")
        {
            new Option<bool>("--check") { Description = "Change nothing; exit code 2 if a file differs" },
        },
        new CloneVerb("docs", "Build artifacts/site: the manual and the API reference as a web site."),
        new CloneVerb("simulate", "Run simulated clusters, each from a seed. Prints how to repeat a seed that fails."),
        new CloneVerb("chaos", "Kill, pause and isolate real nodes, and check the clients' history."),
        new CloneVerb("fuzz", "Send broken and hostile input to real nodes."),
        new CloneVerb("check-history", "Check a recorded history for linearizability.", "raft check-history FILE"),
        new CloneVerb("measure", "Measure a restart, a large state, many groups, or nodes beside etcd.",
            "raft measure start-up"),
        new CloneVerb("trace", "Run a scenario in virtual time and print the hash of its trace.",
            "raft trace faults 7"),
    ];

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        throw new UsageException($"{Name}: needs a clone of the source; run ./raft {Name} there");
}
