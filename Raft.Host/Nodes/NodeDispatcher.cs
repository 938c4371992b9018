using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Node;
using Raft.Actors.Storage;
using Raft.Actors.Threads;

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

/// <summary>Runs one node and its journal, which take turns on a thread: see <see cref="Handover"/>.</summary>
/// <remarks>
/// There are two threads, so the node gets its messages and timers also while the disk hangs. Requests of clients come
/// from the thread pool, and the node handles them there: it would otherwise be woken for each.
/// </remarks>
internal sealed class NodeDispatcher(MessageDispatcherConfigurator configurator, string id)
    : StorageDispatcher(configurator, id)
{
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
        else
            base.ExecuteTask(run);
    }

    protected override void Run(IRunnable task) => new Handover(task).Execute();
}
