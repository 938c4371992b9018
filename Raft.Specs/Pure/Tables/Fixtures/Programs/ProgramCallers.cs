using System.Text;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Tables.Fixtures.Programs.GeneratedRelease;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>
/// Sends the requests of any release to any node. Each may be refused, but what is acknowledged or answered must agree
/// with the <see cref="PlainModel"/>.
/// </summary>
internal sealed class ProgramCallers(EngineCluster cluster, Random random, Action<string> note)
{
    public const int Keys = 8;

    private const string NoParent = "which does not exist";

    private static readonly string[] Meant =
        [GeneratedMachine.Refused, "has the same values", "already applied", NoParent, "refers to it"];

    /// <summary>Whether a sound command can fail for a reason.</summary>
    public static bool IsMeant(string failure) => Meant.Any(failure.Contains);

    public void SendAny(GeneratedRelease sender)
    {
        var key = random.Next(Keys);
        switch (random.Next(10))
        {
            case < 4: Save(sender, key); break;
            case < 6: Edit(sender, key); break;
            case < 8: Bump(sender, key, $"{key}-{random.Next(6)}"); break;
            case 8: Copy(key); break;
            default: Remove(key); break;
        }
    }

    public void Save(GeneratedRelease sender, int key)
    {
        var row = Drawn(sender.Plan, key);
        SendRow("save", sender, sender.Save, key, new() { ["Row"] = row }, model =>
            model.Set(sender.Plan, cluster.Leader.Machine.Plan, key, row));
    }

    public void Edit(GeneratedRelease sender, int key)
    {
        var (leader, patch) = (cluster.Leader.Machine.Plan, sender.Plan.Patch.Draw(random)!.AsObject());
        SendRow("edit", sender, sender.Change, key, new() { ["Patch"] = patch }, model =>
        {
            var edited = leader.Row.View(model.RowFor(leader, key))!;
            ReleasePlan.Apply(patch, edited);
            return model.Set(leader, leader, key, edited);
        });
    }

    public void Copy(int key)
    {
        var (leader, to) = (cluster.Leader.Machine.Plan, random.Next(Keys));
        var title = random.Next(3) == 0 ? null : (string?)leader.Title.Draw(random);
        Remove(to);
        Send("copy", new GeneratedMachine.Copy(key, to, title), typeof(bool), (model, _) =>
            model.Copy(leader, key, to, title));
    }

    public void CopyOver(GeneratedRelease newest, int from, int to) =>
        Send("copy over", new GeneratedMachine.Copy(from, to, null, Replaces: true), typeof(bool), (model, _) =>
            model.CopyOver(cluster.Leader.Machine.Plan, newest.Plan, from, to));

    public void Remove(int key) => Send(
        "remove", new GeneratedMachine.Remove(key), typeof(bool),
        (model, _) => model with { Rows = model.Rows.Remove(key) });

    /// <summary>Returns whether the node has answered.</summary>
    public bool Load(GeneratedRelease caller, EngineCluster.Node node, int key)
    {
        var model = cluster.ModelAt(node.Applied);
        var counted =
            new GeneratedMachine.Counted(model.Counts.GetValueOrDefault(key), model.Limits.GetValueOrDefault(key));
        if (Ask("count", node, new GeneratedMachine.CountOf(key), counted.GetType()) is { } got && !counted.Equals(got))
            throw new CheckFailed($"{key} has {got}, and the model {counted}");
        var reply = Ask("load", node, ObjectOf(new JsonObject { ["Key"] = key }, caller.Load), caller.Reply);
        Compare(caller, reply, model.ReplyOf(node.Machine.Plan, key), model);
        return reply is not null;
    }

    public void Find(EngineCluster.Node node)
    {
        var indexed = node.Machine.Plan.Row.Parts.Where(part => part.IsIndexed).ToList();
        var property = indexed[random.Next(indexed.Count)];
        var row = cluster.ModelAt(node.Applied).RowFor(node.Machine.Plan, random.Next(Keys));
        if ((row?[property.Name] ?? property.Draw(random))?.ToJsonString() is not { } json
            || Ask("find", node, new GeneratedMachine.Find(property.CodeName, json), typeof(int[])) is not int[] keys)
            return;
        var expected = cluster.ModelAt(node.Applied).Find(node.Machine.Plan, property, JsonNode.Parse(json));
        if (!keys.SequenceEqual(expected))
            throw new CheckFailed(
                $"{property.Name} = {json} finds {string.Join(' ', keys)}, and the model {string.Join(' ', expected)}");
    }

    private static ReadOnlyMemory<byte> BytesOf(object request, Type reply) => RequestShapes
        .Of(Bytes.Format!, request.GetType(), reply)
        .Mark(Bytes.WriteJson(request, request.GetType(), Purpose.Command), describes: true);

    /// <summary>
    /// After the switch, the previous release has no promise left for what the migration has changed.
    /// </summary>
    private static void Compare(GeneratedRelease caller, object? reply, JsonObject source, PlainModel model)
    {
        if (reply is null || caller.Plan.Version < model.Version)
            return;
        var (got, expected) = (JsonOf(reply, caller.Reply), caller.Plan.Reply.View(source));
        if (!JsonNode.DeepEquals(got, expected))
            throw new CheckFailed(
                $"a caller of release {caller.Number} gets {got.ToJsonString()} for {expected!.ToJsonString()}");
    }

    /// <summary>A new row, or the stored one with one other property, as a user saves a form.</summary>
    private JsonNode Drawn(ReleasePlan sender, int key)
    {
        try
        {
            var part = sender.Row.Parts[random.Next(sender.Row.Parts.Length)];
            if (random.Next(3) == 0 || sender.Row.View(cluster.Latest.RowFor(sender, key)) is not { } row)
                return sender.Row.Draw(random)!;
            row[part.Name] = part.Draw(random);
            return row;
        }
        catch (KeyNotFoundException)
        {
            return sender.Row.Draw(random)!;
        }
    }

    private void Bump(GeneratedRelease sender, int key, string id) => Send(
        "bump", BumpOf(sender, key, id), sender.Reply, (model, reply) =>
        {
            if (!model.Replies.ContainsKey(id))
            {
                if (sender.Plan.HasLimit)
                    model = model with { Limits = model.Limits.SetItem(key, id[^1]) };
                model = model with { Counts = model.Counts.SetItem(key, model.Counts.GetValueOrDefault(key) + 1) };
                model = model with { Replies = model.Replies.Add(id, model.ReplyOf(cluster.Leader.Machine.Plan, key)) };
            }
            else
                note("a repeated request");
            Compare(sender, reply, model.Replies[id], model);
            return model;
        });

    private static object BumpOf(GeneratedRelease sender, int key, string id)
    {
        var json = new JsonObject { ["Id"] = id, ["Key"] = key };
        if (sender.Plan.HasLimit)
            json["Limit"] = (int)id[^1];
        return ObjectOf(json, sender.Bump);
    }

    private void SendRow(
        string kind, GeneratedRelease sender, Type type, int key, JsonObject json, Func<PlainModel, PlainModel> change)
    {
        json["Key"] = key;
        var isNew = kind == "save" && !cluster.Latest.Rows.ContainsKey(key);
        if (Bytes.Format!.Read("", Encoding.UTF8.GetBytes(json.ToJsonString()), type).Value is not { } command)
            return;                             // the stored row has a value that this sender cannot hold
        var refusal = Send(kind, command, sender.Reply, (model, reply) =>
        {
            var next = change(model);
            Compare(sender, reply, next.ReplyOf(cluster.Leader.Machine.Plan, key), next);
            return next;
        });
        if (isNew && refusal?.Contains("would lose", StringComparison.Ordinal) == true)
            throw new CheckFailed($"a new row is taken for a copy: {refusal}");
    }

    /// <summary>Returns why the command has had no effect, or null.</summary>
    public string? Send(string kind, object command, Type reply, Func<PlainModel, object?, PlainModel> change)
    {
        string? refusal = null;
        cluster.Submit(BytesOf(command, reply), (done, result) =>
        {
            refusal = done.Failure;
            note($"{kind} {result.Outcome}");
            if (done.Failure?.Contains(NoParent, StringComparison.Ordinal) == true)
                note("a refused orphan");
            if (result.Outcome == ResultOutcome.Failed && !IsMeant(done.Failure!))
                throw new CheckFailed($"{kind} has failed: {done.Failure}");
            return done.Failure is null
                ? change(cluster.Latest, Bytes.ReadAnswer(done.Result, reply).Value)
                : cluster.Latest;
        });
        return refusal;
    }

    public object? Ask(string kind, EngineCluster.Node node, object query, Type reply)
    {
        try
        {
            var value = Bytes.ReadAnswer(node.Engine.Query(BytesOf(query, reply)), reply).Value;
            note($"{kind} {(value is null ? "refused" : "answered")}");
            return value;
        }
        catch (CommandFailedException later) when (later.IsTemporary)
        {
            note($"{kind} refused");
            return null;
        }
    }
}
