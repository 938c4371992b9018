using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>A query for another thread.</summary>
/// <param name="Kind">See <see cref="Machines.MachineAbilities.KindOf"/>.</param>
/// <param name="Position">The position of the state when it was prepared.</param>
/// <param name="Run">Returns the result, and the position of a later view or 0.</param>
internal sealed record PreparedQuery(string Kind, long Position, Func<(ReadOnlyMemory<byte>, long)> Run);

/// <summary>
/// Runs the queries that a state machine has prepared for another thread, so that they delay no write and no heartbeat.
/// Quick ones share two places. One that turns out to be slow leaves its place to the next, and the kind with the
/// fewest running queries goes first. So a queue of reports does not hold up other queries.
/// </summary>
internal sealed class BackgroundQueries(INodeState node, INodeThread thread, INodeEffects effects, ReadCallers callers)
{
    /// <summary>The most queries of one kind that wait. Each keeps a view of the state in memory.</summary>
    internal const int MaxWaiting = 256;

    private const int MaxWaitingInAll = 2 * MaxWaiting, MaxQuick = 2, MaxOfOneKind = 4, MaxRunning = 8;

    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    private readonly ReadLine _waiting = new(node, callers);
    private readonly List<(string Kind, TimeSpan SlowAt)> _running = [];
    private readonly PinnedLog _log = new(node, effects);
    private readonly LogThrottle _throttle = new(() => node.Now, TimeSpan.FromMinutes(1));

    /// <summary>The time to call <see cref="Continue"/>.</summary>
    public TimeSpan DueAt => _waiting.DueAt;

    /// <summary>The answer to a query that has thrown an exception. After damage another node can serve it.</summary>
    public Func<Exception, ClientAnswer> Refusal => field ??= broken => thread.Repairs(broken)
        ? new ReadAnswer.Unavailable("this node has found damage in its state")
        : broken is Machines.CommandFailedException { IsTemporary: true } ? new ReadAnswer.Unavailable(broken.Message)
        : Applier.Refusal(Logged(broken));

    /// <summary>Takes a confirmed read. Returns false if the node's thread must answer it.</summary>
    /// <param name="read">The read.</param>
    /// <param name="waiting">The same read if it has waited already, or null.</param>
    public bool Take(AdmittedRead read, WaitingRead? waiting)
    {
        PreparedQuery? query;
        try
        {
            query = read.Query.IsEmpty ? null : Prepare(read.Query);
        }
        catch (Exception broken)
        {
            callers.Answer(read, Refusal(broken), node.Now);
            return true;
        }

        if (query is null)
            return false;
        if (IsFullFor(query.Kind))
        {
            callers.Answer(read, new ReadAnswer.Busy($"{_waiting.Count} slow queries are waiting"), node.Now);
            return true;
        }

        waiting ??= callers.Track(read);
        waiting.Prepared = query;
        _waiting.Add(waiting);
        BeginNext();
        if (_waiting.Count > 0)
            thread.Arm();
        return true;
    }

    /// <summary>Gives away the places of queries that have become slow, and drops what nobody waits for.</summary>
    public void Continue()
    {
        if (_waiting.Count == 0)
            return;
        BeginNext();
        _waiting.DropUnwanted();
    }

    private bool IsFullFor(string kind) => _waiting.Count >= MaxWaitingInAll
        || (_waiting.Count >= MaxWaiting && _waiting.All.Count(one => one.Prepared!.Kind == kind) >= MaxWaiting);

    private PreparedQuery? Prepare(ReadOnlyMemory<byte> query)
    {
        var key = node.Applier.TokenKey;
        using var tokens = key.Use();
        var run = node.Abilities.QueryLater is { } later ? later(query)
            : node.Machine.QueryInBackground(query) is { } plain ? WithoutPosition(plain) : null;
        return run is null ? null : new(node.Abilities.KindOf(query) ?? "", node.Applier.Position, WithKey(key, run));
    }

    private static Func<T> WithKey<T>(TokenKey key, Func<T> run) => () =>
    {
        using var tokens = key.Use();
        return run();
    };

    private static Func<(ReadOnlyMemory<byte>, long)> WithoutPosition(Func<ReadOnlyMemory<byte>> run) =>
        () => (run(), 0);

    /// <summary>The caller of a typed query gets no stack trace, and over HTTP not even the reason.</summary>
    private Exception Logged(Exception broken)
    {
        if (node.Applier.IsRehearsed && broken is not Machines.CommandFailedException { Kind.IsFromLibrary: false }
            && _throttle.Allows(broken.GetType()))
            thread.Warn("A query has failed. If its input was valid, correct its handler", broken);
        return broken;
    }

    private void BeginNext()
    {
        var now = node.Now;
        _log.Update(_running.Where(one => one.SlowAt <= now).Select(one => one.Kind), _running.Count, BeginNext);
        while (_running.Count < MaxRunning && _running.Count(one => one.SlowAt > now) < MaxQuick && Next() is { } next)
        {
            _waiting.Remove(next);
            Begin(next.Read, next.Prepared!, now);
        }
    }

    /// <summary>The first query among those whose kind has the fewest running ones, or null.</summary>
    private WaitingRead? Next()
    {
        var (best, fewest, last) = (default(WaitingRead), MaxOfOneKind, default(string));
        foreach (var read in _waiting.All)
        {
            var kind = read.Prepared!.Kind;
            if (kind != last && _log.Admits(kind) && RunningOf(kind) is var running && running < fewest)
                (best, fewest) = (read, running);
            if (fewest == 0)
                break;
            last = kind;
        }

        return best;
    }

    private int RunningOf(string kind) => _running.Count(one => one.Kind == kind);

    private void Begin(AdmittedRead read, PreparedQuery query, TimeSpan now)
    {
        var (place, result, seen) = ((query.Kind, now + SlowAfter), default(ReadOnlyMemory<byte>), 0L);
        _running.Add(place);
        effects.Query(query.Kind, () => (result, seen) = query.Run(), broken =>
        {
            _running.Remove(place);
            var position = Math.Max(query.Position, seen);
            callers.Answer(read, broken is null ? new ReadAnswer.Value(result, position) : Refusal(broken), node.Now);
            BeginNext();
        });
    }
}
