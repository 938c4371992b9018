using System.Collections.Immutable;
using System.Text.Json;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>
/// The rows after an entry, taken from the results alone, with what each running job still owes. It reads no index, and
/// checks the promises of jobs and references as each result is added.
/// </summary>
/// <param name="Catalog">Says which stored tables are visible.</param>
/// <param name="Stored">The JSON of all rows, by the id of their table and the JSON of their key.</param>
/// <param name="Sweeps">For each running sweep, the posts that have been in its range since it began.</param>
/// <param name="Removals">For each running removal, its user.</param>
internal sealed record ForumModel(
    TableCatalog Catalog, ImmutableDictionary<(long Table, string Name), (string Key, JsonElement Row)> Stored,
    ImmutableDictionary<long, (Sweep Job, ImmutableHashSet<int> Staying)> Sweeps,
    ImmutableDictionary<long, int> Removals)
{
    public static readonly ForumModel Empty = new(TableCatalog.Empty, [], [], []);

    private static readonly (string Table, string Property, string Parents)[] Cascades =
    [
        ("posts", "Author", "users"), ("replies", "Author", "users"), ("replies", "Post", "posts"),
        ("replies", "Answers", "replies"),
    ];

    public Dictionary<int, ForumReleases.Post> Posts => RowsOf("posts").ToDictionary(
        one => Number(one.Key),
        one => new ForumReleases.Post(
            one.Row.GetProperty("Author").GetInt32(), one.Row.GetProperty("Rank").GetInt32(),
            [.. one.Row.GetProperty("Tags").GetProperty("Ordinal").EnumerateArray().Select(tag => $"{tag}")]));

    public IEnumerable<int> KeysOf(string table) => RowsOf(table).Select(one => Number(one.Key)).Order();

    public ForumModel Starts(long id, Sweep job) => this with { Sweeps = Sweeps.Add(id, (job, RangeOf(job))) };

    public ForumModel Removes(long id, int user) => this with { Removals = Removals.SetItem(id, user) };

    public ForumModel Cancels(long id) => this with { Sweeps = Sweeps.Remove(id), Removals = Removals.Remove(id) };

    /// <exception cref="CheckFailed">The result breaks a promise.</exception>
    public ForumModel After(TableResult result)
    {
        var next = result.Rows.Aggregate(this, With);
        next.CheckRows();
        foreach (var (id, user) in Removals)
        {
            var (before, after) = (LinksBelow(user), next.LinksBelow(user));
            Require(after.IsSubsetOf(before), $"the removal {id} has let in a new child");

            // Only replies change their parents. A step that moves posts can give the key of one to another.
            var replies = next.RowsOf("replies").Select(one => $"replies {one.Key}");
            Require(
                !before.Except(after).IntersectBy(replies, link => link.Child).Any(),
                $"a row has left the removal {id}");
        }

        var ended = result.Rows.Select(JobRecord.Of).Where(job => job is { HasEnded: true });
        foreach (var id in Sweeps.Keys.Concat(Removals.Keys).Intersect(ended.Select(job => job!.Order.Id)))
        {
            // Its last step may have taken a row out of its range, but only by visiting it.
            if (Sweeps.TryGetValue(id, out var sweep))
                Require(sweep.Staying.All(key => next.HasVisited(sweep.Job, key)), $"the job {id} has missed a row");
            else
                Require(!next.KeysOf("users").Contains(Removals[id]), $"the removal {id} is done too early");
            next = next.Cancels(id);
        }

        return next with
        {
            Sweeps = next.Sweeps.ToImmutableDictionary(
                one => one.Key, one => (one.Value.Job, one.Value.Staying.Intersect(next.RangeOf(one.Value.Job)))),
        };
    }

    private static int Number(string json) => JsonElement.Parse(json).GetInt32();

    private static void Require(bool holds, string problem) => _ = holds ? 0 : throw new CheckFailed(problem);

    private static ForumModel With(ForumModel model, Row row)
    {
        if (MetaRows.KindOf(row) == MetaKind.Catalog)
            return model with { Catalog = TableCatalog.Read(row.Value) };
        if (row.Table != TableHead.Data)
            return model;
        var name = (new CompactReader(row.Name).Number(), Convert.ToHexString(row.Name.Span));
        return model with
        {
            Stored = row.IsDeleted
                ? model.Stored.Remove(name)
                : model.Stored.SetItem(name, (TableRow.Of(row).KeyText, StoredJson.Parse(TableRow.Of(row).Json))),
        };
    }

    private IEnumerable<(string Key, JsonElement Row)> RowsOf(string table) =>
        Catalog.Tables.FirstOrDefault(one => one.Name == table) is { Id: var id }
            ? Stored.Where(one => one.Key.Table == id).Select(one => one.Value)
            : [];

    private ImmutableHashSet<int> RangeOf(Sweep job) =>
        [.. Posts.Where(post => job.Includes(post.Key, post.Value)).Select(post => post.Key)];

    private bool HasVisited(Sweep job, int key) =>
        RowsOf("visits").Any(one => one.Key == $$"""{"Item1":{{job.Token}},"Item2":{{key}}}""");

    /// <summary>The references to a user, and to all that goes with that user.</summary>
    private HashSet<(string Child, string Parent)> LinksBelow(int user)
    {
        var children = (
            from cascade in Cascades
            from one in RowsOf(cascade.Table)
            let parent = $"{cascade.Parents} {one.Row.GetProperty(cascade.Property).GetRawText()}"
            select (Child: $"{cascade.Table} {one.Key}", Parent: parent)).ToLookup(link => link.Parent);
        var (links, open) = (new HashSet<(string Child, string Parent)>(), new Stack<string>([$"users {user}"]));
        while (open.TryPop(out var row))
        {
            foreach (var (child, _) in children[row].Where(links.Add))
                open.Push(child);
        }

        return links;
    }

    private void CheckRows()
    {
        foreach (var (key, count) in RowsOf("visits"))
            Require(count.GetInt32() == 1, $"{key} is visited twice");
        foreach (var (table, property, parents) in Cascades)
        {
            var keys = RowsOf(parents).Select(one => one.Key).Append("null").ToHashSet();
            foreach (var (key, row) in RowsOf(table))
                Require(keys.Contains(row.GetProperty(property).GetRawText()), $"{table} {key} lacks its {property}");
        }
    }
}
