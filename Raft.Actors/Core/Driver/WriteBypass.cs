using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The work that need not wait for the journal: reads, and the commit of earlier batches.</summary>
internal sealed class WriteBypass(
    INodeState node, RequestServer server, SnapshotManager snapshots, TurnOutput output, TurnObserver observer)
{
    /// <summary>Whether it is in the middle of a turn, during which no other may begin.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>
    /// Handles the part of an input that serves reads, without waiting for the journal write. Returns true if nothing
    /// is left to do, and false if the input must also be queued for a normal turn.
    /// </summary>
    public bool PassWrite(NodeInput input)
    {
        var isRead = input.Call?.Request is ClientRead read && node.Role.ServesDuringWrite(read);
        var signal = isRead ? server.Serve(input.Call!, input.Caller!)
            : input.Signal is Received received && node.Role.ServesDuringWrite(received) && node.Gate.Admits(received)
                ? received : null;
        if (signal is null)
            return isRead;                      // a read without a signal was refused
        IsBusy = true;
        var turn = node.Role.DuringWrite(signal, node.Now);
        output.Send(turn.Requests);
        output.Send(turn.Promises);
        output.Answer(turn);
        snapshots.HandleTurn(turn);
        observer.PassedWrite(signal, turn);
        IsBusy = false;
        return signal is Read or Received { Message: ReadIndexRequest };
    }

    /// <summary>
    /// Commits and applies earlier batches while the journal writes a later one. It does nothing if one of their
    /// entries may trigger a snapshot, because no snapshot can begin during a write.
    /// </summary>
    public void CommitDuringWrite(Received reply)
    {
        if (snapshots.IsDueSoon || !node.Gate.Admits(reply)
            || node.Role.CommitDuringWrite(reply, node.Now) is not { } turn)
            return;
        IsBusy = true;
        output.Send(turn.Promises);
        if (output.Apply(turn.Committed))
        {
            output.Answer(turn);
            observer.PassedWrite(reply, turn);
        }

        IsBusy = false;
    }
}
