using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>An edit on its way through timers and jobs, with the values that its sender has given.</summary>
internal sealed record DeferredEdit(int Key, JsonObject Patch);

/// <summary>
/// Sends edits that reach their row through up to three timers and jobs, each of which any release may run. An edit
/// may wait on the way. But if it arrives, it sets all that its sender has given, and replaces no other stored value.
/// </summary>
internal sealed class DeferredEdits(EngineCluster cluster, ProgramCallers callers, Random random, Action<string> note)
{
    /// <summary>The digits of a route, from the right. At 0 the edit has arrived.</summary>
    public const int ByTimer = 1, ByJob = 2, Ways = 3;

    /// <summary>The beginning of the key under which each handler stores the route that it has got.</summary>
    public const string Mark = "deferred-";

    private int _tokens;

    /// <summary>Follows the edits through an entry.</summary>
    /// <exception cref="CheckFailed">An edit arrives twice.</exception>
    public static PlainModel After(PlainModel model, TableResult result, GeneratedMachine build, Action<string> note)
    {
        var (leader, isTimer) = (build.Plan, result.Cause.Cause == EntryCause.Timer);
        foreach (var (token, route) in HopsIn(result))
        {
            var edit = model.Deferred.GetValueOrDefault(token) ?? throw new CheckFailed($"the edit {token} is over");
            var patch = new JsonObject(
                from given in isTimer ? WithAccepted(edit.Patch, build) : edit.Patch
                where !leader.Forgone.Contains(ReleasePlan.NameInRow(given.Key))
                select KeyValuePair.Create(given.Key, given.Value?.DeepClone()));
            model = model with { Deferred = model.Deferred.SetItem(token, edit with { Patch = patch }) };
            if (route != 0)
                continue;
            var lacks = leader.Patch.Parts.Any(part => !patch.ContainsKey(part.Name));
            note($"an edit by a {(isTimer ? "timer" : "job")}{(lacks ? " that lacks a value" : "")}");
            model = Arrived(model, edit.Key, patch, leader) with { Deferred = model.Deferred.Remove(token) };
        }

        return model;
    }

    public void Send(GeneratedRelease sender, int key)
    {
        var (token, patch) = (++_tokens, sender.Plan.Patch.Draw(random)!.AsObject());
        var route = Enumerable.Range(0, random.Next(1, 4))
            .Aggregate(0, (rest, _) => (rest * Ways) + (random.Next(3) == 0 ? ByJob : ByTimer));
        var isJob = route % Ways == ByJob && random.Next(2) == 0;
        var json = new JsonObject
        {
            ["Token"] = token,
            ["Key"] = key,
            ["Route"] = isJob ? route / Ways : route,
            ["Patch"] = patch,
        };
        callers.Send(
            "defer", GeneratedRelease.ObjectOf(json, isJob ? sender.DeferToJob : sender.Defer),
            isJob ? typeof(RaftJob) : typeof(bool),
            (model, _) => model with
            {
                Deferred =
                    model.Deferred.Add(token, new(key, isJob ? patch : WithAccepted(patch, cluster.Leader.Machine))),
            });
    }

    /// <summary>Fires a timer. A waiting one holds up the others, so sometimes it is cancelled.</summary>
    public void Tick()
    {
        var waiting = "";
        cluster.Submit(new MachineEntry(EntryCause.Tick).Write(), (done, result) =>
        {
            if (result.Cause.Cause == EntryCause.Postponed)
                waiting = result.Cause.Timer;
            else if (result.Outcome == ResultOutcome.Failed && !ProgramCallers.IsMeant(done.Failure!))
                throw new CheckFailed($"a timer has failed: {done.Failure}");
            return cluster.Latest;
        });
        if (waiting is "")
            return;
        note("a timer that waits");
        if (random.Next(3) == 0)
            Cancel([int.Parse(waiting, CultureInfo.InvariantCulture)]);
    }

    /// <summary>Ends all edits, as an operator must before their commands can be dropped.</summary>
    public void CancelAll()
    {
        Cancel([.. cluster.Latest.Deferred.Keys]);
        foreach (var id in cluster.Latest.DeferredJobs)
            cluster.Submit(JobMessages.Request(TableRequestKind.CancelJob, id), (_, _) => cluster.Latest);
        cluster.Commit();
    }

    /// <summary>Notes the jobs of edits that an entry has started or ended.</summary>
    public static ImmutableHashSet<long> JobsAfter(ImmutableHashSet<long> jobs, TableResult result) => result.Rows
        .Select(JobRecord.Of).Where(job => job is { Order.Name: not GeneratedMachine.Sweep.Name })
        .Aggregate(jobs, (ids, job) => job!.HasEnded ? ids.Remove(job.Order.Id) : ids.Add(job.Order.Id));

    private static PlainModel Arrived(PlainModel model, int key, JsonObject patch, ReleasePlan leader)
    {
        if (leader.Row.View(model.RowFor(leader, key)) is not { } row)
            return model;
        ReleasePlan.Apply(patch, row);
        return model.Set(leader, leader, key, row);
    }

    /// <summary>A default that the leader's build has accepted counts as given.</summary>
    private static JsonObject WithAccepted(JsonObject patch, GeneratedMachine leader)
    {
        var whole = patch.DeepClone().AsObject();
        foreach (var part in leader.Plan.Patch.Parts.Where(part => leader.Accepted.Any(path => Names(path, part))))
            whole.TryAdd(part.Name, JsonNode.Parse(part.Default!));
        return whole;

        static bool Names(string path, Part part) => path.EndsWith($".Patch.{part.Name}", StringComparison.Ordinal);
    }

    private static IEnumerable<(int Token, int Route)> HopsIn(TableResult result) =>
        from row in result.Rows
        where row.Table == TableHead.Data && !row.IsDeleted
        let hop = TableRow.Of(row)
        let name = hop.KeyText.Trim('"')
        where name.StartsWith(Mark, StringComparison.Ordinal)
        select (
            int.Parse(name[Mark.Length..], CultureInfo.InvariantCulture),
            int.Parse(Encoding.UTF8.GetString(hop.Json.Span), CultureInfo.InvariantCulture));

    private void Cancel(int[] tokens) =>
        callers.Send("cancel", new GeneratedMachine.CancelTimers([.. tokens]), typeof(bool), (model, _) => model);
}
