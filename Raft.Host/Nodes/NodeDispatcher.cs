using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Node;
using Raft.Actors.Storage;

namespace Raft.Host.Nodes;

/// <summary>The <c>type</c> of <see cref="NodeDispatcher"/>, in <c>reference.conf</c>.</summary>
internal sealed class NodeDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly NodeDispatcher _dispatcher;

    /// <summary>Called by Akka.</summary>
    public NodeDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new NodeDispatcher(this, config.GetString("id")) { Throughput = config.GetInt("throughput") };

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// Runs one node and its journal. An actor that has no more messages leaves its thread to the other one. So a follower
/// wakes one thread for an AppendEntries: it takes the turn, writes, and sends the response.
/// </summary>
/// <remarks>
/// There are two threads, so the node gets its messages and timers also while the disk hangs. Requests of clients come
/// from the thread pool, and the node handles them there: it would otherwise be woken for each.
/// </remarks>
internal sealed class NodeDispatcher(MessageDispatcherConfigurator configurator, string id)
    : StorageDispatcher(configurator, id)
{
    [ThreadStatic]
    private static bool _isOwnThread;

    /// <summary>What this thread runs after its present actor.</summary>
    [ThreadStatic]
    private static IRunnable? _next;

    private volatile Mailbox? _node;

    public override void Attach(ActorCell cell)
    {
        if (cell.Self.Path.Name == RaftGuardian.NodeName)
            _node = cell.Mailbox;
        base.Attach(cell);
    }

    protected override void ExecuteTask(IRunnable run)
    {
        if (run == _node && Thread.CurrentThread.IsThreadPoolThread)
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
        else if (_isOwnThread && _next is null
            && InternalCurrentActorCellKeeper.Current is { HasMessages: false } sender && sender.Dispatcher == this)
            _next = run;
        else
            base.ExecuteTask(run);
    }

    protected override void Run(IRunnable task)
    {
        _isOwnThread = true;
        for (_next = task; _next is { } next;)
        {
            _next = null;
            next.Run();
        }
    }
}
