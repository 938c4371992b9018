using System.Diagnostics;
using Raft.Specs.Released;
using Xunit.Sdk;

namespace Raft.Specs.Chaos.Operator;

/// <summary>
/// An operator works on real processes under load, and makes mistakes. A cluster gets each operation once, in the
/// order of its seed. Then a new cluster follows, with the next seed and so with other features.
/// </summary>
/// <param name="say">Gets a line for each step.</param>
/// <param name="stop">Ends the run.</param>
internal sealed class OperatorRun(Action<string> say, CancellationToken stop)
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>The names of the operations that are done and checked.</summary>
    public List<string> Done { get; } = [];

    /// <summary>Returns the first error, or null.</summary>
    public async Task<string?> Run(int operations, int seed)
    {
        string? error = null;
        while (error is null && Done.Count < operations)
            error = await RunCluster(operations - Done.Count, seed++);
        return error;
    }

    private async Task<string?> RunCluster(int most, int seed)
    {
        var (random, before) = (new Random(seed), Done.Count);
        var features = Enum.GetValues<ClusterFeatures>().Where(_ => random.Next(2) == 0).ToList();
        say($"seed {seed}, with: {string.Join(", ", features.Select(one => $"{one}").DefaultIfEmpty("nothing"))}");
        var release = features.Contains(ClusterFeatures.LastRelease) ? await Release.All[^1].Program() : null;
        await using var nodes = new OperatedNodes((ClusterFeatures)features.Sum(one => (int)one), release);
        nodes.OnRelease = release is null ? null : 3;
        var cluster = new OperatedCluster(nodes, stop);
        await using var load = new OperatorLoad(cluster, seed);
        try
        {
            await Operate(cluster, load, random, most);
            say($"seed {seed}: {load.Checked.Count} linearizable histories with {load.Checked.Sum():N0} successful "
                + $"requests; each member has all {load.Owed().Count:N0} writes that the cluster owes");
            return null;
        }
        catch (Exception failure) when (failure
            is XunitException or TimeoutException or InvalidOperationException or HttpRequestException)
        {
            stop.ThrowIfCancellationRequested();        // Ctrl-C also ends the nodes
            var folder = Directory.CreateTempSubdirectory($"raft-operator-seed-{seed}-").FullName;
            nodes.WriteLogs(folder);
            load.History.Write(Path.Combine(folder, "history.jsonl"));
            return $"{failure.Message}\nthe logs and the history: {folder}\n"
                + $"the same operations again: ./raft chaos --operations {Done.Count - before + 1} --seed {seed}";
        }
    }

    private async Task Operate(OperatedCluster cluster, OperatorLoad load, Random random, int most)
    {
        var steps = new OperatorSteps(cluster, load, random, step => Tell($"  {step}"));
        var mistakes = new OperatorMistakes(cluster, load, steps, step => Tell($"  {step}"));
        (string Name, Func<Task> Run)[] operations =
        [
            ("add", steps.Add), ("remove", steps.Remove), ("backup", steps.Backup), ("restore", steps.Restore),
            ("recover", steps.Recover), ("reset", steps.Reset), ("move one", steps.MoveOne),
            ("move all", steps.MoveAll), ("damage", steps.Damage), ("diverge", steps.Diverge),
            ("wipe a minority", mistakes.WipeMinority), ("wipe a majority", mistakes.WipeMajority),
            ("edit the members", mistakes.EditMembers), ("start an old file", mistakes.StartOldFile),
        ];
        random.Shuffle(operations);
        await cluster.Nodes.Start(cluster.Members, cluster.FirstSettings);
        await cluster.Settle();
        await load.WriteLargeValues();
        if (cluster.Nodes.Has(ClusterFeatures.Learner))
            await steps.Add();
        await Check(cluster, load);
        foreach (var (name, run) in operations.Take(most))
        {
            await steps.KeepOneOnRelease();
            Tell(name);
            await run();
            await Check(cluster, load);
            Done.Add(name);
        }

        await load.EndHistory();
    }

    /// <summary>The cluster serves, each member has what the cluster owes, and all have the same state.</summary>
    private static async Task Check(OperatedCluster cluster, OperatorLoad load)
    {
        await cluster.Settle();
        await load.Use(cluster.Members);
        await load.Continues(100);
        foreach (var node in cluster.Members)
        {
            await load.AssertOwedOn(node);
            Assert.DoesNotContain("Two processes claim", cluster.Processes[node].Output, StringComparison.Ordinal);
        }

        await cluster.Command("hash");
    }

    private void Tell(string step) => say($"{_clock.Elapsed.TotalSeconds,6:F1} s  {step}");
}
