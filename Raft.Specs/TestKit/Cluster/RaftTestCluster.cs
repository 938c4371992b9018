using Akka.Actor.Internal;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Testing;

/// <summary>
/// Real nodes in virtual time, each with an actor system for your own actors. Nothing happens between the calls of this
/// class: <see cref="Advance"/> runs the actors, their timers, the elections and the cluster's clock on the caller's
/// thread. So do not await a task of the cluster, but pass it to <see cref="Wait{T}"/>. Messages between nodes take
/// 1 ms, and disks no time. Use it from one thread at a time.
/// </summary>
public sealed class RaftTestCluster : IDisposable
{
    /// <summary>The virtual time after which a wait fails, unless the caller gives another.</summary>
    private static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(1);

    private readonly List<TestNode> _nodes = [];
    private readonly HashSet<TestNode> _isolated = [];

    /// <summary>Starts the processes <c>node-1</c>, <c>node-2</c> and so on. They have no leader yet.</summary>
    /// <param name="start">
    /// The program of a process: it starts the groups and your actors. It runs at each start of each process.
    /// </param>
    /// <param name="nodes">The number of processes, 1 to 9. All are voters.</param>
    /// <param name="seed">Decides election timeouts, GUIDs, and the order of actors that run at the same time.</param>
    /// <param name="hocon">More settings for each actor system: <c>raft.snapshot.every-entries = 10</c>.</param>
    /// <exception cref="RaftConfigException"><paramref name="hocon"/> has an unknown key below <c>raft</c>.</exception>
    public RaftTestCluster(Action<TestNode> start, int nodes = 3, int seed = 1, string hocon = "")
        : this(new VirtualWorld(seed, shuffle: true, new PoolWork()))
    {
        ArgumentNullException.ThrowIfNull(start);
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, 9);
        if (SettingsSection.UnknownIn(hocon).FirstOrDefault() is ({ } key, { } problem))
            throw new RaftConfigException(key, "…", problem);
        World.Network.Describe = null;
        var names = Enumerable.Range(1, nodes).Select(number => $"node-{number}").ToList();
        try
        {
            foreach (var name in names)
                Restart(Add(name, start, $$"""
                    raft.node = {{name}}
                    raft.members { {{string.Join(", ", names.Select(member => $"{member} = \"{member}:1\""))}} }
                    {{hocon}}
                    """));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Creates a cluster without processes.</summary>
    internal RaftTestCluster(VirtualWorld world)
    {
        World = world;
        World.Disk.Serializes = true;
    }

    /// <summary>All processes, also those that are down.</summary>
    public IReadOnlyList<TestNode> Nodes => _nodes;

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Now => World.Now;

    /// <summary>The time of day. It begins on 1 January 2000, and moves with <see cref="Now"/>.</summary>
    public DateTimeOffset UtcNow => World.Clock.Epoch + Now;

    /// <summary>The warnings and errors that the actor systems have logged, each with its time in seconds.</summary>
    public IReadOnlyList<string> Log => World.Log;

    internal VirtualWorld World { get; }

    /// <summary>The folder for the files of durable state machines. It exists only if one creates it.</summary>
    internal string Folder { get; } = Path.Combine(Path.GetTempPath(), $"raft-test-{Guid.NewGuid():N}");

    /// <summary>Advances the time, and runs all work that is due until then.</summary>
    public void Advance(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        Run(() => World.Run(time));
    }

    /// <summary>
    /// Sets the time of day in all processes, so that a test can skip a month without simulating it. Once the cluster
    /// has run, the clocks jump to five seconds before that time and then advance normally. That lets the leader learn
    /// from its followers that their clocks have jumped too.
    /// </summary>
    public void SetUtcNow(DateTimeOffset time)
    {
        var settle = Now == TimeSpan.Zero ? TimeSpan.Zero : TimeSpan.FromSeconds(5);
        World.Clock.Epoch = time.ToUniversalTime() - settle - Now;
        Advance(settle);
    }

    /// <summary>Advances the time until a condition holds.</summary>
    /// <param name="condition">
    /// The condition, which is checked each time that the actors have nothing more to do.
    /// </param>
    /// <param name="limit">The most virtual time; one minute by default.</param>
    /// <param name="what">The condition as text. The compiler passes it.</param>
    /// <exception cref="TimeoutException">
    /// The condition does not hold in time. The message has the end of the log. If a node could not create its state
    /// machine, this and all other waits throw that exception instead.
    /// </exception>
    public void AdvanceUntil(
        Func<bool> condition, TimeSpan? limit = null,
        [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(condition))] string what = "")
    {
        try
        {
            Run(() => World.RunUntil(condition, limit ?? DefaultLimit, what));
        }
        catch (TimeoutException) when (_nodes.Find(node => node.Mistake is not null) is { } broken)
        {
            broken.Mistake!.Throw();
        }
    }

    /// <summary>Advances the time until a task has completed. Returns its result, or throws its exception.</summary>
    /// <param name="task">A call of a client, an <c>Ask</c>, or the task of <see cref="Start{T}"/>.</param>
    /// <param name="limit">The most virtual time; one minute by default.</param>
    /// <exception cref="TimeoutException">The task does not complete in time.</exception>
    public T Wait<T>(Task<T> task, TimeSpan? limit = null)
    {
        Wait((Task)task, limit);
        return task.GetAwaiter().GetResult();
    }

    /// <inheritdoc cref="Wait{T}"/>
    public void Wait(Task task, TimeSpan? limit = null)
    {
        AdvanceUntil(() => task.IsCompleted, limit, "a task");
        task.GetAwaiter().GetResult();
    }

    /// <summary>
    /// Runs your own async code inside the cluster's virtual time, so that the clock does not advance while the code
    /// can continue. Otherwise it would resume on a thread of the test framework after each <c>await</c>.
    /// </summary>
    public T Start<T>(Func<T> code)
        where T : Task
    {
        T task = null!;
        Run(() => task = code());
        return task;
    }

    /// <summary>
    /// Advances the time until a group has a leader that is not isolated and has committed an entry. Returns it.
    /// </summary>
    /// <param name="group">The group's name, or null for the first one that the processes start.</param>
    /// <exception cref="TimeoutException">There is no leader after one minute.</exception>
    public TestNode WaitForLeader(string? group = null)
    {
        TestNode? leader = null;
        AdvanceUntil(() => (leader = FindLeader(group)) is not null, what: $"a leader of {group ?? "the group"}");
        return leader!;
    }

    /// <summary>
    /// Ends a process at once, as a kill does. Its disk remains. Its actors stop, and its timers do not fire any more.
    /// </summary>
    public void Crash(TestNode node) => Run(node.Abort);

    /// <summary>Starts a process again from its disk. If it still runs, it crashes first.</summary>
    /// <param name="node">The process.</param>
    /// <param name="start">
    /// The startup code of the process from now on, such as the next version; null for the same one.
    /// </param>
    public void Restart(TestNode node, Action<TestNode>? start = null) => Run(() =>
    {
        node.Abort();
        node.Boot(start);
    });

    /// <summary>Cuts a process off: all messages from it and to it are lost until <see cref="Heal"/>.</summary>
    public void Isolate(TestNode node)
    {
        _isolated.Add(node);
        World.Network.Isolate(node.Name);
    }

    /// <summary>Connects all processes again.</summary>
    public void Heal()
    {
        _isolated.Clear();
        World.Network.Heal();
    }

    /// <summary>Ends all processes.</summary>
    public void Dispose()
    {
        AsWorld(World.Dispose);
        if (Directory.Exists(Folder))
            Directory.Delete(Folder, recursive: true);
    }

    /// <summary>Adds a process that is down.</summary>
    internal TestNode Add(string name, Action<TestNode> start, string hocon = "")
    {
        const string plugins = """
            raft.journal-plugin = "raft.test-kit.instant-journal"
            raft.snapshot-plugin = "raft.test-kit.instant-snapshot-store"
            """;
        var config = ConfigurationFactory.ParseString($"{hocon}\n{plugins}").WithFallback(RaftSettings.DefaultConfig());
        _nodes.Add(new TestNode(this, name, config, start));
        return _nodes[^1];
    }

    internal bool IsIsolated(TestNode node) => _isolated.Contains(node);

    private TestNode? FindLeader(string? name)
    {
        var groups = _nodes.Where(node => node.IsUp && !IsIsolated(node))
            .Select(node => (Node: node, Group: node.Group(name))).ToList();
        groups.ForEach(one => _ = one.Group.Leadership);
        World.Queue.Drain();
        var term = groups.Select(one => one.Group.Leadership.Term).DefaultIfEmpty().Max();
        foreach (var (node, group) in groups.Where(one => one.Group.Leadership.IsLeader))
        {
            var asked = group.Client.Status(TimeSpan.FromSeconds(1));
            World.Queue.Drain();
            if (asked is { IsCompletedSuccessfully: true, Result: { Role: NodeRole.Leader } status }
                && status.Term == term && status.CommitIndex == status.LastIndex)
                return node;
        }

        return null;
    }

    private void Run(Action code) => AsWorld(() =>
    {
        code();
        World.Queue.Drain();
    });

    // A test framework and Akka's TestKit give this thread a context, which would move awaits to other threads.
    private void AsWorld(Action code)
    {
        var (context, actor) = (SynchronizationContext.Current, InternalCurrentActorCellKeeper.Current);
        SynchronizationContext.SetSynchronizationContext(null);
        InternalCurrentActorCellKeeper.Current = null;
        try
        {
            if (World.Queue.Pool is { } pool)
                pool.Run(code);
            else
                code();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
            InternalCurrentActorCellKeeper.Current = actor;
        }
    }
}
