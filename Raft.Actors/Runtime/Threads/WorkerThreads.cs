using System.Runtime.CompilerServices;

namespace Raft.Actors.Threads;

/// <summary>
/// Threads for tasks that may block. Quick tasks share a few threads. A task that runs for longer than a moment no
/// longer counts, so the tasks behind it get another thread. .NET's pool needs about a second for each such thread.
/// </summary>
internal sealed class WorkerThreads
{
    /// <summary>With this many blocked tasks the others wait.</summary>
    private const int MostThreads = 1024;

    /// <summary>How often a moment is extended. After that, a blocked task among quick ones is replaced too.</summary>
    private const int MostExtensions = 9;

    private static readonly TimeSpan ShortestMoment = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly Queue<IThreadPoolWorkItem> _tasks = new();     // each actor has a limited number of them
    private readonly List<Worker> _idle = [];                       // the last is used first, so that the others end
    private readonly string _name;
    private readonly int _width;
    private readonly ITimer _timer;
    private long _moment;
    private int _running;
    private int _fresh;                         // the running tasks that began in this moment
    private long _ended;                        // the tasks that have ended since the timer was set
    private int _extensions;
    private bool _isTimed;

    /// <param name="name">The name of the threads.</param>
    /// <param name="width">The number of threads for quick tasks.</param>
    /// <param name="timers">Timers that do not depend on these threads.</param>
    public WorkerThreads(string name, int width, TimeProvider timers)
    {
        (_name, _width) = (name, width);
        _timer = timers.CreateTimer(_ => NextMoment(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>For the slow queries, snapshots and files of all nodes of this process.</summary>
    public static WorkerThreads Background { get; } =
        new("raft-background", Math.Max(8, Environment.ProcessorCount), TimerThread.Shared);

    /// <summary>For users' callbacks that must not wait for the thread pool.</summary>
    public static WorkerThreads Callbacks { get; } = new("raft-callbacks", 2, TimerThread.Shared);

    // Without enough processor time every task is slow, and each new thread makes the others slower still.
    private TimeSpan Moment => ShortestMoment * Math.Max(1, _running / _width);

    // If many tasks are slow, more of the waiting ones probably are.
    private bool MayBegin =>
        _tasks.Count > 0 && _running < MostThreads && _fresh < Math.Max(_width, (_running - _fresh) / 2);

    /// <summary>Runs a task, which must not throw.</summary>
    public void Run(IThreadPoolWorkItem task)
    {
        lock (_gate)
            _tasks.Enqueue(task);
        Dispatch();
    }

    /// <inheritdoc cref="Run(IThreadPoolWorkItem)"/>
    public void Run(Action task) => Run(new Akka.Dispatch.ActionRunnable(task));

    private void NextMoment()
    {
        lock (_gate)
        {
            // While the tasks keep ending, the queue waits for the processor, and more threads would only share it.
            if (_ended <= _running || ++_extensions > MostExtensions)
                (_moment, _fresh, _extensions) = (_moment + 1, 0, 0);
            _isTimed = false;
        }

        Dispatch();
    }

    private void Dispatch()
    {
        while (Assign() is { } worker)
        {
            if (worker.HasThread)
                worker.Wake.Set();
            else if (!TryStart(worker))
                return;
        }
    }

    private Worker? Assign()
    {
        lock (_gate)
        {
            if (!MayBegin)
            {
                WatchQueue();
                return null;
            }

            if (_idle is not [.., var idle])
                return Begin(new Worker());
            _idle.RemoveAt(_idle.Count - 1);
            return Begin(idle);
        }
    }

    private void WatchQueue()
    {
        if (_tasks.Count > 0 && !_isTimed)
            (_isTimed, _ended) = (_timer.Change(Moment, Timeout.InfiniteTimeSpan), 0);
    }

    private Worker Begin(Worker worker)
    {
        (worker.Task, worker.Moment) = (_tasks.Dequeue(), _moment);
        (_running, _fresh) = (_running + 1, _fresh + 1);
        return worker;
    }

    private void End(Worker worker) =>
        (worker.Task, _running, _fresh) = (null, _running - 1, worker.Moment == _moment ? _fresh - 1 : _fresh);

    private bool TryStart(Worker worker)
    {
        try
        {
            worker.HasThread = true;
            new Thread(() => Work(worker)) { IsBackground = true, Name = _name }.UnsafeStart();
            return true;
        }
        catch (OutOfMemoryException)
        {
            // The process may have no more threads. The task waits for one.
            lock (_gate)
            {
                _tasks.Enqueue(worker.Task!);
                End(worker);
                WatchQueue();
            }

            return false;
        }
    }

    private void Work(Worker worker)
    {
        var clean = ExecutionContext.Capture()!;
        do
        {
            worker.Execute();
            ExecutionContext.Restore(clean);    // the next task must not inherit a trace or a culture
        }
        while (AwaitTask(worker));
    }

    /// <summary>Returns false after a long time without a task.</summary>
    private bool AwaitTask(Worker worker)
    {
        lock (_gate)
        {
            End(worker);
            _ended++;
            if (MayBegin)
            {
                Begin(worker);
                return true;
            }

            worker.Wake.Reset();
            _idle.Add(worker);
        }

        while (!worker.Wake.Wait(IdleLimit))
        {
            lock (_gate)
            {
                if (_idle.Remove(worker))
                    return false;
            }
        }

        return true;
    }

    private sealed class Worker
    {
        // A thread that spins takes the processor from those that have work.
        public ManualResetEventSlim Wake { get; } = new(false, spinCount: 0);

        public IThreadPoolWorkItem? Task { get; set; }

        public long Moment { get; set; }

        public bool HasThread { get; set; }

        // Not inlined: an idle thread must not keep its last task in memory.
        [MethodImpl(MethodImplOptions.NoInlining)]
        public void Execute() => Task!.Execute();
    }
}
