using System.Text;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>Searches, adds and removes owners, starts jobs, and drops indexes as an operator does.</summary>
internal sealed class RelationCallers(EngineCluster cluster, ProgramCallers callers, Random random, Action<string> note)
{
    public const int Owners = 3;

    private int _tokens;

    private ReleasePlan Leader => cluster.Leader.Machine.Plan;

    /// <summary>What a release changes, for the report.</summary>
    public static IEnumerable<string> EditsOf(ReleasePlan plan)
    {
        var (old, next) = (plan.Previous?.Row.Searches ?? [], plan.Row.Searches);
        return
        [
            .. next.Except(old).Select(one => $"index {(old.Any(Like(one)) ? "changed to" : "added:")} {one.Kind}"),
            .. old.Where(one => !next.Any(Like(one))).Select(one => $"index removed: {one.Kind}"),
        ];

        static Func<Search, bool> Like(Search one) => other => (one.Name, one.Inner) == (other.Name, other.Inner);
    }

    public void ChangeOwner()
    {
        if (random.Next(3) > 0)
            AddOwner(random.Next(Owners));
        else
            RemoveOwner(random.Next(Owners));
    }

    public void AddOwner(int owner) => callers.Send(
        "add owner", new GeneratedMachine.SetOwner(owner, Exists: true), typeof(bool),
        (model, _) => model with { Owners = model.Owners.Add(owner) });

    public void StartSweep()
    {
        var sweep = new GeneratedMachine.Sweep(++_tokens, random.Next(Search.Probes));
        callers.Send("sweep", sweep, typeof(RaftJob), (model, job) => model with
        {
            Sweeps = model.Sweeps.Add(
                new(((RaftJob)job!).Id, sweep, [.. model.Rows.Keys], cluster.Leader.Machine, model.Version)),
        });
    }

    public void CancelSweeps()
    {
        foreach (var sweep in cluster.Latest.Sweeps)
            cluster.Submit(JobMessages.Request(TableRequestKind.CancelJob, sweep.Id), (done, _) => cluster.Latest with
            {
                Sweeps = cluster.Latest.Sweeps.RemoveAll(one => one.Id == sweep.Id && done.Failure is null),
            });
    }

    /// <summary>The leader refuses those that it declares. A real node also wants all members to agree.</summary>
    public void DropIndexes()
    {
        if (cluster.Nodes.DistinctBy(node => node.Engine.StepsHash).Count() > 1)
            return;
        foreach (var index in cluster.Latest.Indexes.Where(index => index.NeedsLevel))
            cluster.Submit(
                TableMessages.Request(TableRequestKind.DropIndex, Encoding.UTF8.GetBytes(index.Name)), (done, _) =>
                {
                    if (done.Failure is null)
                        note(index.Parent is null ? "a dropped index" : "a dropped reference");
                    return cluster.Latest;
                });
    }

    /// <summary>Uses each search of a node's release. Returns whether it has answered all.</summary>
    public bool Look(EngineCluster.Node node)
    {
        var (plan, hasAnswered) = (node.Machine.Plan, true);
        foreach (var (at, search) in plan.Row.Searches.Index())
        {
            var look = new GeneratedMachine.Look(at, random.Next(Search.Probes));
            var keys = (int[]?)callers.Ask($"search {search.Kind}", node, look, typeof(int[]));
            int[] expected = keys is null ? [] : [.. cluster.ModelAt(node.Applied).Find(plan, search, look.Probe)];
            if (keys?.SequenceEqual(expected) == false)
                throw new CheckFailed(
                    $"{search} with the probe {look.Probe} finds {string.Join(' ', keys)}, and the model "
                    + string.Join(' ', expected));
            if (expected.Length > 0)
                note($"search {search.Kind} finds rows");
            hasAnswered &= keys is not null;
        }

        return hasAnswered;
    }

    private void RemoveOwner(int owner)
    {
        var cascades = Leader.Row.Searches.Any(search => search.Kind == SearchKind.Cascade);
        var children = cluster.Latest.Rows.Where(row => (int?)row.Value["Owner"] == owner).Select(row => row.Key)
            .Where(_ => cluster.Latest.Owners.Contains(owner)).ToList();
        var refusal = callers.Send(
            "remove owner", new GeneratedMachine.SetOwner(owner, Exists: false), typeof(bool), (model, _) => model with
            {
                Owners = model.Owners.Remove(owner),
                Rows = model.Rows.RemoveRange(cascades ? children : []),
            });
        if (refusal?.Contains("refers to it", StringComparison.Ordinal) == true)
            note(cascades || children.Count == 0
                ? throw new CheckFailed($"the model has no reason for this: {refusal}")
                : "a parent that stays");
        else if (refusal is null && cascades && children.Count > 0)
            note("a cascade");
    }
}
