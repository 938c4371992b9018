using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Chooses the node for the requests of a process that has one of its own: that one while it serves, and otherwise a
/// member that has just said that it serves. A request never goes to a silent member, so its outcome stays known when
/// the whole group is down. The session stays the same, so no command is applied twice.
/// </summary>
/// <param name="latest">Returns the node, or null before its start. After a restart it is another one.</param>
/// <param name="gateway">The actor that gets the answers.</param>
/// <param name="transport">The limits of messages.</param>
internal sealed class FailoverRoute(Func<OwnNode?> latest, IActorRef gateway, Transport transport)
{
    /// <summary>How often the node is looked at, and the members are asked, while requests are open.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>A member that has left so many questions without a good answer is given up.</summary>
    private const int MostUnanswered = 6;

    private readonly MemberSearch<NodeId> _search = new();
    private IPeers? _peers;
    private ClusterConfiguration? _heard;       // the members may change after the own node has stopped
    private KnownHistory? _seen;
    private TimeSpan _askAt = TimeSpan.MinValue;
    private int _unanswered;

    /// <summary>The node of this process, as of the last <see cref="FollowRestart"/>.</summary>
    public OwnNode? Own { get; private set; }

    /// <summary>The member that gets the requests in its place, or null.</summary>
    public NodeId? Member => Chosen?.Node;

    /// <summary>The history to which the sessions belong, or 0.</summary>
    public long History => _search.History;

    /// <summary>
    /// Whether the node has replaced an earlier one, and has not shown its history yet. It gets no command until then:
    /// in another history, the id of a session can be that of another client.
    /// </summary>
    public bool IsUnproven { get; private set; }

    /// <summary>The last status of the chosen member. The node's list of problems names that member.</summary>
    private NodeStatus? Chosen
    {
        get;
        set
        {
            if (field?.Node != value?.Node)
                Own?.Link.Health.ServedBy = value?.Node.Value;
            field = value;
        }
    }

    private bool GoesAround => IsUnproven || Own is { CannotServe: true };

    /// <summary>Changes to the latest node. Returns whether that is another one.</summary>
    public bool FollowRestart()
    {
        if (latest() is not { } next || ReferenceEquals(next, Own))
            return false;
        ReadHistory();
        (_heard, Own, _peers, Chosen) = (_heard ?? Own?.Link.Members, next, null, null);
        IsUnproven = History != 0;
        return true;
    }

    /// <summary>Looks at the own node, and asks the members if it cannot serve.</summary>
    /// <param name="now">The time.</param>
    /// <param name="asks">Whether a request may need another member.</param>
    /// <returns>Whether the open requests must be sent again, because another node gets them now.</returns>
    public bool Look(TimeSpan now, bool asks)
    {
        var before = (Member, IsUnproven);
        ReadHistory();
        // A replica that has moved away would keep the requests until it notices that it has no leader.
        if (Chosen is not null && Own!.Location?.Entry is { Members: var placed } && !placed.IsMember(Chosen.Node))
            (Chosen, _askAt) = (null, TimeSpan.MinValue);
        if (!GoesAround)
            (Chosen, _heard) = (null, null);
        else if (asks && now >= _askAt && (IsUnproven || Own!.HasOthers))
            Ask(now, Own!);
        return before != (Member, IsUnproven);
    }

    /// <summary>Takes the status of a member.</summary>
    /// <returns>Whether the open requests must be sent again, because they have another node or leader now.</returns>
    public bool Heard(NodeStatus status)
    {
        if (!GoesAround || _peers is null)
            return false;
        // An empty disk belongs to any epoch of its history.
        if (History == 0 && Own!.Link.History is var (id, _)
            && HistoryIdentity.NameOf(id, status.Configuration.Epoch) is var name
            && name == MemberSearch<NodeId>.HistoryOf(status))
            _search.Expect(name);
        var (before, isChosen) = (Chosen, Member == status.Node);
        var follows = Own!.LearnsHistory && Own.Location?.Entry is null;
        var fitness = _search.Judge(status, status.Node, [.. status.Configuration.Members.Keys], follows);
        if (fitness != Suitability.Foreign)
            _peers.UpdateMembers(status.Configuration);
        if (!IsUnproven && !Own.IsOut && IsNoFaster(status))
            fitness = Suitability.Stalled;
        if (isChosen && fitness is Suitability.Foreign or Suitability.Stalled)
        {
            Chosen = null;
            return true;
        }

        // The chosen member stays during an election, because it keeps the requests for the next leader. It gives way
        // to its leader, which saves two messages for each command.
        if (fitness != Suitability.Serves || !(before is null || isChosen || before.Leader == status.Node))
            return false;
        (Chosen, _heard, _unanswered) = (status, status.Configuration, 0);
        Own.Link.Heard = status.Configuration;
        return before?.Term != status.Term;
    }

    /// <summary>The connection to an address broke.</summary>
    /// <returns>Whether it was that of the chosen member.</returns>
    public bool ConnectionLost(Address address)
    {
        if (Chosen is null || _peers!.At(address) != Chosen.Node)
            return false;
        (Chosen, _askAt) = (null, TimeSpan.MinValue);
        return true;
    }

    /// <summary>Sends a request. Returns its refusal if no node can get it now.</summary>
    /// <param name="call">The request.</param>
    /// <param name="mayLeave">Whether another member may get it.</param>
    public ClientAnswer? Send(ClientCall call, bool mayLeave)
    {
        if (mayLeave && Chosen is not null)
            return SendAway(call, Chosen.Node);
        if ((Own is null ? "this process has no node of the group" : Own.EndedBecause) is { } reason)
            return Requests.Refusal(
                call, mayLeave && Own?.HasOthers != false ? $"no other member serves, and {reason}" : reason);
        if (IsUnproven && call.Request is ClientCommand or OpenSession)
            return Requests.Refusal(call, Own!.Location is { IsElsewhere: true }
                ? "the shard is on other hosts, and none of them serves now"
                : "this node has started again, and has not joined its group yet");
        Own!.Actor.Tell(call, gateway);
        return null;
    }

    /// <summary>Whether a request through this member would wait for a slow disk too.</summary>
    private bool IsNoFaster(NodeStatus member) =>
        member.Leader == Own!.Id || member.Symptoms.Any(one => one.Code == ProblemCode.DiskSlow);

    private CommandAnswer.Refused? SendAway(ClientCall call, NodeId member)
    {
        if (transport.RefusalOf(call, gateway, Own!.Actor) is { } tooLarge)
            return tooLarge;
        if (call.Shards == 0 && Own.Link.Shard is { } shard)
            call = call with { Shards = shard.Count, ShardNumber = shard.Index + 1 };
        _peers!.Send(member, call with { History = History, WantsRelay = true }, gateway);
        return null;
    }

    private void ReadHistory()
    {
        if (Own is { LearnsHistory: true, Location.Entry: { History: not 0 } placed })
        {
            Expect(HistoryIdentity.NameOf(placed.History, placed.Members.Epoch));
            (_seen, IsUnproven) = (null, true);
        }
        else if (Own?.Link.History is { Epoch: { } epoch } known && !ReferenceEquals(known, _seen))
        {
            Expect(HistoryIdentity.NameOf(known.Id, epoch));
            (_seen, IsUnproven) = (known, false);
        }
    }

    private void Expect(long history)
    {
        if (history != History)
            (Chosen, _heard) = (null, null);
        _search.Expect(history);
    }

    private void Ask(TimeSpan now, OwnNode own)
    {
        _askAt = now + Interval;
        if (Chosen is not null && ++_unanswered > MostUnanswered)
            Chosen = null;
        _peers ??= own.Peers.ForClient();
        IEnumerable<NodeId> asked;
        if (Chosen is { Leader: { } leader })
            asked = [Chosen.Node, leader];
        else
        {
            List<ClusterConfiguration> known = [.. own.Known, _heard ?? ClusterConfiguration.Empty];
            known.ForEach(_peers.UpdateMembers);
            asked = _search.Candidates(known.SelectMany(one => one.Members.Keys));
        }

        foreach (var member in asked.Distinct().Where(member => member != own.Id))
            _peers.Send(member, GetStatus.Instance, gateway);
    }
}
