using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Host;
using Raft.Specs.Processes;

namespace Raft.Specs.Chaos.Operator;

/// <summary>The cluster that an operator wants to have, and the commands and requests to its running nodes.</summary>
/// <param name="nodes">Its machines.</param>
/// <param name="stop">Ends each wait.</param>
internal sealed class OperatedCluster(OperatedNodes nodes, CancellationToken stop)
{
    /// <summary>The first seed node. With autopilot, no Akka.Cluster forms without it.</summary>
    public const int Founder = 1;

    public OperatedNodes Nodes => nodes;

    public ProcessCluster Processes => nodes.Processes;

    public bool HasAutopilot => nodes.Has(ClusterFeatures.Autopilot);

    /// <summary>Three or four nodes. Between two operations these run, and no others.</summary>
    public SortedSet<int> Members { get; } = [1, 2, 3];

    public IEnumerable<int> Spare => OperatedNodes.All.Except(Members);

    /// <summary>The members that can leave, or change their address alone.</summary>
    public IEnumerable<int> Replaceable => Members.Where(node => !HasAutopilot || node != Founder);

    /// <summary>The file of a node in a cluster that exists.</summary>
    public string Settings(int node) => nodes.Settings(node, HasAutopilot ? [] : Members, joins: !HasAutopilot);

    /// <summary>The file of a node for a new cluster of the members.</summary>
    public string FirstSettings(int node) => nodes.Settings(node, HasAutopilot ? [] : Members, joins: false);

    public Task Start(params IReadOnlyCollection<int> which) => nodes.Start(which, Settings);

    public Task Until(string what, Func<Task<bool>> holds) => Processes.Until(what, () =>
    {
        stop.ThrowIfCancellationRequested();
        return holds();
    });

    /// <summary>Runs a command until it succeeds: an election or another change of the members can refuse it.</summary>
    public async Task Command(params string[] words)
    {
        var (last, wasUnknown) = (default(Cli), false);
        var addresses = string.Join(',', Members.Intersect(Processes.Running).Select(Processes.AddressOf));
        try
        {
            await Until($"raft {string.Join(' ', words)} succeeds", async () =>
            {
                last = await Cli.Run([.. words, "--nodes", addresses, "--timeout", "20s"]);
                wasUnknown |= last.Code == ExitCode.Unknown;
                return last.Code == ExitCode.Done
                    || (wasUnknown && words[0] == "remove" && last.Code == ExitCode.NotFound);
            });
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{last}".ReplaceLineEndings(" ") + $" {late.Message}");
        }
    }

    /// <summary>Repeats a request until the node serves it.</summary>
    public async Task<JsonElement> Request(int node, HttpMethod method, string path, string body = "")
    {
        (int Status, JsonElement Body) response = default;
        await Until($"node-{node} serves {method} {path}", async () =>
            (response = await Processes.Send(node, method, path, body)).Status != 503);
        Assert.True(response.Status == 200, $"node-{node}, {method} {path}: {response}");
        return response.Body;
    }

    /// <summary>The role of each member by its name, as the leader has them.</summary>
    public async Task<Dictionary<string, string?>> Roles() =>
        (await Request(await Processes.Leader(), HttpMethod.Get, "/v1/members"))
            .Deserialize(ApiJson.Bodies.MembersBody)!.Members.ToDictionary(one => one.Node, one => one.Role);

    public async Task<bool> IsLearner(int node) => (await Roles())[$"node-{node}"] == "learner";

    /// <summary>Runs <c>raft add</c>, unless autopilot does that.</summary>
    public Task Add(int node, bool isLearner) => HasAutopilot
        ? Task.CompletedTask
        : Command(["add", $"node-{node}", nodes.AddressOf(node), .. isLearner ? (string[])["--learner"] : []]);

    /// <summary>Waits until the cluster has exactly the members, and at least three of them vote.</summary>
    public Task Settle() => Until($"the members are {string.Join(", ", Members)}", async () =>
        await Roles() is var roles && roles.Keys.Order().SequenceEqual(Members.Select(node => $"node-{node}"))
        && roles.Values.Count(role => role == "voter") >= 3
        && await Processes.Status(await Processes.Leader()) is { } leader
        && leader.Autopilot?.StartsWith("Nothing to do", StringComparison.Ordinal) != false);
}
