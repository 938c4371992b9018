using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;
using Raft.Actors.Timing;

namespace Raft.Actors.Node;

/// <summary>
/// Delivers the messages of each <see cref="Bundle"/>, with the senders that they would have had on their own.
/// </summary>
internal sealed class BundleReader : UntypedActor
{
    /// <summary>Its name below <c>/system</c>. Other hosts know it, so it never changes.</summary>
    public const string Name = "raft-bundles";

    private const int MostSenders = 1 << 16;

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));

    // Akka.Remote's own cache of paths is too small for a thousand groups.
    private readonly Dictionary<(Address Host, string Group, string Caller), IActorRef> _senders = [];
    private readonly ActorCache _nodes = new();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Bundle bundle:
                foreach (var item in bundle.Items)
                    Deliver(item);
                break;
            case UnauthenticatedMessage:
                Refuse("its tag is missing or wrong. Use the same raft.secret on all nodes");
                break;
            default: Unhandled(message); break;
        }
    }

    private void Deliver(BundleItem item)
    {
        if (!NodeId.IsValid(item.Group) || !RaftCodec.Travels(item.Manifest))
        {
            Refuse("this version does not know its type, or its group has no valid name");
            return;
        }

        try
        {
            // An entry in the log of one group must not keep the whole bundle in memory.
            var bytes = MemoryMarshal.TryGetArray(item.Message, out var part) ? part : item.Message.ToArray();
            Deliver(item, RaftCodec.DecodeRented(item.Manifest, bytes));
        }
        catch (UnreadableMessageException unreadable)
        {
            Refuse(unreadable.Message);
        }
    }

    private void Deliver(BundleItem item, object message)
    {
        switch (message)
        {
            case PeerEnvelope or IClientRequest:
                NodeOf(item.Group).Tell(message, SenderOf(item.Group, item.Caller));
                break;
            case ClientReturn or ReturnBatch or NodeStatus when item.Caller.StartsWith('/'):
                _system.Provider.ResolveActorRef(_system.Provider.DefaultAddress + item.Caller)
                    .Tell(message, SenderOf(item.Group, ""));
                break;
            default: Refuse($"a bundle cannot have a {message.GetType().Name}"); break;
        }
    }

    private IActorRef NodeOf(string group) => _nodes.Find(group)
        ?? _nodes.Add(group, _system.Guardian.GetChild([RaftGuardian.NameOf(group), RaftGuardian.NodeName]));

    /// <summary>The caller, or without one the other host's node of the group.</summary>
    private IActorRef SenderOf(string group, string caller)
    {
        var host = Sender.Path.Address;
        if (_senders.TryGetValue((host, group, caller), out var known))
            return known;
        var path = caller.Length == 0 ? RemotePeers.LocalPath(group) : caller;
        var sender = _system.Provider.ResolveActorRef(path[0] == '/' ? host + path : path);
        if (_senders.Count >= MostSenders)
            _senders.Clear();
        if (sender.IsRemote() && !caller.Contains("/temp/", StringComparison.Ordinal))
            _senders[(host, group, caller)] = sender;
        return sender;
    }

    private void Refuse(string reason)
    {
        if (_throttle.Allows(Sender.Path.Address))
            Context.GetLogger().Warning("Drops a message from {0}: {1}", Sender.Path.Address, reason);
    }
}
