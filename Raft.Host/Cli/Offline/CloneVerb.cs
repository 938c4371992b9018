using System.CommandLine;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>
/// A verb that only <c>./raft</c> in a clone of the source can run. This class has its help and its completion.
/// </summary>
internal sealed class CloneVerb : Verb
{
    private CloneVerb(
        string name, string description, (string Name, string? Value, string Description)[] options,
        string[] examples)
        : base(name, description, examples)
    {
        foreach (var (option, value, what) in options)
            Add(value is null
                ? new Option<bool>(option) { Description = what }
                : new Option<string>(option) { Description = what, HelpName = value });
    }

    /// <summary>All these verbs.</summary>
    public static Verb[] All() =>
    [
        new CloneVerb("build", "Build what changed.", [], ["raft build"]),
        new CloneVerb("publish", "Build artifacts/raft: the program as one native file, on Linux.", [],
            ["raft publish"]),
        new CloneVerb("test", "Run the specs in a few minutes. A NAME selects those whose full name contains it.",
            [("--all", null, "Run all specs, also the long ones")],
            ["raft test", "raft test --all", "raft test DocsSpecs CommandLineSpecs"])
            .With("NAME"),
        new CloneVerb("format", "Format the source.", [("--check", null, "Change nothing; exit code 2 if a file "
            + "differs")],
            ["raft format", "raft format --check"]),
        Simulate(),
        new CloneVerb("chaos", "Kill, pause and isolate real nodes, and check the clients' history.",
            [
                ("--minutes", "M", "How long (default: 1)"),
                ("--nodes", "N", "How many nodes, 1 to 7 (default: 3)"),
                ("--seed", "S", "Selects the faults and the requests"),
                ("--history", "FILE", "Write all operations to this file, for check-history"),
                ("--splits", "K", "Instead, split an Akka.Cluster K times; a Raft group has its lease"),
                ("--restarts", "R", "Instead, restart the nodes one by one R times, under load"),
                ("--operations", "P", "Instead, run P operations and mistakes of an operator, under load"),
            ],
            ["raft chaos", "raft chaos --minutes 10 --nodes 5 --seed 4711 --history chaos.jsonl"]),
        new CloneVerb("fuzz", "Send broken and hostile input to real nodes.",
            [("--requests", "N", "How many (default: 100000)"), ("--seed", "S", "Selects the requests")],
            ["raft fuzz --requests 10000 --seed 2026"]),
        new CloneVerb("check-history", "Check a recorded history for linearizability.",
            [("--html", "OUT", "Draw the place where it is not linearizable")],
            ["raft check-history chaos.jsonl --html chaos.html"]).With("FILE"),
        new CloneVerb("measure", "Measure a restart, a large state, many groups, or nodes beside etcd.",
            [
                ("--entries", "N", "How many log entries"), ("--value-bytes", "B", "The size of each value"),
                ("--groups", "N", "How many groups"), ("--memory", "MIB", "The memory of the store, or of a node"),
                ("--program", "FILE", "The native program to measure, as the last option (default: the JIT build)"),
            ],
            [
                "raft measure start-up", "raft measure catch-up --entries 200000",
                "raft measure etcd --program artifacts/raft",
            ]).With("WHAT"),
        new CloneVerb("trace", "Run a scenario in virtual time and print the hash of its trace.", [],
            ["raft trace faults 7"]).With("SCENARIO", "SEED"),
    ];

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        throw new UsageException($"{Name}: needs a clone of the source; run ./raft {Name} there");

    private static CloneVerb Simulate() => new(
        "simulate", "Run simulated clusters, each from a seed. Prints how to repeat a seed that fails.",
        [
            ("--seeds", "N", "How many seeds (default: 2000)"),
            ("--seed", "S", "The first seed, or the only one"),
            ("--minutes", "M", "For how long, instead of a number of seeds"),
            ("--nodes", "K", "Only clusters of this size, 1 to 7"),
            ("--clients", "C", "How many clients"),
            ("--for", "TICKS", "How long faults occur, in virtual time, in ticks of 100 ns"),
            ("--only", "KIND,…", "Only these kinds of faults"),
            ("--without", "KIND,…", "All but these kinds of faults"),
            ("--store", null, "With the state machine of the program, on real files"),
            ("--operator", null, "With an operator who adds, restores and repairs nodes, and makes mistakes"),
            ("--trace", null, "Print every event of one seed"),
            ("--record", "FILE", "Record one seed; \"Open recording\" on the dashboard plays it"),
            ("--mutants", null, "Break the source in known ways, and show which faults are found"),
            ("--mutant", "NAME", "Only the mutants with this in their name"),
        ],
        ["raft simulate", "raft simulate --seeds 100000", "raft simulate --seed 4711 --trace",
            "raft simulate --seed 4711 --record film.jsonl"]);

    private CloneVerb With(params string[] arguments)
    {
        foreach (var name in arguments)
            Add(new Argument<string[]>(name) { Arity = ArgumentArity.ZeroOrMore });
        return this;
    }
}
