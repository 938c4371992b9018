using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>What a generated program must have stored. A row keeps its old form until the switch.</summary>
/// <param name="Version">The active version.</param>
/// <param name="Rows">The rows. A property that one lacks has its first default.</param>
/// <param name="Counts">How often each key was counted.</param>
/// <param name="Replies">What the first reply to each id was made of.</param>
internal sealed record PlainModel(
    int Version, ImmutableSortedDictionary<int, JsonObject> Rows, ImmutableDictionary<int, int> Counts,
    ImmutableDictionary<string, JsonObject> Replies)
{
    public static readonly PlainModel Empty = new(1, ImmutableSortedDictionary<int, JsonObject>.Empty, [], []);

    /// <summary>The last limit that a sender has given for each key.</summary>
    public ImmutableDictionary<int, int> Limits { get; init; } = [];

    public ImmutableHashSet<int> Owners { get; init; } = [];

    public ImmutableList<RunningSweep> Sweeps { get; init; } = [];

    /// <summary>The edits that have not arrived, by their tokens.</summary>
    public ImmutableDictionary<int, DeferredEdit> Deferred { get; init; } = [];

    /// <summary>The ids of their unfinished jobs.</summary>
    public ImmutableHashSet<long> DeferredJobs { get; init; } = [];

    /// <summary>The indexes of the catalog. A reference holds as long as it is among them.</summary>
    public ImmutableArray<TableIndex> Indexes { get; init; } = [];

    public IEnumerable<(int Key, int Owner)> Orphans =>
        from row in Rows
        let owner = (int?)row.Value["Owner"]
        where owner is not null && !Owners.Contains(owner.Value)
        select (row.Key, owner.Value);

    /// <summary>A row as the handlers of a release get it, with the properties of all other releases.</summary>
    public JsonObject? RowFor(ReleasePlan node, int key) => Rows.GetValueOrDefault(key) is { } row
        ? Converts(node) ? node.Convert(row, keepsOld: true) : row.DeepClone().AsObject()
        : null;

    public JsonObject ReplyOf(ReleasePlan node, int key) =>
        new() { ["Row"] = RowFor(node, key), ["Count"] = Counts.GetValueOrDefault(key) };

    /// <summary>A sender sets a row. What it does not know or has not changed stays as it is.</summary>
    public PlainModel Set(ReleasePlan sender, ReleasePlan leader, int key, JsonNode row)
    {
        var written = Stored(leader, row);
        return WithRow(leader, key, Rows.GetValueOrDefault(key) is { } old
            ? Merge(old, Stored(leader, sender.Row.View(RowFor(leader, key), isBlind: true)!), written)!
            : written);
    }

    /// <summary>A copy has all values that no release has named.</summary>
    public PlainModel Copy(ReleasePlan leader, int from, int to, string? title)
    {
        var row = RowFor(leader, from)!;
        if (title is not null)
            row[leader.Title.Name] = title;
        return WithRow(leader, to, Stored(leader, row));
    }

    /// <summary>A row replaces all of another but its title, also the values that the leader lacks.</summary>
    public PlainModel CopyOver(ReleasePlan leader, ReleasePlan newest, int from, int to)
    {
        var copy = Rows[from].DeepClone();
        copy[leader.Title.Name] = Rows[to][leader.Title.Name]!.DeepClone();
        var next = Set(leader, leader, to, leader.Row.View(copy)!);
        return JsonNode.DeepEquals(newest.Row.View(copy), newest.Row.View(next.Rows[to]))
            ? next
            : throw new CheckFailed($"the copy of {Rows[from].ToJsonString()} over the row {to} has lost a value");
    }

    public PlainModel Switch(ReleasePlan release, Flaw flaw)
    {
        var lost = Rows.Values.FirstOrDefault(row =>
            flaw == Flaw.NamesNoDiscard ? release.Loses(row) : flaw == Flaw.Throws && ReleasePlan.IsOdd(row));
        if (lost is not null)
            throw new CheckFailed($"a migration that {flaw} has switched, although it fails at {lost.ToJsonString()}");
        var rows = Rows.ToImmutableSortedDictionary(
            one => one.Key, one => release.MigratesRows ? release.Convert(one.Value) : one.Value);
        return this with { Rows = rows };
    }

    /// <summary>The keys whose rows have a value in a property.</summary>
    public IEnumerable<int> Find(ReleasePlan node, Part property, JsonNode? value) => Rows.Keys.Where(key =>
        JsonNode.DeepEquals(new Part("", PartKind.Record, property).View(RowFor(node, key))![property.Name], value));

    /// <summary>The keys of the rows that a search must find, or all keys without one.</summary>
    public IEnumerable<int> Find(ReleasePlan node, Search? search, int probe) =>
        Rows.Keys.Where(key => search?.Matches(node.Row, key, RowFor(node, key)!, probe) != false);

    /// <summary>The keys of the rows that share a unique value with another.</summary>
    public IEnumerable<int> Duplicates(ReleasePlan node) =>
        from property in node.Row.Parts.Where(part => part is { IsIndexed: true, IsUnique: true })
        from key in Rows.Keys
        where Find(node, property, RowFor(node, key)![property.Name]).Count() > 1
        select key;

    private static JsonNode? Merge(JsonNode? stored, JsonNode? seen, JsonNode? written)
    {
        if ((stored, seen, written) is (JsonArray items, JsonArray visible, JsonArray next))
            return MergeItems(items, visible, next);
        if ((stored, seen, written) is not (JsonObject record, JsonObject before, JsonObject after)
            || !JsonNode.DeepEquals(before["$type"], after["$type"]))
            return written?.DeepClone();
        var merged = record.DeepClone().AsObject();
        foreach (var (name, value) in after.Where(one => !JsonNode.DeepEquals(before[one.Key], one.Value)))
            merged[name] = Merge(record[name], before[name], value);
        return merged;
    }

    /// <summary>An item that is written as it was seen stays as it is stored.</summary>
    private static JsonArray MergeItems(JsonArray stored, JsonArray seen, JsonArray written)
    {
        var (unused, merged) = (seen.Zip(stored).ToList(), new JsonArray());
        foreach (var item in written)
        {
            var at = unused.FindIndex(one => JsonNode.DeepEquals(one.First, item));
            merged.Add((at < 0 ? item : unused[at].Second)?.DeepClone());
            if (at >= 0)
                unused.RemoveAt(at);
        }

        return merged;
    }

    private static void Forget(JsonNode? value, ImmutableHashSet<string> names)
    {
        if (value is JsonObject record)
            names.ToList().ForEach(name => record.Remove(name));
        foreach (var inner in (value as JsonObject)?.Select(one => one.Value) ?? value as JsonArray ?? [])
            Forget(inner, names);
    }

    private bool Converts(ReleasePlan node) => node.MigratesRows && Version < node.Version;

    private JsonObject Stored(ReleasePlan leader, JsonNode row)
    {
        var copy = row.DeepClone().AsObject();
        Forget(copy, leader.Forgone);
        return Converts(leader) ? leader.Back(copy) : copy;
    }

    private PlainModel WithRow(ReleasePlan leader, int key, JsonNode row)
    {
        var next = this with { Rows = Rows.SetItem(key, JsonNode.Parse(row.ToJsonString())!.AsObject()) };
        return next.Duplicates(leader).Except(Duplicates(leader)).Any()
            ? throw new CheckFailed($"{row.ToJsonString()} is a new duplicate in a unique index")
            : next;
    }
}
