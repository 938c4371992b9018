using Akka.Remote;
using Raft.Actors.Remoting;

namespace Raft.Host.Nodes;

/// <summary>Logs whether each peer can be reached. Every attempt is reported, and the log has what is new.</summary>
/// <param name="log">The node's console.</param>
internal sealed class PeerLines(NodeLog log)
{
    // By address: the causes that were logged since it was last reached.
    private readonly Dictionary<string, HashSet<ConnectCause>> _causes = [];

    /// <summary>Handles an event of Akka.Remote or of the transport.</summary>
    public void Report(string peer, string at, object happened)
    {
        var isFirst = _causes.TryAdd(at, []);
        var causes = _causes[at];
        switch (happened)
        {
            // That a peer connects to this node does not show that this node can connect to it.
            case AssociatedEvent { IsInbound: true } when causes.Any(cause => cause is not ConnectCause.Closed):
                break;
            case AssociatedEvent when isFirst || causes.Count > 0:
                causes.Clear();
                log.Line(LogEventId.PeerReached, $"{peer} is reachable", ("peer", peer), ("address", at));
                break;
            case ConnectFailed failed:
                Lost(failed.Cause, failed.Reason);
                break;
            case AssociationErrorEvent failed when causes.Count == 0:
                Lost(ConnectCause.Closed, failed.Cause.GetBaseException().Message);
                break;
            case DisassociatedEvent when causes.Count == 0:
                Lost(ConnectCause.Closed, "the connection was closed, or was silent for too long");
                break;
            default:
                break;
        }

        void Lost(ConnectCause cause, string reason)
        {
            if (causes.Add(cause))
                log.Line(
                    LogEventId.PeerLost, $"{peer} cannot be reached at {at}: {reason}", ("peer", peer),
                    ("address", at), ("reason", cause.ToString().ToLowerInvariant()));
        }
    }
}
