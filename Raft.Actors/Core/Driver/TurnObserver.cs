using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Observes the turns of a node. It is the only source of metrics, traces, log lines, the status page and the checks of
/// the simulation. The node's thread calls the methods, so they must be fast and must not throw.
/// </summary>
internal class TurnObserver
{
    /// <summary>The node has started as a follower.</summary>
    public virtual void Started(NodeDriver driver)
    {
    }

    /// <summary>The role handles a signal next.</summary>
    public virtual void Begins(Signal signal, Role role)
    {
    }

    /// <summary>The journal starts to write events.</summary>
    public virtual void Writes(IReadOnlyList<RaftEvent> events, Role role)
    {
    }

    /// <summary>The events are durable.</summary>
    public virtual void Wrote(IReadOnlyList<RaftEvent> events, TimeSpan took)
    {
    }

    /// <summary>
    /// The state machine applies an entry next. The ticket is 0 if no client of this node waits for it.
    /// </summary>
    public virtual void Applies(LogEntry entry, long ticket)
    {
    }

    /// <summary>An entry is applied.</summary>
    public virtual void Applied(LogEntry entry, CommandAnswer answer)
    {
    }

    /// <summary>A turn has ended: its events are durable and its messages are sent.</summary>
    public virtual void Ends(Turn turn)
    {
    }

    /// <summary>A turn has only noted a proposal, a read or a reply. Another one follows soon.</summary>
    public virtual void Queued(Turn turn) => Ends(turn);

    /// <summary>A turn for reads has begun and ended during the write of another turn.</summary>
    public virtual void PassedWrite(Signal signal, Turn turn)
    {
    }

    /// <summary>A request got a ticket.</summary>
    public virtual void Admitted(long ticket, ClientCall call)
    {
    }

    /// <summary>A request is answered. The ticket is 0 if it was refused before it got one.</summary>
    public virtual void Answered(long ticket, ClientAnswer answer, TimeSpan took)
    {
    }

    /// <summary>A snapshot is durable: the node's own, or one that the leader sent.</summary>
    public virtual void Saved(LedgerSnapshot snapshot, bool isInstalled)
    {
    }

    /// <summary>The image of a snapshot does not restore the state, so the node keeps its log.</summary>
    public virtual void CannotRestore(long index, string problem)
    {
    }

    /// <summary>The members differ, or differ in another way than before. With null no difference is left.</summary>
    public virtual void Compared(Divergence? divergence)
    {
    }

    /// <summary>A message did not pass the <see cref="PeerGate"/>.</summary>
    public virtual void Ignored(Received received)
    {
    }

    /// <summary>The nodes of other histories that this node hears have changed. With null none is left.</summary>
    public virtual void MetOtherHistories(IReadOnlyList<NodeId>? nodes)
    {
    }

    /// <summary>Says how far some long work has come. Unlike the others, any thread may call this.</summary>
    public virtual void Progresses(string text)
    {
    }

    /// <summary>There is a problem, but the node continues.</summary>
    public virtual void Warns(string what, Exception? cause)
    {
    }

    /// <summary>The node has found damage, or repairs it.</summary>
    public virtual void Repairs(string what, Exception? cause) => Warns(what, cause);

    /// <summary>A handler of tables has used a share of its limits, from 0 to 1.</summary>
    public virtual void HandlerRan(string name, double usedShare)
    {
    }

    /// <summary>A handler has thrown an exception on the leader, so its command fails.</summary>
    public virtual void HandlerThrew(string reason, Exception bug)
    {
    }
}
