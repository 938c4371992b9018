using System.CommandLine;
using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary><c>raft add NODE ADDRESS</c>.</summary>
internal sealed class AddVerb : MembershipVerb
{
    private const string GoesOn = "The change goes on, and both nodes log its progress";
    private const int LooksForAReport = 15;

    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _node = new("NODE") { Description = "Its name (raft.node in its configuration)" };

    private readonly Argument<string> _address = new("ADDRESS")
    {
        Description = "Its address for the other nodes, host:port",
    };

    private readonly Option<bool> _learner = new("--learner")
    {
        Description = "Keep it a learner: it gets the log and does not vote",
    };

    private readonly Option<int?> _priority = new("--priority")
    {
        Description = "Priority in elections: 0 (leads only if no other can) to 100 (default: 1)",
        HelpName = "N",
    };

    private readonly Option<string?> _replace = new("--replace")
    {
        Description = "For a set of shards: take over this member's shards, with its roles and priorities, and remove "
            + "it. After a lost disk, name NODE itself",
        HelpName = "MEMBER",
    };

    public AddVerb()
        : base(
            "add",
            "Add a member. It is a learner until it has the log, and then a voter. For a member that has lost its "
                + "disk, this replaces the disk.",
            "raft add node-4 127.0.0.1:9004             # it runs with --join",
            "raft add node-4 127.0.0.1:9004 --learner   # a copy without a vote",
            "raft add node-4 127.0.0.1:9004 --timeout 30m   # for a large state",
            "raft add node-4 10.0.0.4:9101 --replace node-1 --nodes shop:8101/raft --group bank   # for all its shards")
    {
        Add(_node);
        Add(_address);
        Add(_learner);
        Add(_priority);
        Add(_replace);
    }

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var (node, role) = (line.GetValue(_node)!, line.GetValue(_learner) ? "learner" : "voter");
        var address = HostNames.WithPortInAscii(line.GetValue(_address)!);
        if (Set is { } set)
        {
            var (given, priority) = (line.GetValue(_learner) ? role : null, line.GetValue(_priority));
            return await ChangeSet(
                line, set, node, new(node, address, given, priority, line.GetValue(_replace)), cancel);
        }

        if (line.GetValue(_replace) is not null)
            throw new UsageException("--replace is for a set of shards. For one group, use raft add and raft remove");
        var member = new MemberBody(node, address, role, line.GetValue(_priority));
        var before = new ClusterView(await cluster.GetStatus(cancel)).Find(node);
        var clock = Stopwatch.StartNew();
        var answer = await SetMember(cluster, member, cancel);

        // A server limits the time of a request, but the change goes on, and a large state can take much longer.
        for (var looks = 0; IsOpen() && clock.Elapsed + LookEvery < TimeoutOf(line); looks++)
        {
            await Task.Delay(LookEvery, cancel);
            var leader = await LeaderOf(cluster, cancel);
            if (leader is not null && (leader.Peers.FirstOrDefault(one => one.Node == node)?.Role ?? role) == role)
            {
                // Only the leader can confirm the change. A member that was removed meanwhile must stay so.
                if (leader.Node == node || leader.Peers.Any(one => one.Node == node))
                    answer = await SetMember(cluster, member, cancel) is { Ok: true } done ? done : answer;
                break;
            }

            if (looks % LooksForAReport != 0)
                continue;
            if (await Misfit(cluster, node, cancel) is not null)
                break;
            if (Progress(cluster, leader, node, before) is { } soFar)
                WriteError(line, soFar);
        }

        if (!IsOpen() || Progress(cluster, await LeaderOf(cluster, cancel), node, before) is not { } progress)
            return Report(line, answer, output => output.WriteLine(Done(member, answer, before)));

        WriteError(line, await Misfit(cluster, node, cancel) ?? progress);
        return ExitCode.Unknown;

        bool IsOpen() => answer.Problem.Outcome == "unknown" && !answer.IsForeign;
    }

    private static async Task<StatusBody?> LeaderOf(ClusterClient cluster, CancellationToken cancel) =>
        (await cluster.GetMemberStatus(cancel)).Nodes.FirstOrDefault(view => view.Status?.Role == "leader")?.Status;

    /// <summary>Why the member stays a learner until it gets another release, or null.</summary>
    private static async Task<string?> Misfit(ClusterClient cluster, string node, CancellationToken cancel) =>
        !cluster.IsEmbedded ? null : (await cluster.GetProblems(cancel)).Collected
            .SelectMany(status => status.Problems ?? [])
            .Where(problem => problem.Member == node && problem.Code == ProblemCode.TablesIncompatible.Name())
            .Select(problem => $"{node} stays a learner until it runs another release. {problem.Message}")
            .FirstOrDefault();

    /// <summary>Says what the leader has verified, and no more.</summary>
    private static string Done(MemberBody member, HttpAnswer answer, PeerBody? before) =>
        answer.Read(ApiJson.Bodies.MembersBody).Result switch
        {
            MemberEvidence.Moved => $"{member.Node} has the address {member.Address} now. Start it there with its "
                + "data. If it has lost its disk, start it empty, and run this command again",
            MemberEvidence.Changed => $"{member.Node} has the priority {member.Priority ?? 1} now",
            null when member.Role == "voter" && before?.Role == "voter" =>
                $"{member.Node} is listed as a voter at {member.Address}, but the leader's version does not check "
                + $"whether it works. If it stays without data, {CommandLine.ProgramName} remove it and add it again",
            _ => $"{member.Node} added as {member.Role}",
        };

    /// <summary>The progress of the change, from the leader; null if it is not known.</summary>
    /// <param name="cluster">The nodes.</param>
    /// <param name="leader">The status of their leader, or null.</param>
    /// <param name="node">The member.</param>
    /// <param name="before">The member before the change; null for a new one.</param>
    private static string? Progress(ClusterClient cluster, StatusBody? leader, string node, PeerBody? before)
    {
        var join = cluster.IsEmbedded ? "raft:join=true" : "--join";
        return leader?.Peers.FirstOrDefault(peer => peer.Node == node) switch
        {
            null => null,
            _ when leader.OtherHistories?.Contains(node) == true =>
                $"{node} has the data of another history, so {leader.Node} ignores it. Stop it, move its data folder "
                + $"aside, and start it with {join}. To undo the change: {CommandLine.ProgramName} remove {node}",
            { LastHeardMs: null } peer when before is null && leader.Peers.FirstOrDefault(one => one.Node != node
                && HostNames.PlaceOf(one.Address) == HostNames.PlaceOf(peer.Address)) is { } other =>
                $"{node} is a {peer.Role} now, but does not respond at {peer.Address}, which is the address of "
                + $"{other.Node}. If you meant that member: {CommandLine.ProgramName} remove {node}, and then "
                + $"{CommandLine.ProgramName} add {other.Node} {other.Address}",
            { LastHeardMs: null } peer when before is not null
                && (before.Role != "learner" || HostNames.PlaceOf(before.Address) != HostNames.PlaceOf(peer.Address)) =>
                $"{node} has the address {peer.Address} now, but {leader.Node} cannot reach it there. "
                + $"Start it there with its data. To undo the change: {CommandLine.ProgramName} add {node} "
                + before.Address + (before.Role == "learner" ? " --learner" : ""),
            { LastHeardMs: null } peer =>
                $"{node} is a {peer.Role} now, but {leader.Node} cannot reach it at {peer.Address}. "
                + $"Start it there with {join}, and it becomes a voter. "
                + $"To undo the change: {CommandLine.ProgramName} remove {node}",
            { SnapshotPercent: { } percent } peer =>
                $"{node} is a {peer.Role} now, and has received {percent} % of the state"
                + $"{(percent == 100 ? ", which it is installing" : "")}. {GoesOn}",
            { MatchIndex: null or 0 } peer when leader.SnapshotIndex > 0 =>
                $"{node} is a {peer.Role} now, and waits for the state, which {leader.Node} must write first. {GoesOn}",
            var peer =>
                $"{node} is a {peer.Role} now and has {peer.MatchIndex ?? 0} of {leader.LastIndex} entries. "
                + "It becomes a voter when it has them all. Its release must also work on them: see the status.",
        };
    }
}
