using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>Requests that are sent at the same time. Each may be sent several times.</summary>
/// <param name="Requests">The request for each node.</param>
internal sealed record FoundingRound(IReadOnlyDictionary<KnownNode, IClientRequest> Requests)
{
    /// <summary>The answers that have arrived in time. Whoever sends the requests adds them.</summary>
    public Dictionary<KnownNode, ClientAnswer> Answers { get; } = [];

    public Dictionary<KnownNode, T> AnswersOf<T>()
        where T : ClientAnswer =>
        Answers.Where(one => one.Value is T).ToDictionary(one => one.Key, one => (T)one.Value);
}

/// <summary>
/// The order to found groups, in pure code: it checks all members, allows them to found, and waits until they have.
/// The nodes then follow the rule of <c>raft.founders = all</c>, or autopilot's. So two orders at once are safe, and so
/// is a crash at any step: the order itself stores nothing and elects nobody.
/// </summary>
/// <param name="groups">All groups of the process that takes the order.</param>
/// <param name="only">The groups, sets and shards to found beside existing data; empty for a new cluster.</param>
/// <param name="isDryRun">Whether to end after the check.</param>
internal sealed class BootstrapRequest(
    IReadOnlyList<KnownGroup> groups, IReadOnlyCollection<string> only, bool isDryRun)
{
    /// <summary>Why the order was refused, or null. A refused order has changed nothing.</summary>
    public string? Refusal { get; private set; }

    /// <inheritdoc cref="FoundingCheck.Command"/>
    public string? Command { get; private set; }

    /// <summary>The kind of the <see cref="Refusal"/>.</summary>
    public BootstrapRefusal Reason { get; private set; }

    /// <summary>The groups and their hosts, once the order has succeeded.</summary>
    public BootstrapResult? Result { get; private set; }

    /// <summary>A node that the order still waits for, with the reason; null before it waits.</summary>
    public (KnownNode Node, string Reason)? Awaited { get; private set; }

    /// <summary>
    /// The steps. Each needs its answers before the next one is read. They end with a <see cref="Refusal"/> or a
    /// <see cref="Result"/>; the caller sets the time limit.
    /// </summary>
    public IEnumerable<FoundingRound> Rounds()
    {
        var asking = Round(groups.SelectMany(group => group.Nodes), _ => GetStatus.Instance);
        yield return asking;
        var statuses = asking.AnswersOf<NodeStatus>();

        // Any node can list the folders of its whole process.
        var able = statuses.Keys.Where(node => statuses[node].Founding is not null);
        var listing = Round(able.DistinctBy(node => node.Place), _ => ListData.Instance);
        yield return listing;

        var check = new FoundingCheck(groups, only, statuses, listing.AnswersOf<HostData>());
        (Refusal, Command, Reason) = (check.Refusal(), check.Command, check.Reason());
        if (Refusal is not null)
            yield break;
        foreach (var round in isDryRun ? [] : Found(check.Chosen(), statuses))
            yield return round;
        Result = check.Result();
    }

    private static FoundingRound Round(IEnumerable<KnownNode> nodes, Func<KnownNode, IClientRequest> request) =>
        new(nodes.ToDictionary(node => node, request));

    /// <summary>
    /// A leader is not enough. Until every member has stored the disks of all, two emptied nodes could elect a member
    /// that lacks acknowledged writes.
    /// </summary>
    private static string? WhyNotDone(NodeStatus? status)
    {
        if (status is null)
            return "It does not respond.";
        if (status.Problem() is { } problem)
            return problem;
        var isComplete = status is { AreMembersCommitted: true, Configuration: { Target: null, IsJoint: false } }
            && status.Configuration.IsMember(status.Node)
            && status.Configuration.Members.Values.All(member => member.Incarnation != 0);
        return isComplete ? null : "It does not know the disks of all members yet.";
    }

    private IEnumerable<FoundingRound> Found(List<KnownGroup> chosen, Dictionary<KnownNode, NodeStatus> checkedAs)
    {
        var nodes = chosen.SelectMany(group => group.Nodes).ToList();
        yield return Round(nodes, node => new AllowFounding(checkedAs[node].Founding!.Disk));
        while (nodes.Count > 0)
        {
            var round = Round(nodes, _ => GetStatus.Instance);
            yield return round;
            var statuses = round.AnswersOf<NodeStatus>();
            var unfinished = nodes.FindAll(node => WhyNotDone(statuses.GetValueOrDefault(node)) is not null);
            // Most nodes of a placed shard stay empty. Those never vote, so its leader alone can tell.
            var done = nodes.Except(unfinished).Where(node => statuses[node].Role == NodeRole.Leader)
                .Select(node => node.Group).Intersect(chosen.Where(group => group.IsPlaced).Select(group => group.Name))
                .ToHashSet();
            unfinished.RemoveAll(node => done.Contains(node.Group));
            // A silent node is the likely reason why the others wait.
            if (unfinished.MinBy(statuses.ContainsKey) is { } first)
                Awaited = (first, WhyNotDone(statuses.GetValueOrDefault(first))!);
            var remaining = unfinished.Select(node => node.Group).ToHashSet();
            nodes = nodes.FindAll(node => remaining.Contains(node.Group));
        }
    }
}
