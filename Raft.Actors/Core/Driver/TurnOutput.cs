using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Carries out the parts of a turn. <see cref="NodeDriver"/> decides their order.</summary>
internal sealed class TurnOutput(
    NodeDriver node, INodeEffects effects, Requests requests, RequestServer server, SnapshotManager snapshots,
    TurnObserver observer)
{
    private ClusterConfiguration? _members;

    public void Answer(Turn turn)
    {
        foreach (var (ticket, outcome) in turn.Answers)
            requests.Answer(ticket, outcome, node.Now);
        foreach (var grant in turn.Reads)
            server.Reads.Add(grant.Ticket);
    }

    /// <summary>Reports new members and their addresses before the node sends them messages.</summary>
    public void UpdateMembers()
    {
        var members = node.Role.Replica.Lost.MarkedMembers;
        if (ReferenceEquals(_members, members))
            return;
        _members = members;
        effects.UpdateMembers(_members);
    }

    /// <summary>
    /// Applies entries in order. If the state machine throws, its state is unknown: the node stops, or replaces it.
    /// </summary>
    public bool Apply(IReadOnlyList<CommittedEntry> committed)
    {
        foreach (var (entry, ticket) in committed)
        {
            observer.Applies(entry, ticket);
            node.Comparison.Before(entry);
            if (node.Applier.TryApply(entry, out var answer) is { } broken)
            {
                if (DamagedFileException.In(broken) is { } damage)
                    node.Discard(damage.Message);
                else
                    node.StopAt(entry, broken);
                return false;
            }

            node.Replay.Applied(entry);
            observer.Applied(entry, answer);
            if (ticket != 0)
                requests.Answer(ticket, DiskRoom.AnswerFor(answer), node.Now);
            snapshots.Applied(entry);
        }

        return true;
    }

    public void Send(IReadOnlyList<Outbound> messages)
    {
        for (var i = 0; i < messages.Count; i++)
            effects.Send(messages[i].To, node.Comparison.WithReports(messages[i].To, messages[i].Message));
    }
}
