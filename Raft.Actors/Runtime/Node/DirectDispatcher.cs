using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Storage;

namespace Raft.Actors.Node;

/// <summary>The <c>type</c> of <see cref="DirectDispatcher"/>, in <c>reference.conf</c>.</summary>
internal sealed class DirectDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly DirectDispatcher _dispatcher;

    /// <summary>Called by Akka.</summary>
    public DirectDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => _dispatcher = new DirectDispatcher(this, config.GetString("id"));

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// For actors that only pass messages on, and never wait: an idle one handles a message on the sender's thread. A write
/// passes a dozen such actors, and to wake a thread costs more than each of them does. The mailbox still lets only one
/// thread run an actor, in the order of its messages.
/// </summary>
/// <remarks>
/// All other work goes to the nodes' own threads, or else to the default dispatcher: the start and the stop of an
/// actor, and the messages that are left after <see cref="MessageDispatcher.Throughput"/>. So other senders cannot keep
/// a sender's thread. An actor of another dispatcher keeps its thread too: a node under load must go on with its own
/// messages. A node outside the thread pool runs them itself if it has none.
/// </remarks>
internal sealed class DirectDispatcher : MessageDispatcher
{
    /// <summary>The path of its settings.</summary>
    public const string Path = "raft.direct-dispatcher";

    /// <summary>The most actors that run inside each other on a thread, because its stack is limited.</summary>
    internal const int MostNested = 8;

    /// <summary>Whether this thread is sending a message, and its receiver has not begun to run.</summary>
    [ThreadStatic]
    private static bool _isSending;

    [ThreadStatic]
    private static int _nested;

    private readonly Lazy<MessageDispatcher> _default;

    public DirectDispatcher(MessageDispatcherConfigurator configurator, string id)
        : base(configurator)
    {
        Id = id;
        var system = configurator.Prerequisites.Settings.System;
        _default = new(() => Threads.NodeThreads.AreOwn(system)
            ? system.Dispatchers.Lookup(Threads.NodeThreads.DispatcherOf(system))
            : system.Dispatchers.DefaultGlobalDispatcher);
    }

    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        _isSending = InternalCurrentActorCellKeeper.Current is not { } sender || sender.Dispatcher == this
            || sender is { Dispatcher: StorageDispatcher or GroupDispatcher, HasMessages: false };
        try
        {
            base.Dispatch(cell, envelope);
        }
        finally
        {
            _isSending = false;
        }
    }

    protected override void ExecuteTask(IRunnable run)
    {
        var isDirect = _isSending && _nested < MostNested;
        _isSending = false;
        if (!isDirect)
        {
            _default.Value.Schedule(run);
            return;
        }

        _nested++;
        try
        {
            run.Run();
        }
        finally
        {
            _nested--;
        }
    }

    /// <summary>Stops nothing, because it has no threads.</summary>
    protected override void Shutdown()
    {
    }
}
