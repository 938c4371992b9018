using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Configuration;

namespace Raft.Host.Client;

/// <summary>
/// A group in an application that has called <c>MapRaft</c>. Each of its processes has a path for each member, with the
/// routes of a node of the store. So one address is enough, also that of a load balancer.
/// </summary>
/// <param name="Name">The group's name.</param>
/// <param name="Nodes">The path of each member.</param>
internal sealed record EmbeddedGroup(string Name, IReadOnlyList<Uri> Nodes)
{
    /// <summary>The path of the group in the process that serves the path of a member.</summary>
    public static Uri Above(Uri node) => new(node, "..");

    /// <summary>Finds the members of a group.</summary>
    /// <param name="client">A client for the paths of an application.</param>
    /// <param name="roots">The addresses of <c>MapRaft</c>.</param>
    /// <param name="name">The group's name.</param>
    /// <param name="cancel">Cancels the requests.</param>
    /// <returns>The group, or why it was not found.</returns>
    public static async Task<(EmbeddedGroup? Group, HttpAnswer? Refusal)> Find(
        ClusterClient client, IReadOnlyList<Uri> roots, string name, CancellationToken cancel)
    {
        if (!NodeId.IsValid(name))
            throw new UsageException($"--group {name}: must be the name of a group");
        var answers = await AskAll(client, roots, $"/groups/{name}/v1/dashboard", cancel);
        var found = roots.Zip(answers, (root, answer) => (Root: root, Body: BodyOf(answer)))
            .Where(one => one.Body is not null).ToList();
        if (found.Count == 0)
            return (null, await Explain(answers, roots, async at => (await List(client, [at], cancel)).Names != null));
        var nodes = found.SelectMany(one => one.Body!.Nodes.Keys).Distinct().Order(StringComparer.Ordinal).Select(
            node => (found.Find(one => one.Body!.Node == node).Root
                ?? found.Find(one => one.Body!.Nodes.ContainsKey(node)).Root, node));
        return (new(name, [.. nodes.Select(one => PathOf(one.Item1, name, one.node))]), null);
    }

    /// <summary>The names of an application's groups, or why there are none.</summary>
    public static async Task<(List<string>? Names, HttpAnswer? Refusal)> List(
        ClusterClient client, IReadOnlyList<Uri> roots, CancellationToken cancel)
    {
        // Shards count as their set. A process before 0.5.0 lists only groups.
        if (await EmbeddedSet.List(client, roots, cancel) is [var (sets, groups), ..] && sets.Count + groups.Count > 0)
            return ([.. groups, .. sets.Select(set => set.Name)], null);
        var answers = await AskAll(client, roots, "/v1/groups", cancel);
        var names = answers.Where(answer => answer.Ok).Select(answer => NamesIn(answer.Body))
            .FirstOrDefault(names => names?.Count > 0);
        return (names, await Explain(answers, roots, listsGroups: _ => Task.FromResult(false)));
    }

    /// <summary>The names in a list of groups; null if the body is something else.</summary>
    public static List<string>? NamesIn(byte[] body)
    {
        try
        {
            var names = JsonNode.Parse(body)?["items"]?.AsArray().Select(group => $"{group?["name"]}").ToList();
            return names?.Contains("") == false ? names : null;
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static Uri PathOf(Uri root, string group, string node) =>
        new($"{root.GetLeftPart(UriPartial.Path).TrimEnd('/')}/groups/{group}/nodes/{Uri.EscapeDataString(node)}");

    private static Task<HttpAnswer[]> AskAll(
        ClusterClient client, IReadOnlyList<Uri> roots, string path, CancellationToken cancel) =>
        Task.WhenAll(roots.Select(root => client.Ask(root, HttpMethod.Get, path, cancel)));

    private static async Task<HttpAnswer> Explain(
        HttpAnswer[] answers, IReadOnlyList<Uri> roots, Func<Uri, Task<bool>> listsGroups)
    {
        var at = Math.Max(0, Array.FindIndex(answers, one => !one.IsUnanswered));
        var (answer, root) = (answers[at], roots[at]);
        return (int)answer.Status switch
        {
            _ when answer.Location is { Scheme: "https" } secure && root.Scheme == "http"
                && secure.AbsolutePath.StartsWith(root.AbsolutePath, StringComparison.Ordinal)
                && secure.AbsolutePath.Contains("/v1/", StringComparison.Ordinal) => Refusal(
                    HttpStatusCode.BadRequest,
                    $"{root} redirects to HTTPS: use https://{secure.Authority}{root.AbsolutePath.TrimEnd('/')}"),
            >= 300 and < 400 => Refusal(
                HttpStatusCode.Unauthorized, $"{answer.Problem.Detail}, which is probably a login. The policy of "
                + "MapRaft must accept a bearer token or a client certificate"),
            404 when !answer.IsForeign && await listsGroups(root) =>    // the store denies the path in the same way
                Refusal(HttpStatusCode.BadRequest, answer.Problem.Detail),
            < 300 or 404 => Refusal(
                HttpStatusCode.BadRequest,
                $"{root} is not the address of MapRaft in an application with a group, such as https://shop/raft"
                + (answer.IsForeign ? $": {answer.Problem.Detail}" : "")),
            _ => answer,
        };
    }

    private static HttpAnswer Refusal(HttpStatusCode status, string detail) =>
        new(status, [], new ProblemBody("Refused", (int)status, detail));

    private static DashboardBody? BodyOf(HttpAnswer answer) =>
        answer.Ok ? answer.Read(FeedJson.Bodies.DashboardBody) : null;
}
