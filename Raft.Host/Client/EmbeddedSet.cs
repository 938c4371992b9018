using System.Text.Json;
using Raft.Actors.Driver;
using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// A set of shards in an application. Each request covers only a few shards, so that it has a short time limit and the
/// operator sees progress. Hosts may hold different shards, so what one process cannot do is asked of the next.
/// </summary>
/// <param name="Body">The set's name, and the number of its shards according to the application.</param>
/// <param name="Roots">The addresses of <c>MapRaft</c> in the processes that have answered.</param>
internal sealed record EmbeddedSet(SetBody Body, IReadOnlyList<Uri> Roots)
{
    public string Name => Body.Name;

    public int Count => Body.Shards;

    /// <summary>The shards, in their order.</summary>
    public IEnumerable<ShardPlace> Shards => ShardPlace.All(Name, Count);

    /// <summary>The sets and the other groups of each process that lists them. Those before 0.5.0 do not.</summary>
    public static async Task<List<SetsBody>> List(
        ClusterClient client, IReadOnlyList<Uri> roots, CancellationToken cancel) =>
        [.. (await Task.WhenAll(roots.Select(root => ListAt(client, root, cancel)))).OfType<SetsBody>()];

    /// <summary>Finds a set, or returns null if no process has one of that name.</summary>
    /// <exception cref="Configuration.UsageException">The processes have different numbers of shards.</exception>
    public static async Task<EmbeddedSet?> Find(
        ClusterClient client, IReadOnlyList<Uri> roots, string name, CancellationToken cancel)
    {
        var lists = await Task.WhenAll(roots.Select(root => ListAt(client, root, cancel)));
        var found = roots.Zip(lists, (root, list) => (Root: root, Set: list?.Items.FirstOrDefault(Fits)))
            .Where(one => one.Set is not null).ToList();
        return found.Select(one => one.Set!).Distinct().ToList() switch
        {
            [] => null,
            [var set] => new EmbeddedSet(set, [.. found.Select(one => one.Root)]),
            _ => throw new Configuration.UsageException(
                $"the processes have different numbers of shards of {name}: "
                + string.Join(", ", found.Select(one => $"{one.Root.Authority} has {one.Set!.Shards}"))),
        };

        bool Fits(SetBody? set) => set is { Shards: > 0 } && set.Name == name;
    }

    /// <summary>The path of a shard in each process.</summary>
    public IEnumerable<Uri> PathsOf(string shard) =>
        Roots.Select(root => new Uri($"{NodeRoutes.Whole(root)}/groups/{shard}"));

    /// <summary>The status of all shards, or why some have none.</summary>
    /// <param name="client">A client for the paths of an application.</param>
    /// <param name="progress">Gets the number of shards that are done.</param>
    /// <param name="cancel">Cancels the requests.</param>
    public async Task<(SetStatusBody? Status, HttpAnswer? Refusal)> Status(
        ClusterClient client, Action<int> progress, CancellationToken cancel)
    {
        List<ShardBody> all = [];
        SetStatusBody? latest = null;
        foreach (var some in Shards.Chunk(SetsApi.AskedAtOnce))
        {
            var (shards, last) = await Collect(
                some, (root, range) => client.Ask(root, HttpMethod.Get, $"/sets/{Name}/v1/status{range}", cancel),
                answer => answer.Ok ? (latest = answer.Read(SetJson.Bodies.SetStatusBody)).Items : null,
                shard => shard.Name, shard => shard.Leader is not null, ShardStatus.Better);
            if (shards is null)
                return (null, last);
            all.AddRange(shards);
            progress(all.Count);
        }

        return (SetSummary.Of(Body, all, await Placement(client, cancel)) with { NotReady = latest?.NotReady }, null);
    }

    /// <summary>What placement does, according to the first host that says so; null if the set is not placed.</summary>
    public async Task<PlacementBody?> Placement(ClusterClient client, CancellationToken cancel)
    {
        foreach (var root in Roots)
        {
            var answer = await client.Ask(root, HttpMethod.Get, $"/sets/{Name}/v1/placement", cancel);
            if (answer is { Ok: true } or { Status: System.Net.HttpStatusCode.NotFound })
                return answer.Ok ? answer.Read(SetJson.Bodies.PlacementBody) : null;
        }

        return null;
    }

    /// <summary>Removes or adds a host of a placed set, through the first host that responds.</summary>
    public async Task<HttpAnswer> ChangeHost(
        ClusterClient client, string node, SetMemberBody? wanted, CancellationToken cancel)
    {
        HttpAnswer answer = null!;
        foreach (var root in Roots.TakeWhile(_ => answer is null || answer.Problem.Status >= 500))
            answer = await AskToChange(client, root, node, wanted, "", cancel);
        return answer;
    }

    /// <summary>Changes the members of all shards.</summary>
    /// <param name="client">A client for the paths of an application.</param>
    /// <param name="node">The member.</param>
    /// <param name="wanted">How to add it; null to remove it.</param>
    /// <param name="progress">Gets the number of shards that have been tried.</param>
    /// <param name="cancel">Cancels the requests.</param>
    /// <returns>The outcome, and the refusal if the first request was refused as a whole.</returns>
    public async Task<(SetChangeBody Outcome, HttpAnswer? Refusal)> Change(
        ClusterClient client, string node, SetMemberBody? wanted, Action<int> progress, CancellationToken cancel)
    {
        var (tried, refusal) = (0, (HttpAnswer?)null);
        var all = await SetChanges.InSteps(Shards, Step, mayGiveUp: _ => true);
        return (SetSummary.Of(Name, node, wanted, all), refusal);

        async Task<ShardChangeBody[]> Step(ShardPlace[] some)
        {
            var (shards, last) = await Collect(
                some, (root, range) => AskToChange(client, root, node, wanted, range, cancel),
                answer => answer.IsForeign ? null : NodeRoutes.Read(answer.Body, SetJson.Bodies.SetChangeBody)?.Items,
                shard => shard.Name, shard => shard.Outcome != ShardChangeBody.Failed,
                (failed, next) => next.Outcome == ShardChangeBody.Failed ? failed : next);
            refusal ??= shards is null && tried == 0 ? last : null;
            progress(tried += some.Length);
            return shards
                ?? [.. some.Select(one => new ShardChangeBody(one.Group, ShardChangeBody.Failed, last.Problem.Detail))];
        }
    }

    private Task<HttpAnswer> AskToChange(
        ClusterClient client, Uri root, string node, SetMemberBody? wanted, string range, CancellationToken cancel) =>
        client.Ask(
            root, wanted is null ? HttpMethod.Delete : HttpMethod.Post,
            $"/sets/{Name}/v1/members{(wanted is null ? "/" + Uri.EscapeDataString(node) : "")}{range}",
            new ByteArrayContent(
                wanted is null ? [] : JsonSerializer.SerializeToUtf8Bytes(wanted, SetJson.Bodies.SetMemberBody)),
            cancel);

    private static async Task<SetsBody?> ListAt(ClusterClient client, Uri root, CancellationToken cancel) =>
        await client.Ask(root, HttpMethod.Get, "/v1/sets", cancel) is { Ok: true } answer
            ? answer.Read(SetJson.Bodies.SetsBody)
            : null;

    /// <summary>Asks one process after the other, until each of some consecutive shards has a final result.</summary>
    /// <returns>The results, or null if no answer has one for exactly these shards; and the last answer.</returns>
    private async Task<(T[]? Results, HttpAnswer Last)> Collect<T>(
        ShardPlace[] shards, Func<Uri, string, Task<HttpAnswer>> ask, Func<HttpAnswer, IReadOnlyList<T>?> read,
        Func<T, string> nameOf, Func<T, bool> isFinal, Func<T, T, T> better)
    {
        var range = FormattableString.Invariant($"?from={shards[0].Index}&count={shards.Length}");
        var (results, last) = ((T[]?)null, (HttpAnswer?)null);
        foreach (var root in Roots.TakeWhile(_ => results?.All(isFinal) != true))
        {
            if (read(last = await ask(root, range)) is { } next
                && next.Select(nameOf).SequenceEqual(shards.Select(shard => shard.Group)))
                results = [.. (results ?? next).Zip(next, (old, one) => isFinal(old) ? old : better(old, one))];
            else if (last.Ok)
                last = HttpAnswer.Unknown($"the response is not about {ShardPlace.Names(shards)}");
        }

        return (results, last!);
    }
}
