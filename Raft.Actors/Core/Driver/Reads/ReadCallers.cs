using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Knows who waits for the reads that take long. A client sends an unanswered read again and again under the same
/// number, because it cannot tell a slow node from a lost message. Such a copy must not run, but it shows that the
/// caller is still there. No client reports a cancellation: it only stops sending copies.
/// </summary>
internal sealed class ReadCallers(INodeState node, Requests requests)
{
    private readonly Dictionary<(object Client, long Call), WaitingRead> _open = [];
    private readonly Dictionary<(object Client, long Call), TimeSpan> _answered = [];
    private readonly Queue<(object Client, long Call)> _answeredInOrder = new();

    /// <summary>
    /// Whether a call is a copy of a confirmed read that waits, runs or has just been answered. That read was confirmed
    /// after the caller had begun to wait, so its answer is right for the copy too.
    /// </summary>
    public bool IsRepeated(ClientCall call, ICaller caller)
    {
        if (_open.Count + _answered.Count == 0 || KeyOf(call, caller) is not { } key)
            return false;
        var now = node.Now;
        ForgetAnswers(now);
        if (!_open.TryGetValue(key, out var first))
            return _answered.TryGetValue(key, out var until) && now < until;
        Heard(first, call, now);
        return true;
    }

    /// <summary>Follows a read until its <see cref="Answer"/>.</summary>
    public WaitingRead Track(AdmittedRead read)
    {
        var waiting = new WaitingRead(read);
        Heard(waiting, read.Call, read.At);
        if (KeyOf(read.Call, read.Caller) is { } key)
            _open[key] = waiting;
        return waiting;
    }

    /// <summary>
    /// Answers a read. After a long one, a copy may be on its way already, so copies are ignored for half of the
    /// client's interval. If the answer is lost, the next copy runs the query again.
    /// </summary>
    public void Answer(AdmittedRead read, ClientAnswer answer, TimeSpan now)
    {
        var isLate = now - read.At >= HalfInterval(read.Call);
        if ((isLate || _open.Count > 0) && KeyOf(read.Call, read.Caller) is { } key)
        {
            _open.Remove(key);
            ForgetAnswers(now);
            if (isLate && answer is ReadAnswer.Value && _answered.TryAdd(key, now + HalfInterval(read.Call)))
                _answeredInOrder.Enqueue(key);
        }

        requests.Answer(read.Ticket, answer, now);
    }

    private static (object Client, long Call)? KeyOf(ClientCall call, ICaller caller) =>
        call.Call != 0 && caller.Client is { } client ? (client, call.Call) : null;

    /// <summary>The clients of all versions send half of their interval, or less if they give up earlier.</summary>
    private static TimeSpan HalfInterval(ClientCall call) => TimeSpan.FromMilliseconds(call.TimeoutMs);

    private void Heard(WaitingRead read, ClientCall call, TimeSpan now)
    {
        if (call.DeadlineMs > 0)
            read.Deadline = now + TimeSpan.FromMilliseconds(call.DeadlineMs);
        if (call is not { Call: not 0, TimeoutMs: > 0 })
            return;

        // A client in another process sends each copy to the next member.
        var nodes = read.Read.Caller.IsInProcess ? 1 : Math.Max(1, node.Ledger.Configuration.Members.Count);
        read.SilentAt = now + (((2 * nodes) + 1) * HalfInterval(call));
    }

    private void ForgetAnswers(TimeSpan now)
    {
        while (_answeredInOrder.TryPeek(out var oldest) && _answered[oldest] <= now)
            _answered.Remove(_answeredInOrder.Dequeue());
    }
}
