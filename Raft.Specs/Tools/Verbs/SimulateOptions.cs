using System.Globalization;
using Raft.Specs.Simulation.Store;
using Raft.Testing.Simulation;

namespace Raft.Specs.Verbs;

/// <summary>The options of <c>./raft simulate</c>.</summary>
internal sealed record SimulateOptions
{
    public const string Usage =
        "[--seeds N] [--seed S] [--nodes K] [--minutes M] [--trace] [--record FILE] [--mutants | --mutant NAME,…]"
        + " [--store | --operator] [--only Kind,…] [--without Kind,…] [--clients C] [--for TICKS]";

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

    /// <summary>Whether an operator works on the clusters, and makes mistakes.</summary>
    public bool Operator { get; private init; }

    public bool Trace { get; private init; }

    /// <summary>The file for a recording of one seed, or null.</summary>
    public string? Record { get; private init; }

    public bool Mutants { get; private init; }

    /// <summary>Parts of the names of the selected mutants, with commas between them, or null for all.</summary>
    public string? Mutant { get; private init; }

    /// <exception cref="FormatException">An argument is wrong. The message names it.</exception>
    public static SimulateOptions Parse(string[] args)
    {
        var options = new SimulateOptions();
        for (var i = 0; i < args.Length; i++)
            options = options.With(
                args[i], () => ++i < args.Length ? args[i] : throw new FormatException($"{args[i - 1]} needs a value"));
        var others = options with { Seeds = null, Seed = null, Minutes = null, Trace = false, Operator = false };
        return options.Operator && others != new SimulateOptions()
            ? throw new FormatException("--operator takes only --seeds, --seed, --minutes and --trace")
            : options;
    }

    /// <summary>Applies the options to the plan of a seed.</summary>
    public SimulationPlan Narrow(SimulationPlan plan) => Restrict(Store ? SimulatedStore.In(plan) : plan);

    private SimulationPlan Restrict(SimulationPlan plan) => plan with
    {
        Nodes = Nodes ?? plan.Nodes,
        Clients = Clients ?? plan.Clients,
        FaultTime = ForTicks is { } ticks ? TimeSpan.FromTicks(ticks) : plan.FaultTime,
        Kinds = (Only ?? plan.Kinds) & ~Without,
    };

    private SimulateOptions With(string name, Func<string> value) => name switch
    {
        "--seeds" => this with { Seeds = Number(name, value(), 1, int.MaxValue) },
        "--seed" => this with { Seed = Number(name, value(), 0, int.MaxValue) },
        "--nodes" => this with { Nodes = Number(name, value(), 1, 7) },
        "--minutes" => this with { Minutes = double.Parse(value(), CultureInfo.InvariantCulture) },
        "--clients" => this with { Clients = Number(name, value(), 0, 100) },
        "--for" => this with { ForTicks = long.Parse(value(), CultureInfo.InvariantCulture) },
        "--only" => this with { Only = Kinds(value()) },
        "--without" => this with { Without = Kinds(value()) },
        "--store" => this with { Store = true },
        "--operator" => this with { Operator = true },
        "--trace" => this with { Trace = true },
        "--record" => this with { Record = value() },
        "--mutants" => this with { Mutants = true },
        "--mutant" => this with { Mutants = true, Mutant = value() },
        _ => throw new FormatException($"unknown option: {name}"),
    };

    private static int Number(string name, string text, int least, int most) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : throw new FormatException($"{name} must be a number from {least} to {most}, and not {text}");

    private static FaultKinds Kinds(string text) => Enum.TryParse<FaultKinds>(text, ignoreCase: true, out var kinds)
        ? kinds
        : throw new FormatException($"{text} is not one of {string.Join(", ", Enum.GetNames<FaultKinds>())}");
}
