using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Answers the reads that the role has confirmed. A query runs on the node's thread, which sends no heartbeat
/// meanwhile. So all queries share a budget of time. When that is spent, the others wait until the node has handled the
/// messages that have arrived. They then see a later state, which every consistency level allows.
/// </summary>
internal sealed class ConfirmedReads
{
    /// <summary>The most reads that wait for the node's thread: all requests of four processes.</summary>
    internal const int MaxWaiting = 4 * ClientCalls.MaxCalls;

    private readonly INodeState _node;
    private readonly INodeThread _thread;
    private readonly Requests _requests;
    private readonly Func<ClientRead, long, ClientAnswer?> _withoutQuery;
    private readonly ReadLine _waiting;
    private readonly BackgroundQueries _background;
    private TimeSpan _spent;

    /// <param name="node">The node.</param>
    /// <param name="thread">Its thread.</param>
    /// <param name="effects">Runs the background queries.</param>
    /// <param name="requests">Its open requests.</param>
    /// <param name="withoutQuery">
    /// Gets a read and its rights. Returns the answer if the state machine must not be asked now, and otherwise null.
    /// </param>
    public ConfirmedReads(
        INodeState node, INodeThread thread, INodeEffects effects, Requests requests,
        Func<ClientRead, long, ClientAnswer?> withoutQuery)
    {
        (_node, _thread, _requests, _withoutQuery) = (node, thread, requests, withoutQuery);
        Callers = new ReadCallers(node, requests);
        _waiting = new ReadLine(node, Callers);
        _background = new BackgroundQueries(node, thread, effects, Callers);
    }

    public ReadCallers Callers { get; }

    /// <summary>The time to call <see cref="Continue"/>. Zero means after the messages that have arrived.</summary>
    public TimeSpan DueAt => _waiting.Count > 0 ? TimeSpan.Zero : _background.DueAt;

    /// <summary>Answers a read now, or when it has its turn. A barrier runs no query, so it never waits.</summary>
    public void Add(long ticket)
    {
        if (_requests.ReadOf(ticket) is not { } read)
            return;
        if (Callers.IsRepeated(read.Call, read.Caller))
            _requests.Dismiss(ticket, _node.Now);
        else if (read.Query.IsEmpty || (_waiting.Count == 0 && _spent < _node.Settings.ReadBudget))
            Run(read, null);
        else if (_waiting.Count >= MaxWaiting || _waiting.Bytes >= _node.Memory.PendingBytes)
            Callers.Answer(read, new ReadAnswer.Busy($"{_waiting.Count} queries are waiting"), _node.Now);
        else
        {
            _waiting.Add(Callers.Track(read));
            _thread.Arm();
        }
    }

    /// <summary>Begins a new budget, and spends it on the waiting reads.</summary>
    public void Continue()
    {
        _spent = TimeSpan.Zero;
        while (_waiting.First is { } next)
        {
            _waiting.Remove(next);
            Run(next.Read, next);
            if (_spent >= _node.Settings.ReadBudget)
                break;
        }

        _waiting.DropUnwanted();
        _background.Continue();
    }

    private void Run(AdmittedRead read, WaitingRead? waiting)
    {
        if (waiting is not null && _requests.ReadOf(read.Ticket) is null)
            return;                             // the node has given up its state, and has refused all requests
        var begun = _node.Now;
        var answer = _withoutQuery((ClientRead)read.Call.Request, read.Call.Rights)
            ?? (_background.Take(read, waiting) ? null : _node.Applier.Answer(read.Query, _background.Refusal));
        var now = _node.Now;
        _spent += now - begun;
        if (answer is not null)
            Callers.Answer(read, answer, now);
    }
}
