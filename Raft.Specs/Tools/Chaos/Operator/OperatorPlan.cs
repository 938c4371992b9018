namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>One cluster of an <see cref="OperatorRun"/>, and what happens to it.</summary>
/// <param name="Use">What it runs.</param>
/// <param name="Features">What it has.</param>
/// <param name="Operations">The names of the operations and slips, in order.</param>
/// <param name="Seed">Selects the nodes and the requests.</param>
internal sealed record OperatorPlan(ClusterUse Use, ClusterFeatures Features, string[] Operations, int Seed)
{
    private const ClusterFeatures OfStoreOnly = ClusterFeatures.Autopilot | ClusterFeatures.LastRelease;

    /// <summary>Draws a cluster that gets each of its operations once. Every second one is the store.</summary>
    public static OperatorPlan OfOperations(int seed)
    {
        var random = new Random(seed);
        var use = (seed % 4) switch { 1 => ClusterUse.Machine, 3 => ClusterUse.Journal, _ => ClusterUse.Store };
        var features = Draw(random) & ~(use == ClusterUse.Store ? 0 : OfStoreOnly);
        // Autopilot has no list of founders.
        if (features.HasFlag(ClusterFeatures.Autopilot))
            features &= ~ClusterFeatures.AllFounders;
        var operations = ClusterEvent.All.Where(one => one.Fits(use, features));
        return Shuffled(new(use, features, [.. operations.Select(one => one.Name)], seed), random);
    }

    /// <summary>Draws a cluster with the settings of the manual, which gets each slip once.</summary>
    /// <param name="seed">Three seeds in a row have the three uses.</param>
    public static OperatorPlan OfSlips(int seed)
    {
        var (random, use) = (new Random(seed), (ClusterUse)(seed % 3));
        var features = (Draw(random) & ~(OfStoreOnly | ClusterFeatures.Learner)) | ClusterFeatures.AllFounders;
        var slips = Slip.All.Where(slip => slip.Uses.Contains(use));
        return Shuffled(new(use, features, [.. slips.Select(slip => slip.Name)], seed), random);
    }

    /// <summary>The same cluster with only some of its operations.</summary>
    public OperatorPlan Keeping(IEnumerable<string> names) =>
        this with { Operations = [.. Operations.Intersect(names)] };

    private static ClusterFeatures Draw(Random random) =>
        (ClusterFeatures)Enum.GetValues<ClusterFeatures>().Where(_ => random.Next(2) == 0).Sum(one => (int)one);

    private static OperatorPlan Shuffled(OperatorPlan plan, Random random)
    {
        random.Shuffle(plan.Operations);
        return plan;
    }
}
