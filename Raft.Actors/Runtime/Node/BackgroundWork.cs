using Akka.Actor;

namespace Raft.Actors.Node;

/// <summary>Counts a group's work on other threads. It can outlive its node, and still write files then.</summary>
internal sealed class BackgroundWork
{
    private int _open;

    /// <summary>Whether all work has ended.</summary>
    public bool IsDone => Volatile.Read(ref _open) == 0;

    /// <summary>Returns a <see cref="NodeSetup.Background"/> whose work is counted.</summary>
    public Action<Func<object>, IActorRef> Counting(Action<Func<object>, IActorRef> run) => (work, to) =>
    {
        Interlocked.Increment(ref _open);
        run(() => Ended(work()), to);
    };

    private object Ended(object result)
    {
        Interlocked.Decrement(ref _open);
        return result;
    }
}
