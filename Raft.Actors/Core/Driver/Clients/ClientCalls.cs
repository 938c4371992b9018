using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The open requests of one process. It opens a session in the log, numbers the commands in it, and sends a request
/// again if the leader changes or the answer is overdue. Every caller gets one answer. The answer is true for all tries
/// of the request, not only for the last one. This class uses no actor and no clock: each method gets the time.
/// </summary>
/// <param name="settings">The settings.</param>
/// <param name="effects">Carries out the effects.</param>
/// <param name="parts">Fetches large answers; null if no answer passes a transport with frames.</param>
internal sealed partial class ClientCalls(
    ClientCallSettings settings, IClientEffects effects, IncomingAnswers? parts = null)
{
    /// <summary>The most open reads, and the most other requests. Above this limit the answer is Busy.</summary>
    public const int MaxCalls = 16_384;

    // How long a call waits beyond its timeout. A node refuses the request at the timeout, and waiting for that refusal
    // gives the caller a definite outcome in place of Unknown.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(100);

    // The shortest timeout, so that each request is sent at least once.
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(1);

    private static readonly TimeSpan Never = TimeSpan.MaxValue / 2;

    private readonly Dictionary<long, PendingCall> _calls = [];
    private readonly LinkedList<PendingCall> _inOrder = new();
    private readonly DueCalls _due = new();
    private readonly List<PendingCall> _dueNow = [];
    private readonly SessionNumbers _session = new(settings.SequenceBase);
    private TimeSpan _wakeAt = Never;
    private int _nodes = settings.Nodes, _reads;

    // Counts the leaders that the local node has had, so that a call is resent once for each new leader. A call that is
    // sent while there is none counts for the next one, because the node holds it until then.
    private long _leaders;
    private bool _hasLeader = !settings.ReportsLeaderChanges;

    public RetryPace Pace { get; } = new(settings.Overdue);

    /// <summary>The number of the last request.</summary>
    public long LastCall { get; private set; } = settings.LastCall;

    /// <summary>The number of open requests.</summary>
    public int Count => _calls.Count;

    /// <summary>The number of the node that gets the next request.</summary>
    public int Node { get; private set; }

    /// <summary>The open request with a number.</summary>
    public PendingCall this[long number] => _calls[number];

    /// <summary>The list of nodes has changed. The session and all open requests stay.</summary>
    public void UseNodes(int count, int next) => (_nodes, Node) = (count, next);

    /// <summary>Accepts a request and sends it.</summary>
    /// <param name="request">
    /// The request. A command without a session gets a number in the session of this object.
    /// </param>
    /// <param name="waiter">Gets the answer.</param>
    /// <param name="timeout">The time limit for all tries. The answer arrives at most 150 ms after it.</param>
    /// <param name="now">The time.</param>
    /// <param name="traceParent">The W3C traceparent of the request, or null.</param>
    /// <returns>The request's number, for <see cref="Cancel"/>; 0 if there are too many requests.</returns>
    public long Submit(
        IClientRequest request, IWaiter waiter, TimeSpan timeout, TimeSpan now, string? traceParent = null)
    {
        if ((request is ClientRead ? _reads : _calls.Count - _reads) >= MaxCalls)
        {
            waiter.Complete(PendingCall.Busy(request, $"this process has {MaxCalls} open requests"));
            return 0;
        }

        var until = timeout == Timeout.InfiniteTimeSpan || timeout >= Never - now
            ? Never
            : now + (timeout > MinTimeout ? timeout : MinTimeout);
        var call = Add(new PendingCall(++LastCall, request, until, waiter) { TraceParent = traceParent });
        Start(call, now);
        return call.Number;
    }

    /// <summary>
    /// Cancels a request, because its caller no longer waits. It is not sent again, but the cluster may still apply an
    /// earlier try.
    /// </summary>
    /// <param name="number">The number that <see cref="Submit"/> returned.</param>
    public void Cancel(long number)
    {
        if (_calls.TryGetValue(number, out var call))
            Remove(call);
    }

    /// <summary>Handles a node's answer.</summary>
    public void Receive(ClientReturn answer, TimeSpan now)
    {
        if (!_calls.TryGetValue(answer.Call, out var call))
        {
            BackupTaken.Release(answer.Answer); // the request is answered already
            return;
        }

        call.Answered();
        if (!LosesToTransfer(call, answer.Answer))
            Handle(call, answer.Answer, now);
    }

    private void Handle(PendingCall call, ClientAnswer answer, TimeSpan now)
    {
        switch (answer)
        {
            case CommandAnswer.Committed opened when call.Waiter is null:
                Opened(call, opened.Index, now);
                break;
            case CommandAnswer.NotCommitted or CommandAnswer.Unknown or ReadAnswer.Unavailable:
            case CommandAnswer.Busy or CommandAnswer.StateFull when call.IsInDoubt:
            case var _ when call.Waiter is null:
                TryAgain(call, answer, now);
                break;
            case CommandAnswer.NoSession lost when call.IsNumberedHere:
                SessionLost(call, lost, now);
                break;
            default:
                if (call.Request is ClientCommand command && answer is CommandAnswer.Committed or CommandAnswer.Failed)
                    _session.Used(command.Session, now);
                Complete(call, call.ForAllTries(answer));
                break;
        }
    }

    /// <summary>The local node has another leader, or none.</summary>
    public void LeaderChanged(bool isKnown, TimeSpan now)
    {
        _hasLeader = isKnown;
        if (!isKnown)
            return;
        _leaders++;
        SendAgain(call => call.Leader < _leaders || call.Unanswered == 0, now);
    }

    /// <summary>
    /// Resends all requests, because the client has failed over to another node, or that node has a new leader.
    /// </summary>
    public void NodeChanged(TimeSpan now)
    {
        (_hasLeader, _leaders) = (true, _leaders + 1);
        SendAgain(_ => true, now);
    }

    /// <summary>
    /// A removed node has refused to open a session. The commands that wait for that session record the same refusal,
    /// so that their callers learn the real reason if they time out.
    /// </summary>
    public void NodeIsOut(PendingCall refused, ClientAnswer refusal)
    {
        foreach (var waiting in refused.Waiter is null ? _inOrder.Where(other => other.NeedsNumber) : [])
            waiting.Refused(refusal);
    }

    /// <summary>The connection to a node broke: sends its requests to another node.</summary>
    public void ConnectionLost(int node, TimeSpan now)
    {
        if (_nodes == 1)
            return;
        SkipNode(node);
        SendAgain(call => call.Node == node, now);
    }

    /// <summary>
    /// The connection to a node that has answered broke, so the leader may be gone. What the other nodes forward to it
    /// is lost until they notice. So for a while requests are sent again much sooner.
    /// </summary>
    public void SuspectLeader(TimeSpan now)
    {
        if (settings.ReportsLeaderChanges)
            return;
        Pace.SuspectLeader(now);
        foreach (var call in _inOrder.Where(call => call.Unanswered > 0))
            AwaitAnswer(call, now);
    }

    /// <summary>
    /// Handles all requests that are due. Call it at the time that <see cref="IClientEffects.WakeAt"/> got.
    /// </summary>
    public void Tick(TimeSpan now)
    {
        _wakeAt = Never;
        parts?.Tick(now);
        EndTransfers(now);
        _due.Take(now, _dueNow);
        var isCongested = Pace.IsCongested(_inOrder, now);
        foreach (var call in _dueNow)
        {
            if (_calls.ContainsKey(call.Number))
                HandleDue(call, isCongested, now);
        }

        _dueNow.Clear();
        if (_due.Next is { } next)
            WakeAt(next);
    }

    /// <summary>Answers all or some callers, and gives up the session: the client or its history has ended.</summary>
    public void Close(string reason, Func<PendingCall, bool>? which = null)
    {
        foreach (var call in _inOrder.Where(which ?? (_ => true)).ToList())
            Complete(call, call.FinalAnswer(reason));
        _session.Lost(_session.Id);
    }

    private void HandleDue(PendingCall call, bool isCongested, TimeSpan now)
    {
        if (call.Waiter is null && !_inOrder.Any(c => c.NeedsNumber))
            Remove(call);                       // no caller needs the new session
        else if (now >= call.Until + Grace && parts?.Has(call.Number) == true)
            Complete(call, call.FinalAnswer("the request was carried out, but its result did not arrive in time"));
        else if (now >= call.Until + Grace)
            Complete(call, call.FinalAnswer(call.IsInDoubt
                ? "no response arrived in time"
                : "no leader responded in time"));
        else if (call is { IsNumberedHere: true, IsInDoubt: false, Request: ClientCommand { Session: not 0 } refused }
            && !_session.IsLatest(refused))
            NumberAgain(call, refused, now);
        else if (isCongested && call.BytesInDoubt > 0)
            AwaitAnswer(call, now);
        else
        {
            if (call.Unanswered > 0)
                SkipNode(call.Node);
            SendOrWait(call, now);
        }
    }

    private void Start(PendingCall call, TimeSpan now)
    {
        if (call.NeedsNumber && !_session.IsOpening && _session.IsOver(now, settings.SessionIdleLimit))
        {
            _session.BeginOpening();
            SendOrWait(Add(new PendingCall(++LastCall, OpenSession.Instance, Never, null)), now);
        }

        SendOrWait(call, now);
    }

    private void SendOrWait(PendingCall call, TimeSpan now)
    {
        if (IsArriving(call, now))
            AwaitAnswer(call, now);
        else if (now < call.Until && call.MayBeSent && (!call.NeedsNumber || _session.IsOpen))
            Send(call, now);
        else
            WakeFor(call, call.Until + Grace);
    }

    private void Send(PendingCall call, TimeSpan now)
    {
        if (call.Request is ClientCommand command)
            call.Request = _session.Number(command);
        call.Sent(Node, _hasLeader ? _leaders : _leaders + 1);
        AwaitAnswer(call, now);

        // A node without a leader holds the request for this long. That is half the retry interval, so it has refused
        // one try before the next arrives. The node also concludes from it when a read's caller has left.
        var leftMs = (call.Until - now).TotalMilliseconds;
        var waitMs = Math.Min(leftMs, Pace.OverdueAt(now).TotalMilliseconds / 2);
        effects.Send(
            Node,
            new ClientCall(call.Number, call.Request, (int)waitMs)
            {
                TraceParent = call.TraceParent,
                Version = CallerVersion.Present,
                FrameBytes = settings.FrameBytes,
                Shards = call.Waiter?.Shard.Count ?? 0,
                ShardNumber = call.Waiter?.Shard.Number ?? 0,
                Rights = call.Waiter?.Rights ?? 0,
                DeadlineMs = call.Request is ClientRead && leftMs < int.MaxValue ? (int)Math.Ceiling(leftMs) : 0,
            });
    }

    private void AwaitAnswer(PendingCall call, TimeSpan now)
    {
        var again = now + Pace.OverdueAt(now);
        WakeFor(call, call.MayBeSent && again < call.Until ? again : call.Until + Grace);
    }

    /// <summary>Sends the request again after a pause, if there is time left.</summary>
    private void TryAgain(PendingCall call, ClientAnswer answer, TimeSpan now)
    {
        var next = now + RetryPace.PauseAfter(call.Refusals);
        if (answer is CommandAnswer.Unknown)
            call.MayBeApplied();
        else
            call.Refused(answer);
        if (answer is CommandAnswer.NotCommitted { Code: RefusalCode.Removed })
            NodeIsOut(call, answer);
        if (answer is CommandAnswer.NotCommitted or ReadAnswer.Unavailable)
            SkipNode(call.Node);
        if (call.MayBeSent && next < call.Until)
            WakeFor(call, next);
        else if (call.Unanswered == 0)
        {
            var reason = (answer as CommandAnswer.Unknown)?.Reason ?? "there was no time for another try";
            Complete(call, call.FinalAnswer(reason));
        }
        else
            WakeFor(call, call.Until + Grace);
    }

    /// <summary>
    /// The cluster has ended the session, because it was idle for too long or because there were too many. If no
    /// earlier try is in doubt, the command was not applied, and this sends it again in a new session.
    /// </summary>
    private void SessionLost(PendingCall call, CommandAnswer.NoSession lost, TimeSpan now)
    {
        var command = (ClientCommand)call.Request;
        _session.Lost(command.Session);
        if (call.IsInDoubt)
        {
            Complete(call, new CommandAnswer.Unknown(lost.Reason));
            return;
        }

        NumberAgain(call, command, now);
    }

    /// <summary>
    /// Resends a command, which no earlier try has applied, under a new sequence number. Later commands may have
    /// overtaken it. If the session has dropped their results, it treats all lower numbers as already applied, and
    /// would never apply this command under its old one.
    /// </summary>
    private void NumberAgain(PendingCall call, ClientCommand command, TimeSpan now)
    {
        _session.Answered(command.Session, command.Sequence);
        call.Request = command with { Session = 0, Sequence = 0, Acknowledged = 0 };
        Start(call, now);
    }

    private void Opened(PendingCall opening, long session, TimeSpan now)
    {
        Remove(opening);
        _session.Opened(session, now);
        SendAgain(call => call.NeedsNumber, now);
    }

    private void SendAgain(Predicate<PendingCall> which, TimeSpan now)
    {
        foreach (var call in _inOrder)
        {
            if (which(call))
                SendOrWait(call, now);
        }
    }

    private void SkipNode(int node)
    {
        if (node == Node)
            Node = (Node + 1) % _nodes;
    }

    private void WakeFor(PendingCall call, TimeSpan at) => WakeAt(_due.Set(call, at));

    private void WakeAt(TimeSpan at)
    {
        if (at >= _wakeAt)
            return;                             // the timer fires earlier
        _wakeAt = at;
        effects.WakeAt(at);
    }

    private PendingCall Add(PendingCall call)
    {
        _calls.Add(call.Number, call);
        _reads += call.Request is ClientRead ? 1 : 0;
        _inOrder.AddLast(call.Place);
        return call;
    }

    private void Complete(PendingCall call, ClientAnswer answer)
    {
        Remove(call);
        call.Waiter?.Complete(answer);
    }

    private void Remove(PendingCall call)
    {
        _reads -= _calls.Remove(call.Number) && call.Request is ClientRead ? 1 : 0;
        _inOrder.Remove(call.Place);
        DueCalls.Remove(call);
        parts?.Cancel(call.Number);
        if (call.Waiter is null)
            _session.CancelOpening();
        else if (call is { IsNumberedHere: true, Request: ClientCommand { Session: not 0 } command })
            _session.Answered(command.Session, command.Sequence);
    }
}
