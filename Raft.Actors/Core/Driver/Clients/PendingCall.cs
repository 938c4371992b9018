using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>An open request with the results of its tries.</summary>
internal sealed class PendingCall
{
    private ClientAnswer? _refusal;
    private bool _mayBeApplied;

    public PendingCall(long number, IClientRequest request, TimeSpan until, IWaiter? waiter)
    {
        (Number, Request, Until, Waiter) = (number, request, until, waiter);
        IsNumberedHere = NeedsNumber;
        Place = new LinkedListNode<PendingCall>(this);
        PlaceInDue = new LinkedListNode<PendingCall>(this);
    }

    /// <summary>The request's number, which its answers have too.</summary>
    public long Number { get; }

    /// <summary>The request.</summary>
    public IClientRequest Request { get; set; }

    /// <summary>The time at which its caller stops waiting.</summary>
    public TimeSpan Until { get; }

    /// <summary>The caller; null for the session that <see cref="ClientCalls"/> opens for itself.</summary>
    public IWaiter? Waiter { get; }

    /// <summary>The W3C traceparent of the request, or null.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Its place in the list of all calls, which has the order of their submission.</summary>
    public LinkedListNode<PendingCall> Place { get; }

    /// <summary>Its place in <see cref="DueCalls"/>. Only that class uses it.</summary>
    public LinkedListNode<PendingCall> PlaceInDue { get; }

    /// <summary>The time at which it is due. <see cref="DueCalls"/> sets it.</summary>
    public TimeSpan DueAt { get; set; }

    /// <summary>The node that got the last try.</summary>
    public int Node { get; private set; }

    /// <summary>The number of the leader that got the last try. <see cref="ClientCalls"/> counts the leaders.</summary>
    public long Leader { get; private set; }

    /// <summary>The number of tries without an answer. Each try gets one answer, but it can be lost.</summary>
    public int Unanswered { get; private set; }

    /// <summary>The number of refused tries.</summary>
    public int Refusals { get; private set; }

    /// <summary>Whether <see cref="ClientCalls"/> numbers the command. Otherwise the caller does.</summary>
    public bool IsNumberedHere { get; }

    /// <summary>Whether it is a command without a session.</summary>
    public bool NeedsNumber => Request is ClientCommand { Session: 0 };

    /// <summary>
    /// Roughly how many bytes a retry of this unanswered command would add to the log. 0 for other calls.
    /// </summary>
    public int BytesInDoubt => Unanswered > 0 && Request is ClientCommand command ? command.Command.Length + 64 : 0;

    /// <summary>Whether an earlier try may be applied, now or later: it was sent and not refused.</summary>
    public bool IsInDoubt => _mayBeApplied || Unanswered > 0;

    /// <summary>
    /// Whether it may be sent now. The cluster applies a command with a number only once, and a query changes nothing,
    /// so these may be sent several times. Other requests may be sent again only if all earlier tries were refused.
    /// </summary>
    public bool MayBeSent => !IsInDoubt || Request switch
    {
        ClientCommand or ClientRead or GetStatus or ReadLog or GetStateHash => true,
        OpenSession => Waiter is null,          // an unused session ends by itself
        _ => false,
    };

    /// <summary>Records that it is sent.</summary>
    public void Sent(int node, long leader)
    {
        (Node, Leader) = (node, leader);
        Unanswered++;
    }

    /// <summary>Records the answer to a try.</summary>
    public void Answered() => Unanswered--;

    /// <summary>Records that a try was refused: it was not applied and never will be.</summary>
    public void Refused(ClientAnswer answer)
    {
        _refusal = answer;
        Refusals++;
    }

    /// <summary>Records that the outcome of a try is unknown.</summary>
    public void MayBeApplied() => _mayBeApplied = true;

    /// <summary>What the last try's answer means for the caller, since an earlier try may have been applied.</summary>
    public ClientAnswer ForAllTries(ClientAnswer answer) => answer switch
    {
        CommandAnswer.NoSession lost when IsInDoubt => new CommandAnswer.Unknown(lost.Reason),
        CommandAnswer.Forgotten forgotten => new CommandAnswer.Unknown(forgotten.Reason),
        CommandAnswer.Refused refused when Request is ClientRead =>
            new ReadAnswer.Unavailable(refused.Reason) { FailureDetails = refused.FailureDetails },
        CommandAnswer.Refused refused when IsInDoubt => new CommandAnswer.Unknown(refused.Reason),
        RightsChanged when IsInDoubt && Request is IClientRequest<CommandAnswer> =>
            new CommandAnswer.Unknown(RightsChanged.Reason),
        CommandAnswer.NeedsUpgrade refused when IsInDoubt => new CommandAnswer.Unknown(refused.Reason),
        _ => answer,
    };

    /// <summary>
    /// The answer for the caller if there is no time for another try, or if another try does not help.
    /// </summary>
    /// <param name="reason">The reason, as a sentence.</param>
    public ClientAnswer FinalAnswer(string reason) => Request switch
    {
        ClientRead when _refusal is ReadAnswer refusal => refusal,
        IClientRequest<CommandAnswer> when !IsInDoubt =>
            _refusal as CommandAnswer ?? new CommandAnswer.NotCommitted(reason),
        _ => OutcomeUnknown(Request, reason),
    };

    /// <summary>The answer to a request that has never left its client.</summary>
    public static ClientAnswer NotSent(IClientRequest request, string reason) =>
        Requests.Refusal(new ClientCall(0, request, 0), reason);

    /// <summary>The answer to a request with an unknown outcome.</summary>
    public static ClientAnswer OutcomeUnknown(IClientRequest request, string reason) => request switch
    {
        ClientRead => new ReadAnswer.Unavailable(reason),
        IClientRequest<CommandAnswer> => new CommandAnswer.Unknown(reason),
        _ => new NoAnswer(reason),
    };

    /// <summary>The answer to a request that is refused because there are too many.</summary>
    public static ClientAnswer Busy(IClientRequest request, string reason) => request switch
    {
        ClientRead => new ReadAnswer.Busy(reason),
        IClientRequest<CommandAnswer> => new CommandAnswer.Busy(reason),
        _ => new NoAnswer(reason),
    };
}
