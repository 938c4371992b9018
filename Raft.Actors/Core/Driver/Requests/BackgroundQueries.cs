using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Runs the queries that a state machine has prepared for another thread, so that they delay no write and no heartbeat.
/// </summary>
internal sealed class BackgroundQueries(INodeState node, INodeThread thread, INodeEffects effects, Requests requests)
{
    /// <summary>The most queries that wait. Each keeps a view of the state in memory.</summary>
    internal const int MaxWaiting = 256;

    private const int MaxRunning = 2;

    private readonly Queue<(long Ticket, long Position, Func<ReadOnlyMemory<byte>> Run)> _waiting = new();
    private int _running;

    /// <summary>The answer to a query that has thrown an exception. After damage another node can serve it.</summary>
    public Func<Exception, ClientAnswer> Refusal { get; } = broken => thread.Repairs(broken)
        ? new ReadAnswer.Unavailable("this node has found damage in its state")
        : Applier.Refusal(broken);

    /// <summary>Takes a confirmed read. Returns false if the node's thread must answer it.</summary>
    public bool Take(long ticket, ReadOnlyMemory<byte> query)
    {
        try
        {
            if (query.IsEmpty || node.Machine.QueryInBackground(query) is not { } run)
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

    private void BeginNext()
    {
        if (_running == MaxRunning || !_waiting.TryDequeue(out var next))
            return;
        _running++;
        var result = default(ReadOnlyMemory<byte>);
        effects.Background(() => result = next.Run(), broken =>
        {
            _running--;
            requests.Answer(
                next.Ticket, broken is null ? new ReadAnswer.Value(result, next.Position) : Refusal(broken),
                node.Now);
            BeginNext();
        });
    }
}
