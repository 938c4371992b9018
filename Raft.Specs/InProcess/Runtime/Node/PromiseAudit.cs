using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// Compares each promise of a node with its disk when the node sends it. The events that make a promise true must be
/// durable.
/// </summary>
internal sealed class PromiseAudit(VirtualWorld world)
{
    private readonly Dictionary<NodeId, (ActorSystem System, string PersistenceId)> _nodes = [];

    private readonly Dictionary<NodeId, Reading> _read = [];

    public int Checked { get; private set; }

    /// <summary>The promises without durable events.</summary>
    public List<string> Broken { get; } = [];

    /// <summary>Starts to check a node. Its ActorSystem deserializes the records on its disk.</summary>
    public void Watch(NodeId node, ActorSystem system, string persistenceId) => _nodes[node] = (system, persistenceId);

    /// <summary>The ledger that the node would recover after a restart.</summary>
    public Ledger OnDisk(NodeId node)
    {
        var (system, id) = _nodes[node];
        var reader = (ExtendedActorSystem)system;
        var journal = world.Disk.Journal(id);
        var snapshot = journal.Snapshots.Count > 0 ? journal.Snapshots.Values[^1] : null;
        var since = snapshot?.Metadata.SequenceNr ?? 0;
        if (!_read.TryGetValue(node, out var read) || read.Snapshot != snapshot
            || read.Number > journal.HighestSequenceNr)
        {
            read = new Reading(snapshot, since, new Ledger());
            if (snapshot is not null)
                read.Ledger.Apply((LedgerSnapshot)snapshot.Payload(reader));
        }

        for (var i = FirstAfter(journal.Events.Keys, read.Number); i < journal.Events.Count; i++)
            read.Ledger.Apply((RaftEvent)journal.Events.Values[i].Payload(reader));
        _read[node] = read with { Number = Math.Max(since, journal.HighestSequenceNr) };
        return read.Ledger;
    }

    /// <summary>Checks a message from a node to a peer.</summary>
    public void Sent(NodeId node, PeerEnvelope envelope)
    {
        switch (envelope.Message)
        {
            case VoteReply { Granted: true, PreVote: false } vote:
                Check(node, envelope, ledger => ledger.Term == vote.Term && ledger.VotedFor == envelope.To);
                break;
            case RequestVote { PreVote: false } stand:
                Check(node, envelope, ledger => ledger.Term == stand.Term && ledger.VotedFor == node);
                break;
            case AppendReply { Success: true } reply:
                Check(node, envelope, ledger => ledger.Term == reply.Term && ledger.Log.LastIndex >= reply.MatchIndex);
                break;
            case SnapshotReply { Installed: true } reply:
                Check(node, envelope, ledger => ledger.Log.LastIndex >= reply.SnapshotIndex);
                break;
            default:
                break;
        }
    }

    private void Check(NodeId node, PeerEnvelope envelope, Func<Ledger, bool> holds)
    {
        Checked++;
        var ledger = OnDisk(node);
        if (!holds(ledger))
        {
            Broken.Add($"{world.Now}: {node} sends {envelope.Message} to {envelope.To}, but its disk has"
                + $" term {ledger.Term}, vote {ledger.VotedFor?.Value ?? "none"}, {ledger.Log.LastIndex} entries");
        }
    }

    private static int FirstAfter(IList<long> numbers, long number)
    {
        var first = numbers.Count;
        while (first > 0 && numbers[first - 1] > number)
            first--;
        return first;
    }

    /// <summary>The ledger on a disk, from a snapshot and the events up to a number.</summary>
    private sealed record Reading(StoredSnapshot? Snapshot, long Number, Ledger Ledger);
}
