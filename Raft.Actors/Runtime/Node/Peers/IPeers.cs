using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>Sends messages to the other nodes. It never reports a lost message, because Raft sends it again.</summary>
internal interface IPeers
{
    /// <summary>Updates the members and their addresses.</summary>
    void UpdateMembers(ClusterConfiguration configuration);

    /// <summary>
    /// Stores the actor of a sender, so that it can get an answer although the configuration does not have it, or has
    /// another address. A new node needs this: it has no configuration yet when the leader sends it the log. A node
    /// that was stopped needs it too: the leader may have another address since.
    /// </summary>
    void RecordSender(NodeId from, IActorRef at)
    {
    }

    /// <summary>Whether Akka.Remote blocks all messages to a member until a restart. Any thread may ask.</summary>
    bool IsQuarantined(NodeId member) => false;

    /// <summary>Sends a message to a node.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="message">A <see cref="PeerEnvelope"/>, or a client's request to forward.</param>
    /// <param name="sender">The actor that gets the answer.</param>
    void Send(NodeId to, object message, IActorRef sender);

    /// <summary>The same network for a client, which runs on another thread than the node.</summary>
    IPeers ForClient() => this;

    /// <summary>The node at a transport address, or null if there is none.</summary>
    NodeId? At(Address address);
}
