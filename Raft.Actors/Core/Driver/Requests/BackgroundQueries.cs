using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>
/// Runs the queries that a state machine has prepared for another thread, so that they delay no write and no heartbeat.
/// </summary>
internal sealed class BackgroundQueries(INodeState node, INodeThread thread, INodeEffects effects, Requests requests)
{
    /// <summary>The most queries that wait. Each keeps a view of the state in memory.</summary>
    internal const int MaxWaiting = 256;

    private const int MaxRunning = 2;

    private readonly Queue<(long Ticket, long Position, Func<(ReadOnlyMemory<byte>, long)> Run)> _waiting = new();
    private readonly LogThrottle _throttle = new(() => node.Now, TimeSpan.FromMinutes(1));
    private int _running;

    /// <summary>The answer to a query that has thrown an exception. After damage another node can serve it.</summary>
    public Func<Exception, ClientAnswer> Refusal => field ??= broken => thread.Repairs(broken)
        ? new ReadAnswer.Unavailable("this node has found damage in its state")
        : broken is Machines.CommandFailedException { IsTemporary: true } ? new ReadAnswer.Unavailable(broken.Message)
        : Applier.Refusal(Logged(broken));

    /// <summary>Takes a confirmed read. Returns false if the node's thread must answer it.</summary>
    public bool Take(long ticket, ReadOnlyMemory<byte> query)
    {
        try
        {
            if (query.IsEmpty || Prepare(query) is not { } run)
                return false;
            if (_waiting.Count < MaxWaiting)
                _waiting.Enqueue((ticket, node.Applier.Position, run));
            else
                requests.Answer(ticket, new ReadAnswer.Busy($"{MaxWaiting} slow queries are waiting"), node.Now);
        }
        catch (Exception broken)
        {
            requests.Answer(ticket, Refusal(broken), node.Now);
        }

        BeginNext();
        return true;
    }

    private Func<(ReadOnlyMemory<byte>, long)>? Prepare(ReadOnlyMemory<byte> query) =>
        node.Abilities.QueryLater is { } later ? later(query)
        : node.Machine.QueryInBackground(query) is { } run ? WithoutPosition(run) : null;

    private static Func<(ReadOnlyMemory<byte>, long)> WithoutPosition(Func<ReadOnlyMemory<byte>> run) =>
        () => (run(), 0);

    /// <summary>The caller of a typed query gets no stack trace, and over HTTP not even the reason.</summary>
    private Exception Logged(Exception broken)
    {
        if (node.Applier.IsRehearsed && broken is not Machines.CommandFailedException
            && _throttle.Allows(broken.GetType()))
            thread.Warn("A query has failed. If its input was valid, correct its handler", broken);
        return broken;
    }

    private void BeginNext()
    {
        if (_running == MaxRunning || !_waiting.TryDequeue(out var next))
            return;
        _running++;
        var (result, seen) = (default(ReadOnlyMemory<byte>), 0L);
        effects.Background(() => (result, seen) = next.Run(), broken =>
        {
            _running--;
            var position = Math.Max(next.Position, seen);
            requests.Answer(
                next.Ticket, broken is null ? new ReadAnswer.Value(result, position) : Refusal(broken),
                node.Now);
            BeginNext();
        });
    }
}
