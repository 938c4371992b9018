using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Security;

namespace Raft.Actors.Node;

/// <summary>
/// The behaviours of a node: Figure 4 of the paper. Each lists the messages and timers to which its role reacts. None
/// drops a message: the role of the same name in <c>Consensus/</c> decides, as in the simulation, and the actor becomes
/// the next role when that turn is durable.
/// <code>
///                 election timeout,                       votes of
///                 lost leader, TimeoutNow                 a majority
///     Follower ----------------------------> Candidate -------------> Leader
///        ^  ^                                 |  |  ^                   |
///        |  +---------------------------------+  +--+ election timeout  |
///        |     a leader, or a higher term                               |
///        +--------------------------------------------------------------+
///              a higher term, or no answers from a majority
/// </code>
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>The timer of the role. A node has one timer, for whatever is due first.</summary>
    private Signal NextTimer => _driver.Role.Wake.Signal;

    /// <summary>Until the first events of a new node are durable, it has no role.</summary>
    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case ClientCall waiting: Receive(waiting); break;
            default: AnyRole(message); break;
        }
    }

    private void Follower(object message)
    {
        switch (message)
        {
            case PeerEnvelope { Message: AppendEntries } entries: Receive(entries); break;
            case PeerEnvelope { Message: InstallSnapshot } chunk: Receive(chunk); break;
            case PeerEnvelope { Message: ReadIndexReply } confirmed: Receive(confirmed); break;
            case PeerEnvelope { Message: VoteReply } logEnd: Receive(logEnd); break;        // after lost entries
            case PeerEnvelope { Message: ReadIndexRequest } refused: Receive(refused); break;
            case PeerEnvelope { Message: TimeoutNow } transfer: Receive(transfer); break;   // to Candidate
            case Due when NextTimer is ElectionTimeout: _driver.Wake(); break;              // to Candidate
            case PeerLost lost: _driver.Receive(lost); break;                               // to Candidate
            case Due when NextTimer is Flush: _driver.Wake(); break;                        // asks for a read index
            case ClientCall forTheLeader: Receive(forTheLeader); break;                     // it answers only reads
            default: AnyRole(message); break;
        }
    }

    private void Candidate(object message)
    {
        switch (message)
        {
            case PeerEnvelope { Message: VoteReply } vote: Receive(vote); break;            // to Leader
            case PeerEnvelope { Message: AppendEntries } leader: Receive(leader); break;    // to Follower
            case PeerEnvelope { Message: InstallSnapshot } leader: Receive(leader); break;  // to Follower
            case PeerEnvelope { Message: ReadIndexRequest } refused: Receive(refused); break;
            case PeerEnvelope { Message: TimeoutNow } transfer: Receive(transfer); break;   // a new election
            case Due when NextTimer is ElectionTimeout: _driver.Wake(); break;              // a new election
            case ClientCall parked: Receive(parked); break;                                 // until there is a leader
            default: AnyRole(message); break;
        }
    }

    private void Leader(object message)
    {
        switch (message)
        {
            case ClientCall request: Receive(request); break;
            case PeerEnvelope { Message: AppendReply } acknowledged: Receive(acknowledged); break;
            case PeerEnvelope { Message: SnapshotReply } acknowledged: Receive(acknowledged); break;
            case PeerEnvelope { Message: ReadIndexRequest } read: Receive(read); break;
            case PeerEnvelope { Message: AppendEntries } newer: Receive(newer); break;      // to Follower
            case PeerEnvelope { Message: InstallSnapshot } newer: Receive(newer); break;    // to Follower
            case Due when NextTimer is Flush: _driver.Wake(); break;                        // the next batch or round
            case Due when NextTimer is CommitIndexDue: _driver.Wake(); break;
            case Due when NextTimer is HeartbeatDue: _driver.Wake(); break;     // to Follower without a majority
            default: AnyRole(message); break;
        }
    }

    /// <summary>What all roles share: the "rules for all servers" of Figure 2, and the actor's own.</summary>
    private void AnyRole(object message)
    {
        switch (message)
        {
            case PeerEnvelope { Message: RequestVote } candidate: Receive(candidate); break;
            case PeerEnvelope other: Receive(other); break;     // it is late, or has a higher term (§5.1)
            case PeerLost lost: _driver.Receive(lost); break;
            case Due: _driver.Wake(); break;
            case CampaignNow or StepDownNow or BootstrapGroup or PrepareStop: _driver.Receive((Signal)message); break;
            case StopAnnounced or PeerActive or ForeignNodesSeen or GroupSeen: _driver.Receive((Signal)message); break;
            case FetchPart fetch: _answers.Fetch(Sender, fetch); break;
            case ReleaseAnswer release: _answers.Release(Sender, release); break;
            case CallBatch batch: Receive(batch); break;
            case ListData: _setup.Background(_setup.Link.ListData, Sender); break;
            case IClientRequest plain and not ClientCall: Receive(new ClientCall(0, plain, 0)); break;
            case SendShared: _forwarded.Send(); break;
            case AnswersDue: ExpireAnswers(); break;
            case Finished finished: Finish(finished); break;
            case UnauthenticatedMessage rejected:
                _telemetry.Unauthenticated(Sender.Path.Address, rejected.HasTag);
                _driver.Gate.Dropped.WrongSecret(_setup.Peers.At(Sender.Path.Address));
                break;
            case StopNode: _driver.SaveDigest(() => Context.Parent.Tell(ReadyToStop.Instance, Self)); break;
            case Suspend: SuspendNode(); break;
            case DiscardState order: _driver.DiscardState(order.Reason); break;
            case RestartNow: RestartNode(); break;
            case CommandAnswer: break;                          // to a command of the node itself
            case Resume: break;                                 // for a suspended node
            default:
                if (!HandleStoreAnswer(message))
                    Unhandled(message);
                break;
        }
    }

    private void BecomeRole(Role role)
    {
        switch (role.Kind)
        {
            case NodeRole.Follower: Become(Follower); break;
            case NodeRole.Candidate: Become(Candidate); break;
            case NodeRole.Leader: Become(Leader); break;
            default: throw new InvalidOperationException($"no behaviour for {role.Kind}");
        }
    }
}
