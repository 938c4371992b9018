using Raft.Specs.Tools.Simulation.Mutants;

namespace Raft.Specs.Tools.Verbs;

/// <summary><c>./raft simulate --mutants</c>: the proof that finds each mutant.</summary>
internal static class MutantsTable
{
    /// <summary>A mutant survives if neither this many seeds nor the scenario files find it.</summary>
    public const int SeedsPerMutant = 600;

    public static int Run(SimulateOptions options)
    {
        var names = (options.Mutant ?? "").Split(',');
        var wanted = MutantList.All.Where(
            m => names.Any(name => m.Name.Contains(name, StringComparison.OrdinalIgnoreCase))).ToList();
        if (wanted.Count == 0)
        {
            Console.Error.WriteLine($"simulate: no mutant has {options.Mutant} in its name: --mutants lists them");
            return 2;
        }

        var lab = new MutantRunner();
        if (options.Trace)
            return TraceOne(lab, wanted[0], options);
        if (wanted.Count > 1 && lab.TryHealthy(50).KilledBy is { } sick)
        {
            Console.Error.WriteLine($"simulate: the unchanged code fails: {sick}");
            return 1;
        }

        var (width, survivors) = (wanted.Max(mutant => mutant.Name.Length), 0);
        foreach (var verdict in lab.TryAll(wanted, options.Seeds ?? SeedsPerMutant))
        {
            survivors += verdict.KilledBy is null ? 1 : 0;
            var shipped = verdict.Mutant.Shipped is { Length: > 0 } by ? $" (shipped by {by})" : "";
            Console.WriteLine(
                $"{verdict.Mutant.Name.PadRight(width)}  {verdict.KilledBy ?? "SURVIVED"}{shipped}");
        }

        Console.WriteLine($"{wanted.Count} mutants, {survivors} survived");
        return survivors == 0 ? 0 : 1;
    }

    /// <summary>Prints the trace of a seed with a mutant. By default it is the first seed that fails.</summary>
    private static int TraceOne(MutantRunner lab, Mutant mutant, SimulateOptions options)
    {
        var seed = options.Seed ?? lab.Try(mutant, options.Seeds ?? SeedsPerMutant).Seed;
        if (seed is not { } found)
        {
            Console.Error.WriteLine($"simulate: no seed kills '{mutant.Name}', but a scenario file may");
            return 2;
        }

        using var output = new StreamWriter(Console.OpenStandardOutput(), bufferSize: 1 << 16) { NewLine = "\n" };
        return lab.Trace(mutant, found, output.WriteLine) ? 0 : 1;
    }
}
