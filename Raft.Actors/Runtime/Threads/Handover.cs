using Akka.Actor;
using Akka.Dispatch;

namespace Raft.Actors.Threads;

/// <summary>
/// Lets an actor leave its thread to the actor that it is about to wait for. A node and its journal take turns in this
/// way, so a follower wakes one thread for an AppendEntries in place of three.
/// </summary>
/// <remarks>
/// The successor runs after the first actor has returned the thread, so a node still gets its timers while the disk
/// hangs. An actor that makes an offer must call <see cref="Withdraw"/> before any further work, because the journal
/// of all groups must not wait for the state machine of one.
/// </remarks>
/// <param name="first">The task that gets the thread from its dispatcher.</param>
internal sealed class Handover(IRunnable first) : IThreadPoolWorkItem
{
    [ThreadStatic]
    private static Handover? _ofThread;

    private Mailbox? _offeredTo;
    private (IRunnable Task, MessageDispatcher Dispatcher)? _successor;

    /// <summary>Offers this thread to the receiver of a message that the present actor is about to send.</summary>
    public static void Offer(IActorRef receiver)
    {
        if (_ofThread is { _successor: null } own && receiver is ActorRefWithCell { Underlying: ActorCell cell })
            own._offeredTo = cell.Mailbox;
    }

    /// <summary>Returns whether this thread will run a dispatcher's task, which then needs no other.</summary>
    public static bool Takes(IRunnable task, MessageDispatcher dispatcher)
    {
        if (_ofThread is not { } own || own._offeredTo != task)
            return false;
        (own._offeredTo, own._successor) = (null, (task, dispatcher));
        return true;
    }

    /// <summary>The present actor has more work, so its successor gets another thread.</summary>
    public static void Withdraw()
    {
        if (_ofThread?.TakeSuccessor() is var (task, dispatcher))
            dispatcher.Schedule(task);
    }

    /// <summary>Runs the first task and its successors.</summary>
    public void Execute()
    {
        var clean = ExecutionContext.Capture()!;
        _ofThread = this;
        for (var next = first; next is not null; next = TakeSuccessor()?.Task)
        {
            next.Run();
            ExecutionContext.Restore(clean);    // a successor must not inherit a trace or a culture
        }

        _ofThread = null;
    }

    private (IRunnable Task, MessageDispatcher Dispatcher)? TakeSuccessor()
    {
        (var taken, _successor, _offeredTo) = (_successor, null, null);
        return taken;
    }
}
