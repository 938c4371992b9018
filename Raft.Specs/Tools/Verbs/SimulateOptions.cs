using System.CommandLine;
using Raft.Host.Configuration;
using Raft.Specs.Pure.Persistence;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Tables.Migrations;
using Raft.Specs.Pure.Tables.Node;
using Raft.Specs.Tools.Simulation.Store;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Verbs;

/// <summary>The options of <c>./raft simulate</c>.</summary>
internal sealed record SimulateOptions
{
    public const int DefaultSeeds = 2000;

    public int? Seeds { get; private init; }

    public int? Seed { get; private init; }

    public int? Nodes { get; private init; }

    public double? Minutes { get; private init; }

    public int? Clients { get; private init; }

    public long? ForTicks { get; private init; }

    public FaultKinds? Only { get; private init; }

    public FaultKinds Without { get; private init; }

    /// <summary>Whether the nodes run the state machine of the program, on real files.</summary>
    public bool Store { get; private init; }

    /// <summary>Whether they run the state machine of the journal for Akka.Persistence instead.</summary>
    public bool Journal { get; private init; }

    /// <summary>Whether they run several releases of a machine with tables instead.</summary>
    public bool Tables { get; private init; }

    /// <summary>Whether the commands for those tables come from several releases too.</summary>
    public bool Rollouts { get; private init; }

    /// <summary>Whether those tables have migrations.</summary>
    public bool Migrations { get; private init; }

    /// <summary>Whether they also have a log backup.</summary>
    public bool History { get; private init; }

    /// <summary>Whether generated programs with tables go through their releases.</summary>
    public bool Programs { get; private init; }

    /// <summary>Whether a program with jobs and references runs instead.</summary>
    public bool Jobs { get; private init; }

    /// <summary>Whether an operator works on the clusters, and makes mistakes.</summary>
    public bool Operator { get; private init; }

    /// <summary>Whether an operator follows the runbooks of the manual, with one slip in each seed.</summary>
    public bool Slips { get; private init; }

    /// <summary>Whether the nodes of those runbooks have <c>raft.founders = none</c>.</summary>
    public bool ByOrder { get; private init; }

    /// <summary>Whether operators restore one shard while its hosts run.</summary>
    public bool ShardRestore { get; private init; }

    /// <summary>Whether the seeds run a placed set of shards.</summary>
    public bool Placement { get; private init; }

    public bool Trace { get; private init; }

    /// <summary>The file for a recording of one seed, or null.</summary>
    public string? Record { get; private init; }

    public bool Mutants { get; private init; }

    /// <summary>Parts of the names of the selected mutants, with commas between them, or null for all.</summary>
    public string? Mutant { get; private init; }

    /// <summary>Adds the options to their command, and returns their reader.</summary>
    public static Func<ParseResult, SimulateOptions> Declare(ToolVerb verb)
    {
        var seeds = verb.Number("--seeds", "N", $"How many seeds (default: {DefaultSeeds})", 1, int.MaxValue);
        var seed = verb.Number("--seed", "S", "The first seed, or the only one", 0, int.MaxValue);
        var minutes = verb.Number("--minutes", "M", "For how long, instead of a number of seeds", 0, 1e6);
        var nodes = verb.Number("--nodes", "K", "Only clusters of this size, 1 to 7", 1, 7);
        var clients = verb.Number("--clients", "C", "How many clients", 0, 100);
        var ticks = verb.Number("--for", "TICKS", "How long faults occur, in ticks of 100 ns", 0, long.MaxValue);
        var only = Kinds(verb, "--only", "Only these kinds of faults");
        var without = Kinds(verb, "--without", "All but these kinds of faults");
        var store = verb.Flag("--store", "With the state machine of the program, on real files");
        var tables = verb.Flag("--tables", "With several releases of a RaftTableMachine instead, on real files");
        var rollouts = verb.Flag("--rollouts", "With --tables: senders have other releases than their leader");
        var migrations = verb.Flag("--migrations", "With --tables: releases with migrations, of which some fail");
        var history = verb.Flag("--history", "With --tables: migrations and a log backup, to roll forward and to undo");
        var journal = verb.Flag("--journal", "With the journal for Akka.Persistence instead, on real files");
        var operated = verb.Flag("--operator", "With an operator who changes and repairs nodes, and makes mistakes");
        var slips = verb.Flag("--slips", "With an operator who follows a runbook of the manual, and makes one slip");
        var byOrder = verb.Flag("--by-order", "With --slips: all nodes have raft.founders = none");
        var shard = verb.Flag("--shard-restore", "With operators who restore a shard while its hosts run and crash");
        var placement = verb.Flag("--placement", "With seven hosts in three zones that place the shards of a set");
        var programs = verb.Flag("--programs", "With generated records and releases of tables, against a plain model");
        var jobs = verb.Flag("--jobs", "With jobs, references and other writers, through rollbacks and a migration");
        var trace = verb.Flag("--trace", "Print every event of one seed");
        var record = verb.Text("--record", "FILE", "Record one seed; \"Open recording\" on the dashboard plays it");
        var mutants = verb.Flag("--mutants", "Break the source in known ways, and show which faults are found");
        var mutant = verb.Text("--mutant", "NAME,…", "Only the mutants with one of these texts in their name");
        return line => new SimulateOptions
        {
            Seeds = seeds(line),
            Seed = seed(line),
            Minutes = minutes(line),
            Nodes = nodes(line),
            Clients = clients(line),
            ForTicks = ticks(line),
            Only = only(line),
            Without = without(line) ?? default,
            Store = store(line),
            Journal = journal(line),
            Tables = tables(line),
            Rollouts = rollouts(line),
            Migrations = migrations(line) || history(line),
            History = history(line),
            Operator = operated(line),
            Slips = slips(line),
            ByOrder = byOrder(line),
            ShardRestore = shard(line),
            Placement = placement(line),
            Programs = programs(line),
            Jobs = jobs(line),
            Trace = trace(line),
            Record = record(line),
            Mutants = mutants(line) || mutant(line) is not null,
            Mutant = mutant(line),
        }.Checked();
    }

    /// <summary>Applies the options to the plan of a seed.</summary>
    public SimulationPlan Narrow(SimulationPlan plan) =>
        Restrict(Store ? SimulatedStore.In(plan) : Journal ? SimulatedJournal.In(plan)
            : Migrations ? SimulatedMigrations.In(plan, hasLogBackup: History)
            : Rollouts ? SimulatedRollouts.In(plan) : Tables ? SimulatedTables.In(plan) : plan);

    private SimulationPlan Restrict(SimulationPlan plan) => plan with
    {
        Nodes = Nodes ?? plan.Nodes,
        Clients = Clients ?? plan.Clients,
        FaultTime = ForTicks is { } ticks ? TimeSpan.FromTicks(ticks) : plan.FaultTime,
        Kinds = (Only ?? plan.Kinds) & ~Without,
    };

    private SimulateOptions Checked()
    {
        var others = this with { Seeds = null, Seed = null, Minutes = null, Trace = false, Operator = false };
        if (Slips && (Operator || others != new SimulateOptions { Slips = true, ByOrder = ByOrder }))
            throw new UsageException("--slips takes only --seeds, --seed, --minutes, --by-order and --trace");
        if (ByOrder && !Slips)
            throw new UsageException("--by-order needs --slips");
        if ((Rollouts || Migrations) && (!Tables || Rollouts == Migrations))
            throw new UsageException("--tables takes one of --rollouts, --migrations and --history, and all need it");
        if (ShardRestore && (Operator || others != new SimulateOptions { ShardRestore = true }))
            throw new UsageException("--shard-restore takes only --seeds, --seed, --minutes and --trace");
        if (Placement && (Operator || others != new SimulateOptions { Placement = true }))
            throw new UsageException("--placement takes only --seeds, --seed, --minutes and --trace");
        if (Programs && (Operator || others != new SimulateOptions { Programs = true }))
            throw new UsageException("--programs takes only --seeds, --seed, --minutes and --trace");
        if (Jobs && (Operator || others != new SimulateOptions { Jobs = true }))
            throw new UsageException("--jobs takes only --seeds, --seed, --minutes and --trace");
        return Operator && others != new SimulateOptions { Journal = Journal }
            ? throw new UsageException("--operator takes only --seeds, --seed, --minutes, --journal and --trace")
            : this;
    }

    private static Func<ParseResult, FaultKinds?> Kinds(ToolVerb verb, string option, string what) =>
        verb.Parsed<FaultKinds>(
            option, "KIND,…", what, $"some of {string.Join(", ", Enum.GetNames<FaultKinds>())}",
            text => Enum.TryParse<FaultKinds>(text, ignoreCase: true, out var kinds) ? kinds : null);
}
