using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace Raft.Testing.VirtualTime;

/// <summary>The type of each dispatcher in the HOCON of a virtual world.</summary>
internal sealed class QueueDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly QueueDispatcher _dispatcher;

    /// <summary>Called by Akka. The setup of the ActorSystem has the world.</summary>
    public QueueDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites)
    {
        var world = VirtualWorld.Of(prerequisites.Settings);
        _dispatcher = new QueueDispatcher(this, world.Queue, config.GetString("id", "queue-dispatcher"));
    }

    /// <inheritdoc />
    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>Adds mailboxes to the run queue of the world. A mailbox handles one message at a time.</summary>
internal sealed class QueueDispatcher : MessageDispatcher
{
    private readonly RunQueue _queue;

    public QueueDispatcher(MessageDispatcherConfigurator configurator, RunQueue queue, string id)
        : base(configurator)
    {
        _queue = queue;
        Id = id;
        Throughput = 1;
        ThroughputDeadlineTime = 1; // in the past: without a deadline Akka handles one message more than the throughput
    }

    /// <summary>Notices the request of an <c>Ask</c>. The code after its response runs on the thread pool.</summary>
    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        if (envelope.Sender is MinimalActorRef { Path.Elements: ["temp", ..] } asker)
            _queue.Pool?.ExpectWhile(() => asker.Provider.TempContainer.GetChild([asker.Path.Name]).Equals(asker));
        base.Dispatch(cell, envelope);
    }

    /// <inheritdoc />
    protected override void ExecuteTask(IRunnable run) => _queue.Post(run);

    /// <summary>Releases nothing, because the queue belongs to the world.</summary>
    protected override void Shutdown()
    {
    }
}
