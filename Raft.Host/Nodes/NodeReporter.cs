using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Autopilot;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Host.Output;

namespace Raft.Host.Nodes;

/// <summary>
/// Logs the changes of a node: its role, term and leader, the members, and which peers it can reach.
/// </summary>
internal sealed class NodeReporter(
    NodeLog log, Func<string, string?> nameAt, string? address, Action<LeadershipChanged> onChange) : UntypedActor
{
    private readonly PeerLines _peers = new(log);
    private ClusterConfiguration? _members;
    private LeadershipChanged? _before;
    private string? _lastLine;

    /// <summary>Starts to report.</summary>
    /// <param name="system">The system of the node.</param>
    /// <param name="log">Its console.</param>
    /// <param name="nameAt">Returns the name of the peer at a remoting address, host:port, or null.</param>
    /// <param name="address">The node's own remoting address, or null if autopilot adds it.</param>
    /// <param name="onChange">Also gets every change of role, term or leader.</param>
    public static void Attach(
        ActorSystem system, NodeLog log, Func<string, string?> nameAt, string? address,
        Action<LeadershipChanged> onChange)
    {
        var reporter = system.ActorOf(Props.Create(() => new NodeReporter(log, nameAt, address, onChange)), "reporter");
        system.EventStream.Subscribe(reporter, typeof(DataOpened));
        system.EventStream.Subscribe(reporter, typeof(ConfigurationChanged));
        system.EventStream.Subscribe(reporter, typeof(LeadershipChanged));
        system.EventStream.Subscribe(reporter, typeof(AutopilotDecision));
        system.EventStream.Subscribe(reporter, typeof(AssociationEvent));
        system.EventStream.Subscribe(reporter, typeof(ConnectFailed));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LeadershipChanged change:
                onChange(change);
                if (IsNew(change, _before) && Describe(change, address) is var line && line != _lastLine)
                {
                    log.Line(KindOf(change), line, ("term", change.Term), ("leader", change.Leader?.Value));
                    _lastLine = line;
                }
                _before = change;
                break;
            case DataOpened opened:
                log.Line(LogEventId.DataOpened, $"{opened}", ("data", opened.Place), ("index", opened.LastIndex));
                break;
            case ConfigurationChanged change:
                if (_members is not null && Describe(change.Members) is var members && members != Describe(_members))
                    log.Line(LogEventId.Members, $"members: {members}", ("members", members));
                _members = change.Members;
                break;
            case AutopilotDecision { Order: { } order } decision:
                log.Line(LogEventId.Autopilot, decision.Reason, ("action", order.Action));
                break;
            case AssociationEvent happened:
                ReportPeer(happened.RemoteAddress, happened);
                break;
            case ConnectFailed failed:
                ReportPeer(failed.Remote, failed);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>
    /// Whether to log a change: not if a follower has no leader because of a planned election, or had none before.
    /// </summary>
    internal static bool IsNew(LeadershipChanged change, LeadershipChanged? before) =>
        change is not { Role: NodeRole.Follower, Leader: null }
        || (!change.IsPlanned && before is { Leader: not null } or { IsPlanned: true })
        || change.IsMember != (before?.IsMember ?? true);

    internal static LogEventId KindOf(LeadershipChanged change) => change.Role switch
    {
        _ when !change.IsMember && change.Leader is null => LogEventId.NoMember,
        NodeRole.Candidate when change.IsPreVote => LogEventId.PreVote,
        NodeRole.Leader => LogEventId.ElectionWon,
        NodeRole.Candidate => LogEventId.ElectionStarted,
        _ => change.Leader is null ? LogEventId.LeaderLost : LogEventId.Follows,
    };

    private static string Describe(ClusterConfiguration members) => string.Join(
        ", ", members.Members.Keys.Select(node => members.IsVoter(node) ? $"{node}" : $"{node} (learner)"));

    internal static string Describe(LeadershipChanged change, string? address) =>
        $"term {change.Term}: {change.Node} " + change.Role switch
        {
            _ when !change.IsMember && change.Leader is null =>
                (change.Term == 0 ? "is not a member of the cluster yet. " : "was removed from the cluster. ")
                + (address is null
                    ? "Autopilot adds it"
                    : $"To add it: {ProgramName.Typed} add {change.Node} {address}"),
            NodeRole.Leader => "leads",
            NodeRole.Candidate when change.IsPreVote => "has no leader and starts a pre-vote",
            NodeRole.Candidate => "starts an election",
            _ when change.Leader is { } leader => $"follows {leader}",
            _ => "has no leader",
        };

    private void ReportPeer(Address address, object happened)
    {
        var at = $"{address.Host}:{address.Port}";
        var member = _members?.Members.Values.FirstOrDefault(member => member.Place == at);
        if ((member?.Node.Value ?? nameAt(at)) is { } peer)
            _peers.Report(peer, at, happened);
    }
}
