using System.Diagnostics;
using Raft.Specs.Tools.Released;
using Xunit.Sdk;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>
/// An operator works on real processes under load, and makes mistakes. For every use, the only tools are the command
/// <c>raft</c> and the API behind it.
/// </summary>
/// <param name="say">Gets a line for each step.</param>
/// <param name="stop">Ends the run.</param>
internal sealed class OperatorRun(Action<string> say, CancellationToken stop)
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>The names of the operations that are done and checked.</summary>
    public List<string> Done { get; } = [];

    /// <summary>
    /// Runs the clusters of one seed after another. After an error, a new cluster gets the remaining operations.
    /// Returns the errors, or null.
    /// </summary>
    /// <param name="operations">How many operations in all.</param>
    /// <param name="seed">The first seed.</param>
    /// <param name="planOf">Draws the cluster of a seed.</param>
    /// <param name="option">The option of <c>./raft chaos</c> that draws it.</param>
    public async Task<string?> Run(int operations, int seed, Func<int, OperatorPlan> planOf, string option)
    {
        var errors = new List<string>();
        for (; Done.Count + errors.Count < operations; seed++)
        {
            var plan = planOf(seed);
            var left = plan.Operations[..Math.Min(plan.Operations.Length, operations - Done.Count - errors.Count)];
            while (left.Length > 0 && Done.Count is var before
                && await Run(plan with { Operations = left }) is { } error)
            {
                var failed = Math.Min(Done.Count - before, left.Length - 1);
                var names = string.Join('|', left[..(failed + 1)]);
                errors.Add(
                    $"{error}\nthe same again: ./raft chaos {option} {failed + 1} --seed {seed} --only '{names}'");
                say(errors[^1]);
                left = left[(failed + 1)..];
            }
        }

        return errors.Count == 0 ? null : string.Join("\n\n", errors);
    }

    /// <summary>Runs one cluster. Returns its error, or null.</summary>
    public async Task<string?> Run(OperatorPlan plan)
    {
        say($"seed {plan.Seed}: {plan.Use}, with {(plan.Features == 0 ? "nothing" : plan.Features)}");
        var release = plan.Features.HasFlag(ClusterFeatures.LastRelease) ? await Release.All[^1].Program() : null;
        await using var nodes = new OperatedNodes(plan.Use, plan.Features, release);
        nodes.OnRelease = release is null ? null : 3;
        using var cluster = new OperatedCluster(nodes, stop);
        await using var load = new OperatorLoad(cluster, plan.Seed);
        try
        {
            await Operate(plan, cluster, load);
            say($"seed {plan.Seed}: each member has all {load.Owed().Count:N0} writes that the cluster owes"
                + (plan.Use != ClusterUse.Store ? ""
                    : $"; {load.Checked.Count} linearizable histories with {load.Checked.Sum():N0} requests"));
            return null;
        }
        catch (Exception failure) when (failure is XunitException or TimeoutException or InvalidOperationException)
        {
            stop.ThrowIfCancellationRequested();        // Ctrl-C also ends the nodes
            var folder = Directory.CreateTempSubdirectory($"raft-operator-seed-{plan.Seed}-").FullName;
            nodes.WriteLogs(folder);
            load.History.Write(Path.Combine(folder, "history.jsonl"));
            return $"{failure.Message}\nthe logs and the history: {folder}";
        }
    }

    /// <summary>The cluster serves, each member has what the cluster owes, and all have the same state.</summary>
    private static async Task Check(OperatedCluster cluster, OperatorLoad load)
    {
        await cluster.Settle();
        await load.Use(cluster.Members);
        await load.Continues(4);
        await cluster.AllReady();
        foreach (var node in cluster.Members)
        {
            await load.AssertOwedOn(node);
            Assert.DoesNotContain("Two processes claim", cluster.Nodes[node].Output, StringComparison.Ordinal);
        }

        await cluster.Command("hash");
    }

    private async Task Operate(OperatorPlan plan, OperatedCluster cluster, OperatorLoad load)
    {
        var (random, books) = (new Random(plan.Seed), new Runbooks(cluster, load));
        var steps = new OperatorSteps(cluster, load, books, random, Detail);
        var parts = new OperatorParts(
            steps, new(cluster, load, books, steps, random, Detail), new(cluster, load, steps, Detail),
            new(cluster, load, books, steps, Detail));
        await steps.Found();
        await cluster.Settle();
        await load.WriteLargeValues();
        if (cluster.Nodes.Has(ClusterFeatures.Learner))
            await steps.Add();
        await Check(cluster, load);
        foreach (var name in plan.Operations)
        {
            await steps.KeepOneOnRelease();
            Tell(name);
            await ClusterEvent.Named(name).Run(parts);
            await Check(cluster, load);
            Done.Add(name);
        }

        await load.EndHistory();
    }

    private void Detail(string step) => Tell($"  {step}");

    private void Tell(string step) => say($"{_clock.Elapsed.TotalSeconds,6:F1} s  {step}");
}
