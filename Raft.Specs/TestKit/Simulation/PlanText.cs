using System.Globalization;

namespace Raft.Testing.Simulation;

/// <summary>A plan as command-line options: the random values of the seed and the restrictions.</summary>
internal static class PlanText
{
    /// <summary>The options that repeat exactly this plan.</summary>
    public static string Options(SimulationPlan plan)
    {
        var drawn = SimulationPlan.Draw(plan.Seed);
        var options = $"--seed {plan.Seed}";
        if (plan.Nodes != drawn.Nodes)
            options += $" --nodes {plan.Nodes}";
        if (plan.Clients != drawn.Clients)
            options += $" --clients {plan.Clients}";
        if (plan.FaultTime != drawn.FaultTime)
            options += $" --for {plan.FaultTime.Ticks.ToString(CultureInfo.InvariantCulture)}";
        if (plan.Kinds != drawn.Kinds || plan.User is not null)
            options += $" --only {Names(plan.Kinds)}";
        return options;
    }

    /// <summary>The names of the kinds, separated by commas.</summary>
    public static string Names(FaultKinds kinds) => kinds.ToString().Replace(" ", "", StringComparison.Ordinal);
}
