using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The end of a node whose state is damaged. <see cref="StateRepair"/> continues after its restart.</summary>
internal sealed partial class NodeDriver
{
    public void DiscardState(string reason)
    {
        if (Role is null)
            Discard(reason);
        else
            Then(_ => Discard(reason))(null);
    }

    public bool Repairs(Exception failure)
    {
        if (DamagedFileException.In(failure) is not { } damage)
            return false;
        if (damage.IsImage)
            Then(_ => _snapshots.ReplaceDamaged(damage))(null);
        else
            DiscardState(damage.Message);
        return true;
    }

    /// <summary>
    /// Ends the role, and restarts the node with a new state machine. A leader names its successor, but does not wait
    /// for it: it can apply no more entries.
    /// </summary>
    private Signal? Discard(string reason)
    {
        if (_isStopped || _isSuspended || _repair.IsPending)
            return null;
        if (_repair.Begin(reason) is { } hopeless)
        {
            Stop(hopeless, null);
            return null;
        }

        if (Role is not null)
        {
            var turn = Role.On(Resign.Instance, Now);
            Role = turn.Role;
            Send(turn.Requests);
            Answer(turn);
        }

        const string Refusal = "this node is replacing its state";
        _requests.Abandon(Refusal, Now);
        Suspend(Refusal);
        _effects.Restart();
        return null;
    }
}
