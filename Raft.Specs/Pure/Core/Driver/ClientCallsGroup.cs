using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>
/// A group with many faults, as its clients see it. It has a full queue or no leader, loses or delays requests and
/// answers, answers "unknown" and applies the command later, refuses a command on one node and accepts it on another,
/// and deletes sessions.
/// </summary>
internal sealed class ClientCallsGroup(Random random, Action<TimeSpan, Action> after)
{
    private readonly Dictionary<long, Session> _sessions = [];
    private readonly double _faultProbability = random.NextDouble() * 0.3;
    private long _index;
    private Fault _fault;

    private enum Fault
    {
        None,
        Full,
        Leaderless,
    }

    /// <summary>The number of times that each write or membership change was applied, by its name.</summary>
    public Dictionary<long, int> Applied { get; } = [];

    /// <summary>The number of commands that came again and got their first answer.</summary>
    public int Repeats { get; private set; }

    public bool HasLeader => _fault != Fault.Leaderless;

    /// <summary>Changes the fault at random.</summary>
    public void ChangeFault() => _fault = (Fault)random.Next(3);

    /// <summary>Ends all faults.</summary>
    public void EndFaults() => _fault = Fault.None;

    /// <summary>The group gets a request. <paramref name="answer"/> gets the answer, if there is one.</summary>
    public void Take(ClientCall call, Action<ClientAnswer> answer)
    {
        switch (_fault)
        {
            case Fault.Leaderless:
                after(Ms(call.TimeoutMs), () =>
                {
                    if (HasLeader)
                        Take(call, answer);
                    else
                        answer(Refusal(call.Request, new CommandAnswer.NotCommitted("no leader")));
                });
                break;
            case Fault.Full:
                answer(Refusal(call.Request, new CommandAnswer.Busy("full")));
                break;
            case Fault.None when Chance(_faultProbability / 4):
                answer(Refusal(call.Request, new CommandAnswer.Refused("too large here")));
                break;
            case Fault.None when Chance(_faultProbability):
                answer(Refusal(call.Request, new CommandAnswer.Unknown("leadership was lost")));
                if (Chance(0.5))
                    after(Ms(random.Next(5000)), () => Apply(call.Request));
                break;
            default:
                var delay = Ms(Chance(_faultProbability) ? random.Next(4000) : random.Next(20));
                after(delay, () => answer(Apply(call.Request)));
                break;
        }
    }

    /// <summary>The name of a write or of a membership change.</summary>
    public static long NameOf(IClientRequest request) => request switch
    {
        ClientCommand command => BitConverter.ToInt64(command.Command.Span),
        TransferLeadership order => long.Parse(order.To!.Value.Value),
        _ => 0,
    };

    private static ClientAnswer Refusal(IClientRequest request, CommandAnswer answer) =>
        request is ClientRead ? new ReadAnswer.Unavailable("not now") : answer;

    private static TimeSpan Ms(int ms) => TimeSpan.FromMilliseconds(ms);

    private bool Chance(double probability) => random.NextDouble() < probability;

    private ClientAnswer Apply(IClientRequest request)
    {
        var done = new CommandAnswer.Committed(++_index, 1, default);
        if (_sessions.Count > 0 && Chance(0.002))
            _sessions.Remove(_sessions.Keys.First());
        switch (request)
        {
            case ClientRead: return new ReadAnswer.Value(default, _index);
            case OpenSession: _sessions[_index] = new Session(); return done;
            case ClientCommand command when !_sessions.ContainsKey(command.Session):
                return new CommandAnswer.NoSession("forgotten");
            case ClientCommand command: return ApplyOnce(_sessions[command.Session], command, done);
            default: ApplyKind(request); return done;
        }
    }

    private CommandAnswer ApplyOnce(Session session, ClientCommand command, CommandAnswer.Committed done)
    {
        session.DroppedBelow = Math.Max(session.DroppedBelow, command.Acknowledged);
        if (session.Answers.TryGetValue(command.Sequence, out var first))
        {
            Repeats++;
            return first;
        }

        if (command.Sequence < session.DroppedBelow)
            return new CommandAnswer.Refused("acknowledged before");
        ApplyKind(command);
        return session.Answers[command.Sequence] = done;
    }

    private void ApplyKind(IClientRequest request) =>
        Applied[NameOf(request)] = Applied.GetValueOrDefault(NameOf(request)) + 1;

    private sealed class Session
    {
        public Dictionary<long, CommandAnswer> Answers { get; } = [];

        public long DroppedBelow { get; set; }
    }
}
