using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary><see cref="ClientCalls"/> with a clock that the spec advances. The spec also sends the answers.</summary>
internal sealed class ClientCallsFixture : IClientEffects
{
    public static readonly ClientCommand Write = new(new byte[] { 1 });
    public static readonly ClientRead Read = new(new byte[] { 2 }, ReadConsistency.Linearizable);
    public static readonly CommandAnswer.Committed Committed = new(9, 1, default);
    public static readonly CommandAnswer.Busy Busy = new("the queue is full");
    public static readonly CommandAnswer.NotCommitted NotCommitted = new("no leader is known");
    public static readonly CommandAnswer.Unknown Unknown = new("leadership was lost");
    public static readonly CommandAnswer.NoSession NoSession = new("the session is not known");
    public static readonly CommandAnswer.Refused TooLarge = new("too large");

    private TimeSpan? _wakeAt;

    public ClientCallsFixture(int nodes = 1, bool reportsLeaders = false) => Calls = new ClientCalls(
        new ClientCallSettings
        {
            Nodes = nodes,
            Overdue = TimeSpan.FromSeconds(2),
            SessionIdleLimit = TimeSpan.FromMinutes(10),
            ReportsLeaderChanges = reportsLeaders,
        },
        this);

    public ClientCalls Calls { get; }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    /// <summary>All calls that were sent, in order.</summary>
    public List<(int Node, ClientCall Call, TimeSpan At)> Sent { get; } = [];

    /// <summary>The number of times that it set its timer.</summary>
    public int Wakes { get; private set; }

    /// <summary>The last call that was sent.</summary>
    public ClientCall Last => Sent[^1].Call;

    /// <summary>The last command. It has the session.</summary>
    public ClientCommand LastCommand => (ClientCommand)Last.Request;

    /// <summary>Opens the session for the commands.</summary>
    public ClientCallsFixture WithSession(long id = 7)
    {
        var first = Submit(new ClientCommand(new byte[] { 0 }));
        Answer(new CommandAnswer.Committed(id, 1, default));
        Answer(new CommandAnswer.Committed(id + 1, 1, default));
        Assert.IsType<CommandAnswer.Committed>(first.Answer);
        Sent.Clear();
        return this;
    }

    public Waiting Submit(IClientRequest request, double seconds = 5)
    {
        var waiting = new Waiting();
        waiting.Number = Calls.Submit(request, waiting, TimeSpan.FromSeconds(seconds), Now);
        return waiting;
    }

    /// <summary>A node answers the last call, or another one.</summary>
    public void Answer(ClientAnswer answer, ClientCall? call = null) =>
        Calls.Receive(new ClientReturn((call ?? Last).Call, answer), Now);

    /// <summary>Advances the time, and fires the timer when it is due.</summary>
    public void Run(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_wakeAt is { } at && at <= end)
        {
            (Now, _wakeAt) = (at > Now ? at : Now, null);
            Calls.Tick(Now);
        }

        Now = end;
    }

    void IClientEffects.Send(int node, ClientCall call) => Sent.Add((node, call, Now));

    void IClientEffects.WakeAt(TimeSpan at)
    {
        _wakeAt = at;
        Wakes++;
    }

    internal sealed class Waiting : IWaiter
    {
        public long Number { get; set; }

        public ClientAnswer? Answer { get; private set; }

        public Action? Completed { get; set; }

        public void Complete(ClientAnswer answer)
        {
            Assert.Null(Answer);
            Answer = answer;
            Completed?.Invoke();
        }
    }
}
