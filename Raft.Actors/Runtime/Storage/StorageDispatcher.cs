using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Threads;

namespace Raft.Actors.Storage;

/// <summary>The <c>type</c> of the dispatcher for the plug-ins, in <c>reference.conf</c>.</summary>
internal sealed class StorageDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly StorageDispatcher _dispatcher;

    /// <summary>Called by Akka.</summary>
    public StorageDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => _dispatcher = new StorageDispatcher(this, config.GetString("id"));

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// Runs the plug-ins on threads of their own, because a slow disk must not block the threads of other actors. A thread
/// without work sleeps. The threads of Akka's <c>ForkJoinDispatcher</c> first look for work many times, which takes the
/// processor from the clients.
/// </summary>
internal class StorageDispatcher : MessageDispatcher
{
    /// <summary>Two, so that a snapshot does not delay the journal.</summary>
    private const int MostThreads = 2;

    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(10);

    private readonly Queue<IRunnable> _tasks = new();
    private int _threads;
    private int _idle;

    public StorageDispatcher(MessageDispatcherConfigurator configurator, string id)
        : base(configurator) => Id = id;

    protected override void ExecuteTask(IRunnable run)
    {
        if (Handover.Takes(run, this))
            return;
        lock (_tasks)
        {
            _tasks.Enqueue(run);
            if (_tasks.Count <= _idle)
                Monitor.Pulse(_tasks);
            else if (_threads < MostThreads)
            {
                _threads++;
                new Thread(Work) { IsBackground = true, Name = Id }.UnsafeStart();    // not in the sender's trace
            }
        }
    }

    /// <summary>Stops nothing, because threads without work end.</summary>
    protected override void Shutdown()
    {
    }

    /// <summary>Runs a task on one of the threads.</summary>
    protected virtual void Run(IRunnable task) => task.Run();

    private void Work()
    {
        while (Next() is { } task)
            Run(task);
    }

    /// <summary>Waits for the next task. After a long time without one it returns null.</summary>
    private IRunnable? Next()
    {
        lock (_tasks)
        {
            while (_tasks.Count == 0)
            {
                _idle++;
                var isWoken = Monitor.Wait(_tasks, IdleLimit);
                _idle--;
                if (isWoken || _tasks.Count > 0)
                    continue;
                _threads--;
                return null;
            }

            return _tasks.Dequeue();
        }
    }
}
