using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Shows each turn to two observers.</summary>
internal sealed class ObserverPair(TurnObserver first, TurnObserver second) : TurnObserver
{
    public override void Started(NodeDriver driver)
    {
        first.Started(driver);
        second.Started(driver);
    }

    public override void Begins(Signal signal, Role role)
    {
        first.Begins(signal, role);
        second.Begins(signal, role);
    }

    public override void Writes(IReadOnlyList<RaftEvent> events, Role role)
    {
        first.Writes(events, role);
        second.Writes(events, role);
    }

    public override void Wrote(IReadOnlyList<RaftEvent> events, TimeSpan took)
    {
        first.Wrote(events, took);
        second.Wrote(events, took);
    }

    public override void Applies(LogEntry entry, long ticket)
    {
        first.Applies(entry, ticket);
        second.Applies(entry, ticket);
    }

    public override void Applied(LogEntry entry, CommandAnswer answer)
    {
        first.Applied(entry, answer);
        second.Applied(entry, answer);
    }

    public override void Ends(Turn turn)
    {
        first.Ends(turn);
        second.Ends(turn);
    }

    public override void PassedWrite(Signal signal, Turn turn)
    {
        first.PassedWrite(signal, turn);
        second.PassedWrite(signal, turn);
    }

    public override void Admitted(long ticket, ClientCall call)
    {
        first.Admitted(ticket, call);
        second.Admitted(ticket, call);
    }

    public override void Answered(long ticket, ClientAnswer answer, TimeSpan took)
    {
        first.Answered(ticket, answer, took);
        second.Answered(ticket, answer, took);
    }

    public override void Saved(LedgerSnapshot snapshot, bool isInstalled)
    {
        first.Saved(snapshot, isInstalled);
        second.Saved(snapshot, isInstalled);
    }

    public override void CannotRestore(long index, string problem)
    {
        first.CannotRestore(index, problem);
        second.CannotRestore(index, problem);
    }

    public override void Compared(Divergence? divergence)
    {
        first.Compared(divergence);
        second.Compared(divergence);
    }

    public override void Ignored(Received received)
    {
        first.Ignored(received);
        second.Ignored(received);
    }

    public override void MetOtherHistories(IReadOnlyList<NodeId>? nodes)
    {
        first.MetOtherHistories(nodes);
        second.MetOtherHistories(nodes);
    }

    public override void Warns(string what, Exception? cause)
    {
        first.Warns(what, cause);
        second.Warns(what, cause);
    }

    public override void Repairs(string what, Exception? cause)
    {
        first.Repairs(what, cause);
        second.Repairs(what, cause);
    }

    public override void HandlerThrew(string reason, Exception bug)
    {
        first.HandlerThrew(reason, bug);
        second.HandlerThrew(reason, bug);
    }
}
