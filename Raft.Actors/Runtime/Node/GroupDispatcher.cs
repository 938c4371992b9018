using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>The <c>type</c> of <see cref="GroupDispatcher"/>, in <c>reference.conf</c>.</summary>
internal sealed class GroupDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly GroupDispatcher _dispatcher;

    /// <summary>Called by Akka.</summary>
    public GroupDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new GroupDispatcher(this, config.GetString("id")) { Throughput = config.GetInt("throughput") };

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// Runs the nodes of a process outside the thread pool. A late heartbeat is an election, so a node must wait neither
/// for the application nor for the state machine of another group.
/// </summary>
internal sealed class GroupDispatcher : MessageDispatcher
{
    private static readonly WorkerThreads Workers =
        new("raft-groups", Math.Max(2, Environment.ProcessorCount), TimerThread.Shared);

    public GroupDispatcher(MessageDispatcherConfigurator configurator, string id)
        : base(configurator) => Id = id;

    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        if (!cell.IsTerminated || !LostMessages.Redirect(cell.System, cell.Self, envelope.Message, envelope.Sender))
            base.Dispatch(cell, envelope);
    }

    protected override void ExecuteTask(IRunnable run)
    {
        if (!Handover.Takes(run, this))
            Workers.Run(new Handover(run));
    }

    /// <summary>Stops nothing, because threads without work end.</summary>
    protected override void Shutdown()
    {
    }
}
