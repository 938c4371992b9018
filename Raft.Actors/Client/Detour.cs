using System.Globalization;
using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>This process's latest node of a group.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Actor">Its guardian.</param>
/// <param name="Client">Its client, which never leaves it.</param>
/// <param name="Peers">The network to the other members.</param>
internal sealed record OwnNode(NodeId Id, IActorRef Actor, RaftClient Client, IPeers Peers)
{
    public NodeLink Link => Client.Link!;

    /// <summary>Whether it knows a history, and another member that may have it.</summary>
    public bool HasOthers =>
        Link is { History: not null, Members: { } known } && known.Members.Keys.Any(one => one != Id);
}

/// <summary>
/// Chooses the node for the requests of a process that has one of its own: that one while it serves, and otherwise a
/// member that has just said that it serves the same history. A request never goes to a silent member, so its outcome
/// stays known when the whole group is down. The session stays the same, so no command is applied twice.
/// </summary>
/// <param name="latest">Returns the node. After a restart in this process it is another one.</param>
internal sealed class Detour(Func<OwnNode> latest)
{
    /// <summary>How often the node is looked at, and the members are asked, while requests are open.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>A member that has left so many questions without a good answer is given up.</summary>
    private const int MostUnanswered = 6;

    private const string Stopped = "this node has stopped";

    private OwnNode _own = latest();
    private IPeers? _peers;
    private NodeStatus? _member;                // the last status of the chosen member
    private ClusterConfiguration? _heard;       // the members may change after the own node has stopped
    private TimeSpan _askAt = TimeSpan.MinValue;
    private long _history;
    private int _unanswered;

    /// <summary>Looks at the own node, and asks the members if it cannot serve.</summary>
    /// <returns>Whether the open requests must be sent again, because another node gets them now.</returns>
    public bool Look(TimeSpan now, IActorRef gateway)
    {
        var (own, member) = (_own, _member);
        if (_own.Link.CannotServe && latest() is var next && next != _own)
            (_own, _peers, _member, _heard) = (next, null, null, null);
        if (!_own.Link.CannotServe)
            (_member, _heard) = (null, null);
        else if (now >= _askAt && _own.HasOthers)
            Ask(now, gateway);
        return !ReferenceEquals(own, _own) || (member is not null && _member is null);
    }

    /// <summary>Takes the status of a member.</summary>
    /// <returns>Whether the open requests must be sent again, because they have another node or leader now.</returns>
    public bool Heard(NodeStatus status)
    {
        if (!_own.Link.CannotServe || _peers is null)
            return false;
        var (before, isChosen) = (_member, _member?.Node == status.Node);
        // An empty disk belongs to any epoch of its history.
        var name = _own.Link.History is var (id, epoch)
            ? HistoryIdentity.NameOf(id, epoch ?? status.Configuration.Epoch)
            : 0;
        if (status.History != name.ToString("x16", CultureInfo.InvariantCulture) || status.Serving.IsStalled)
        {
            _member = isChosen ? null : _member;
            return isChosen;
        }

        // The chosen member stays during an election, because it keeps the requests for the next leader.
        if (status.Leader is null || !status.Configuration.IsMember(status.Node) || (before is not null && !isChosen))
            return false;
        (_member, _history, _heard, _unanswered) = (status, name, status.Configuration, 0);
        return before?.Term != status.Term;
    }

    /// <summary>The connection to an address broke.</summary>
    /// <returns>Whether it was that of the chosen member.</returns>
    public bool ConnectionLost(Address address)
    {
        if (_member is null || _peers!.At(address) != _member.Node)
            return false;
        (_member, _askAt) = (null, TimeSpan.MinValue);
        return true;
    }

    /// <summary>Sends a request. Returns its refusal if no node can get it now.</summary>
    public ClientAnswer? Send(ClientCall call, IActorRef gateway, Transport transport)
    {
        if (_member is null && !_own.Link.Stopped.IsCompleted)
            _own.Actor.Tell(call, gateway);
        else if (_member is null)
            return Requests.Refusal(call, $"no other member serves, and {_own.Client.EndedBecause ?? Stopped}");
        else if (transport.FrameBytes > 0 && transport.RefusalOf(call, gateway, _own.Actor) is { } tooLarge)
            return tooLarge;
        else
            _peers!.Send(_member.Node, call with { History = _history }, gateway);
        return null;
    }

    private void Ask(TimeSpan now, IActorRef gateway)
    {
        _askAt = now + Interval;
        if (_member is not null && ++_unanswered > MostUnanswered)
            _member = null;
        _peers ??= _own.Peers.ForClient();
        ClusterConfiguration[] known = [_own.Link.Members!, _heard ?? ClusterConfiguration.Empty];
        Array.ForEach(known, _peers.UpdateMembers);
        var asked = _member is null ? known.SelectMany(one => one.Members.Keys).Distinct() : [_member.Node];
        foreach (var member in asked.Where(member => member != _own.Id))
            _peers.Send(member, GetStatus.Instance, gateway);
    }
}
