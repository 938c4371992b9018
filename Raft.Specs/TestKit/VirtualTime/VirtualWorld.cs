using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;

namespace Raft.Testing.VirtualTime;

/// <summary>
/// Several ActorSystems, one for each node, on one thread, with one virtual clock, one network and one set of disks.
/// The same seed gives the same trace in each process. Create, use and dispose of it on one thread, so only in
/// synchronous specs. Do not use parts of Akka that need real time or the thread pool: Ask, journals with Tasks,
/// Terminate.
/// </summary>
internal sealed class VirtualWorld : IDisposable
{
    private static readonly Config Base = ConfigurationFactory.ParseString(VirtualConfig.Hocon);

    private static readonly TimeSpan SettleEvery = TimeSpan.FromMilliseconds(100);

    [ThreadStatic]
    private static VirtualWorld? _underConstruction;

    private readonly List<ActorSystem> _systems = [];
    private readonly List<string> _log = [];
    private TimeSpan _settledAt;

    /// <param name="seed">The seed of the random numbers, of the network and of the shuffle.</param>
    /// <param name="shuffle">Whether actors run in a random order from the seed.</param>
    /// <param name="pool">Lets the world accept work from other threads, and wait for it; or null.</param>
    public VirtualWorld(int seed = 0, bool shuffle = false, PoolWork? pool = null)
    {
        Seed = seed;
        Queue = new RunQueue(shuffle ? seed : null) { Pool = pool };
        Clock = new VirtualClock(Queue);
        Trace = new Trace(Clock);
        Random = new Random(seed);
        Network = new VirtualNetwork(this, new Random(unchecked(seed * 31 + 1)));
        Disk = new VirtualDisk();
    }

    public int Seed { get; }

    /// <summary>The random numbers for scenarios. The network has its own.</summary>
    public Random Random { get; }

    /// <summary>The work that can run now.</summary>
    public RunQueue Queue { get; }

    /// <summary>The work for later times.</summary>
    public VirtualClock Clock { get; }

    public Trace Trace { get; }

    public VirtualNetwork Network { get; }

    /// <summary>The journals and snapshots by persistence id. They remain when a system ends.</summary>
    public VirtualDisk Disk { get; }

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Now => Clock.Now;

    /// <summary>The warnings and errors that the systems logged.</summary>
    public IReadOnlyList<string> Log => _log;

    /// <summary>The world whose ActorSystem this thread creates. Akka creates the scheduler by reflection.</summary>
    internal static VirtualWorld UnderConstruction => _underConstruction
        ?? throw new InvalidOperationException("Only VirtualWorld.StartSystem creates an ActorSystem in virtual time.");

    internal static VirtualWorld Of(Settings settings)
    {
        var setup = settings.Setup.Get<VirtualWorldSetup>();
        return setup.HasValue
            ? setup.Value.World
            : throw new ConfigurationException("Only VirtualWorld.StartSystem creates an ActorSystem in virtual time.");
    }

    /// <summary>Starts the ActorSystem of a node.</summary>
    /// <param name="name">The name of the system.</param>
    /// <param name="config">
    /// HOCON with a higher priority than that of the world. It must not configure other dispatchers.
    /// </param>
    /// <param name="setups">More setups for the system.</param>
    public ActorSystem StartSystem(string name, string config = "", params Setup[] setups) =>
        StartSystem(name, ConfigurationFactory.ParseString(config), setups);

    /// <summary>Starts the ActorSystem of a node with a configuration that is parsed already.</summary>
    public ActorSystem StartSystem(string name, Config config, params Setup[] setups)
    {
        var full = config.WithFallback(Base);
        var setup = ActorSystemSetup.Create([new VirtualWorldSetup(this), .. setups])
            .WithSetup(BootstrapSetup.Create().WithConfig(full));
        var outer = _underConstruction;
        _underConstruction = this;
        try
        {
            var system = ActorSystem.Create(name, setup);
            _systems.Add(system);
            Queue.Drain();
            return system;
        }
        finally
        {
            _underConstruction = outer;
        }
    }

    /// <summary>
    /// The process of this system crashes: its actors stop, and its timers do not fire. The disk still completes
    /// pending writes, unless <see cref="VirtualDisk.LosePending"/> follows.
    /// </summary>
    public void Abort(ActorSystem system)
    {
        _systems.Remove(system);
        Network.Disconnect(system);
        ((VirtualScheduler)system.Scheduler).Timers.End();
        ((ExtendedActorSystem)system).Abort();
        Queue.Drain();
    }

    /// <summary>Starts an actor and waits until it has started.</summary>
    public IActorRef Spawn(ActorSystem system, Props props, string name)
    {
        var actor = system.ActorOf(props, name);
        Queue.Drain();
        return actor;
    }

    /// <summary>Starts a probe.</summary>
    public Recorder Record(ActorSystem system, string name) => new(this, system, name);

    /// <summary>Advances the time and runs all work that is due.</summary>
    public void Run(TimeSpan duration)
    {
        var end = Now + duration;
        Settle();
        while (Clock.FireNext(end))
            Step();
        Settle();
    }

    /// <summary>
    /// Advances the time until the condition holds. It checks the condition after each virtual time with work.
    /// </summary>
    /// <exception cref="VirtualTimeException">The condition did not hold within <paramref name="limit"/>.</exception>
    public void RunUntil(Func<bool> condition, TimeSpan limit, string reason)
    {
        var end = Now + limit;
        Settle();
        while (!condition())
        {
            if (!Clock.FireNext(end))
                throw new VirtualTimeException($"After {limit} of waiting for: {reason}\n{Trace.Tail()}\n{LogTail()}");
            Step();
        }
    }

    public void Dispose()
    {
        foreach (var system in _systems)
            ((ExtendedActorSystem)system).Abort();
        _systems.Clear();
        Queue.RunOut();
    }

    internal void Logged(LogEvent entry)
    {
        if (entry.LogLevel() < LogLevel.WarningLevel)
            return;
        lock (_log)
            _log.Add($"{Now.TotalSeconds:0.000000} {entry.LogLevel()} {entry.LogSource} {entry.Message} {entry.Cause}");
    }

    // Work of the thread pool that nothing has announced is late by at most this virtual time.
    private void Step()
    {
        if (Now - _settledAt >= SettleEvery && ThreadPool.PendingWorkItemCount > 0)
            Settle();
        else
            Queue.Drain();
    }

    private void Settle()
    {
        _settledAt = Now;
        Queue.Pool?.Expect();
        Queue.Drain();
    }

    private string LogTail() => string.Join('\n', _log.TakeLast(10));
}

/// <summary>Gives the world to objects that Akka creates by reflection.</summary>
internal sealed class VirtualWorldSetup(VirtualWorld world) : Setup
{
    public VirtualWorld World { get; } = world;
}
