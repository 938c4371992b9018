using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>The timers and effects that a leader has applied.</summary>
/// <param name="Agenda">The timers and effects.</param>
/// <param name="ClockMs">The cluster's time now.</param>
/// <param name="UtcAheadMs">The time of day minus the cluster's time; null if it stands still or has no timer.</param>
internal sealed record AgendaChanged(Agenda Agenda, long ClockMs, long? UtcAheadMs = null)
    : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;

/// <summary>
/// Passes on what a <see cref="RaftMachine{TState}"/> has applied: its steps to the feeds, and its timers and effects
/// to an actor that lives as long as the node leads.
/// </summary>
internal sealed class MachineOutlet(INodeState node, MachineCore machine, NodeLink link, IActorContext actor)
{
    /// <summary>How far the two clocks may move apart before the actor hears of it.</summary>
    private const long DriftMs = 10;

    private int? _restores;                     // null while the feed has no state
    private (IActorRef Actor, Role Leader)? _runner;
    private AgendaChanged? _told;

    private bool HasState => !node.Applier.IsRestoring && node.Comparison.Divergence is not { StopsServing: true };

    /// <summary>The machine has got an entry that has not failed.</summary>
    public void Applied(CommandAnswer.Committed done)
    {
        if (machine.Last.Command is null)
            return;
        link.Changes.Applied(machine.Last.CommandBytes, done);
        link.States.Publish(done.Index, machine.Last, follows: _restores == node.Applier.Hashes.Restores);
        _restores = node.Applier.Hashes.Restores;
    }

    /// <summary>A turn has ended.</summary>
    public void Update()
    {
        int? restores = HasState ? node.Applier.Hashes.Restores : null;
        if (restores != _restores || HasState != link.States.HasState)
            link.States.Publish(HasState ? node.Applier.Position : 0, HasState ? machine.Last : null, follows: false);
        _restores = restores;

        // Before a leader has applied an entry of its term, its agenda can have effects that are done.
        var leader = HasState && node.Ledger.Log.TermAt(node.Applier.AppliedIndex) == node.Ledger.Term
            ? node.Role as Leader
            : null;
        if (_runner?.Leader != leader)
            StopRunner();
        if (leader is null || link.Runner is null)
            return;
        var (agenda, clockMs) = (machine.Last.Agenda, leader.ClockMs(node.Now));
        var aheadMs = agenda.UtcTimers.IsEmpty ? null : node.WallClock.Agreed(isForCommand: false) - clockMs;
        if (agenda.HasWorkOf(_told?.Agenda ?? Agenda.Empty)
            && (aheadMs == _told?.UtcAheadMs || aheadMs - _told?.UtcAheadMs is > -DriftMs and < DriftMs))
            return;
        _runner ??= (actor.ActorOf(link.Runner(machine.Handlers)), leader);
        _runner.Value.Actor.Tell(_told = new AgendaChanged(agenda, clockMs, aheadMs));
    }

    public void StopRunner()
    {
        if (_runner is { } old)
            actor.Stop(old.Actor);
        (_runner, _told) = (null, null);
    }
}
