using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>What a process responds. The status is 0 if it does not.</summary>
internal sealed record Response(int Status, string Text)
{
    public bool IsDone => Status == 200;
}

/// <summary>The cluster that an operator wants to have, and the commands and requests to its running nodes.</summary>
/// <param name="nodes">Its machines.</param>
/// <param name="stop">Ends each wait.</param>
internal sealed class OperatedCluster(OperatedNodes nodes, CancellationToken stop) : IDisposable
{
    /// <summary>The first seed node. With autopilot, no Akka.Cluster forms without it.</summary>
    public const int Founder = 1;

    // Each look is a request to processes that are starting, and takes CPU away from them.
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(150);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Limit };

    public OperatedNodes Nodes => nodes;

    public bool HasAutopilot => nodes.Has(ClusterFeatures.Autopilot);

    /// <summary>Three or four nodes. Between two operations these run, and no others.</summary>
    public SortedSet<int> Members { get; } = [1, 2, 3];

    public IEnumerable<int> Spare => OperatedNodes.All.Except(Members);

    /// <summary>The members that can leave, or change their address alone.</summary>
    public IEnumerable<int> Replaceable => Members.Where(node => !HasAutopilot || node != Founder);

    /// <summary>The settings of a node in a cluster that exists. Only a new member needs both safeguards.</summary>
    public NodeSettings Settings(int node) => Unguarded(node) with
    {
        AwaitsAllFounders = nodes.Has(ClusterFeatures.AllFounders),
        Joins = !HasAutopilot && !(nodes.Has(ClusterFeatures.AllFounders) && Members.Contains(node)),
    };

    /// <summary>The settings with which any majority of the members founds a new cluster.</summary>
    public NodeSettings Unguarded(int node) => nodes.Settings(node, HasAutopilot ? [] : Members);

    public Task Start(params IEnumerable<int> which) => nodes.Start(which.Select(Settings));

    public Task Until(string what, Func<Task<bool>> holds, Func<string>? evidence = null) => Poll(what, () =>
    {
        nodes.AssertNoneEnded();
        return holds();
    }, evidence);

    /// <summary>The same while a process may end by itself.</summary>
    public Task Poll(string what, Func<Task<bool>> holds, Func<string>? evidence = null) => Wait.Until(what, async () =>
    {
        if (await holds())
            return true;
        await Task.Delay(PollPause, stop);
        return false;
    }, evidence);

    /// <summary>Runs <c>raft</c> once, with the addresses of the running members.</summary>
    public Task<CliRun> Try(params string[] words)
    {
        var addresses = Members.Intersect(nodes.Started)
            .Select(one => new Uri(nodes.AddressOf(one), nodes.Program.AdminPath));
        return CliRun.Run(
            [.. words, "--nodes", string.Join(',', addresses), .. nodes.Program.OnlineOptions(), "--timeout", "20s"]);
    }

    /// <summary>Runs a command until it succeeds: an election or another change of the members can refuse it.</summary>
    public Task<CliRun> Command(params string[] words) => Command(words, refusal: null);

    /// <summary>The same, but a failure whose text matches a pattern is final.</summary>
    public async Task<CliRun> Command(string[] words, string? refusal)
    {
        var (last, wasUnknown) = (default(CliRun)!, false);
        await Until($"raft {string.Join(' ', words)} succeeds", async () =>
        {
            last = await Try(words);
            wasUnknown |= last.Code == ExitCode.Unknown;
            return last.Code == ExitCode.Done || (refusal is not null && Regex.IsMatch(last.Error, refusal))
                || (wasUnknown && words[0] == "remove" && last.Code == ExitCode.NotFound);
        }, () => $"{last}");
        return last;
    }

    /// <summary>Sends a request to a process, once.</summary>
    public async Task<Response> Send(int node, HttpMethod method, string path, string body = "")
    {
        try
        {
            using var request = new HttpRequestMessage(method, new Uri(nodes.AddressOf(node), path));
            request.Content = new StringContent(body);
            using var response = await _http.SendAsync(request, stop);
            return new((int)response.StatusCode, await response.Content.ReadAsStringAsync(stop));
        }
        catch (Exception down) when (down is HttpRequestException or SocketException)
        {
            return new(0, down.Message);
        }
    }

    /// <summary>Repeats a request until the process serves it. Returns the body.</summary>
    public async Task<string> Request(int node, HttpMethod method, string path, string body = "")
    {
        var response = default(Response)!;
        await Until(
            $"node-{node} serves {method} {path}",
            async () => (response = await Send(node, method, path, body)).Status != 503, () => $"{response}");
        Assert.True(response.IsDone, $"node-{node}, {method} {path}: {response}");
        return response.Text;
    }

    /// <summary>Lets one node take a snapshot. With a group, <c>raft snapshot</c> would ask all members.</summary>
    public Task Snapshot(int node) => Request(node, HttpMethod.Post, $"{nodes.PathOf(node)}/v1/snapshot");

    public async Task<StatusBody?> Status(int node) =>
        await Send(node, HttpMethod.Get, $"{nodes.PathOf(node)}/v1/status") is { IsDone: true } status
            ? JsonSerializer.Deserialize(status.Text, ApiJson.Bodies.StatusBody)
            : null;

    /// <summary>A restored group asks for the release of its hold. The operator does that, and looks again.</summary>
    public async Task<Response> Ready(int node)
    {
        var health = await Send(node, HttpMethod.Get, "/health/ready");
        if (!health.Text.Contains("raft hold --release", StringComparison.Ordinal))
            return health;
        await Send(node, HttpMethod.Delete, $"{nodes.PathOf(node)}/v1/hold");
        return await Send(node, HttpMethod.Get, "/health/ready");
    }

    /// <summary>Waits until a node is unready for a reason.</summary>
    public Task Unready(int node, string reason)
    {
        var last = default(Response);
        return Until(
            $"node-{node} is not ready, and says '{reason}'",
            async () => (last = await Ready(node)).Status == 503
                && last.Text.Contains(reason, StringComparison.Ordinal),
            () => $"{last}");
    }

    public async Task AllReady()
    {
        foreach (var node in Members)
        {
            var last = default(Response);
            await Until($"node-{node} is ready", async () => (last = await Ready(node)).IsDone, () => $"{last}");
        }
    }

    /// <summary>Waits until all running nodes know the same leader, and returns it.</summary>
    public async Task<int> Leader()
    {
        var leader = 0;
        await Until("every running node knows of the same leader", async () =>
        {
            var running = nodes.Started;
            var views = await Task.WhenAll(running.Select(Status));
            var at = Array.FindIndex(views, view => view?.Role == "leader");
            leader = at < 0 ? 0 : running[at];
            return at >= 0 && views.All(view => view?.Leader == views[at]!.Node);
        });
        return leader;
    }

    /// <summary>The role of each member by its name.</summary>
    public async Task<Dictionary<string, string?>> Roles() =>
        JsonSerializer.Deserialize((await Command("members", "--json")).Output, ApiJson.Bodies.MembersBody)!
            .Members.ToDictionary(one => one.Node, one => one.Role);

    public async Task<bool> IsLearner(int node) => (await Roles())[NodeSettings.NameOf(node)] == "learner";

    /// <summary>The words of <c>raft add</c>.</summary>
    public string[] Adding(NodeSettings node, bool isLearner) =>
        ["add", node.Name, nodes.PeerAddressOf(node.Machine), .. isLearner ? (string[])["--learner"] : []];

    /// <summary>Runs <c>raft add</c>, unless autopilot does that.</summary>
    public Task Add(int node, bool isLearner) =>
        HasAutopilot ? Task.CompletedTask : Command(Adding(Settings(node), isLearner));

    /// <summary>Waits until the cluster has exactly the members, and at least three of them vote.</summary>
    public Task Settle() => Until($"the members are {string.Join(", ", Members)}", async () =>
        await Status(await Leader()) is { } leader
        && leader.Autopilot?.StartsWith("Nothing to do", StringComparison.Ordinal) != false
        && await Roles() is var roles && roles.Keys.Order().SequenceEqual(Members.Select(NodeSettings.NameOf))
        && roles.Values.Count(role => role == "voter") >= 3);

    public void Dispose() => _http.Dispose();
}
