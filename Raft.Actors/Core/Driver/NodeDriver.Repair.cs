using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// What a node does with a state that it cannot use: it stops, or discards a damaged one and restarts.
/// <see cref="StateRepair"/> takes over after that restart.
/// </summary>
internal sealed partial class NodeDriver
{
    private const string Replacing = "this node is replacing its state";

    private StopCause _stopCause;

    /// <summary>Why the node stops, given the exception that <see cref="INodeEffects.Stop"/> has got.</summary>
    public StopCause CauseOf(Exception? failure) => failure?.GetBaseException() switch
    {
        Machines.MissingClassException or TooOldException => StopCause.WrongRelease,
        DamagedFileException => StopCause.Damage,
        _ => _stopCause,
    };

    public void StopForDamage(string reason)
    {
        _stopCause = StopCause.Damage;
        Stop(reason, null);
    }

    /// <summary>Stops the node, because its state machine has thrown on an entry.</summary>
    public void StopAt(LogEntry entry, Exception broken)
    {
        _stopCause = entry.Index <= _mark.Stored?.Digest?.Index ? StopCause.Failure : StopCause.NewEntry;
        var reason = Replay.Explain(entry, broken);
        Gate.ReportFailure(reason);
        Stop(reason, broken);
    }

    public void DiscardState(string reason, bool isReset = false)
    {
        if (Role is null)
            Discard(reason, isReset);
        else
            Then(_ => Discard(reason, isReset))(null);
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
    /// Serves a request, and begins a repair if that runs into a damaged file. This can happen before any entry is
    /// applied, because the state machine may read its files to find a command's feature level.
    /// </summary>
    private Signal? ServeUnlessDamaged(ClientCall call, ICaller caller)
    {
        var admitted = _requests.WaitingCount;
        try
        {
            return _server.Serve(call, caller);
        }
        catch (InvalidDataException broken) when (DamagedFileException.In(broken) is { } damage)
        {
            if (_requests.WaitingCount == admitted)
                _requests.Answer(caller, Requests.Refusal(call, Replacing));
            return Discard(damage.Message);
        }
    }

    /// <summary>
    /// Ends the role, and restarts the node with a new state machine. A leader names its successor, but does not wait
    /// for it: it can apply no more entries.
    /// </summary>
    public Signal? Discard(string reason, bool isReset = false)
    {
        if (_isStopped || _isSuspended || _repair.IsPending)
            return null;
        if (_repair.Begin(reason, isReset) is { } hopeless)
        {
            StopForDamage(hopeless);
            return null;
        }

        if (Role is not null)
        {
            var turn = Role.On(Resign.Instance, Now);
            Role = turn.Role;
            _output.Send(turn.Requests);
            _output.Answer(turn);
        }

        _requests.Abandon(Replacing, Now);
        Suspend(Replacing);
        _effects.Restart();
        return null;
    }
}
