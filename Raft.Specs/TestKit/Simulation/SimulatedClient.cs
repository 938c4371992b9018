using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// A client with one operation at a time. With a session it sends a write again until it knows the outcome. Without a
/// session, a write with an unknown outcome stays open.
/// </summary>
internal sealed class SimulatedClient(int number, SimulatedCluster cluster, Random random, bool losesAnswers)
    : ISimulatedClient
{
    private const int OperationsPerClient = 1_000_000;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly bool _wantsSession = random.Next(3) != 0;
    private readonly double _reads = random.NextDouble();
    private readonly int _paceMs = 4 + random.Next(80);
    private long _session;
    private long _sequence;
    private long _operations;
    private long _attempts;
    private long _waitingFor;
    private bool _isStopping;
    // the node that answered last; after an election this can be the old leader
    private SimulatedNode? _trusted;

    public long Done { get; private set; }

    private long NextAttempt() => (long)number * OperationsPerClient + ++_attempts;

    public void Start()
    {
        _isStopping = false;
        if (_waitingFor == 0)
            Next();
    }

    public void Stop() => _isStopping = true;

    private void Next()
    {
        _waitingFor = 0;
        if (!_isStopping)
            cluster.After(TimeSpan.FromMilliseconds(random.NextDouble() * _paceMs), Send);
    }

    private void Send()
    {
        if (_waitingFor != 0 || _isStopping)
            return;
        if (_wantsSession && _session == 0)
            OpenSession();
        else if (random.NextDouble() < _reads)
            Read();
        else
            Write(++_operations, NewSequence(), cluster.AnswerChecker.Floor);
    }

    private long NewSequence() => _session == 0 ? 0 : ++_sequence;

    private void OpenSession() => Ask(
        Actors.Protocol.OpenSession.Instance,
        answer =>
        {
            if (answer is CommandAnswer.Committed committed)
                (_session, _sequence) = (committed.Index, 0);
            Next();
        },
        Next);

    private void Write(long operation, long sequence, long floor)
    {
        var attempt = NextAttempt();
        var id = (long)number * OperationsPerClient + operation;
        var command = cluster.Command(new RegisterCommand(attempt, id, random.Next(4), attempt), random);
        var (session, acknowledged) = (_session, sequence == 0 ? 0 : sequence);
        Ask(
            command with { Session = session, Sequence = sequence, Acknowledged = acknowledged },
            answer => Wrote(operation, sequence, floor, id, (CommandAnswer)answer),
            () => Retry(operation, sequence, floor),
            check: answer => CheckRefusal(attempt, answer));
    }

    private void Wrote(long operation, long sequence, long floor, long id, CommandAnswer answer)
    {
        switch (answer)
        {
            case CommandAnswer.Committed committed:
                cluster.AnswerChecker.Wrote(id, floor, committed);
                Done++;
                Next();
                break;
            case CommandAnswer.NotCommitted or CommandAnswer.Busy:
                Again(() => Write(operation, sequence, floor));
                break;
            case CommandAnswer.NeedsUpgrade or CommandAnswer.StateFull:
                Next();
                break;
            case CommandAnswer.NoSession:
                _session = 0;
                Next();
                break;
            case CommandAnswer.Unknown:
                Retry(operation, sequence, floor);
                break;
            default:
                throw new CheckFailed($"a client got the wrong answer {answer}");
        }
    }

    /// <summary>A refusal must be true even if the client does not wait for it any more.</summary>
    private void CheckRefusal(long attempt, ClientAnswer answer)
    {
        if (answer is CommandAnswer.NotCommitted or CommandAnswer.Busy or CommandAnswer.NeedsUpgrade
            or CommandAnswer.StateFull)
            cluster.AnswerChecker.Refused(attempt);
    }

    /// <summary>The outcome is not known. With a session the client can send the write again.</summary>
    private void Retry(long operation, long sequence, long floor)
    {
        if (sequence == 0)
            Next();
        else
            Again(() => Write(operation, sequence, floor));
    }

    private void Read()
    {
        var consistency = (ReadConsistency)random.Next(3);
        var (read, floor) = (cluster.Query(random, consistency), cluster.AnswerChecker.Floor);
        Ask(
            read,
            answer =>
            {
                if (answer is ReadAnswer.Value value)
                {
                    cluster.AnswerChecker.Read(read, floor, value);
                    Done++;
                }

                Next();
            },
            Next);
    }

    private void Again(Action action)
    {
        var waiting = ++_attempts;
        _waitingFor = waiting;
        cluster.After(TimeSpan.FromMilliseconds(5 + random.Next(100)), () =>
        {
            if (_waitingFor == waiting)
                action();
        });
    }

    private void Ask(
        IClientRequest request, Action<ClientAnswer> answered, Action gaveUp, Action<ClientAnswer>? check = null)
    {
        var waiting = ++_attempts;
        _waitingFor = waiting;
        _trusted ??= random.Next(3) != 0 && cluster.Leader is { } leader
            ? leader
            : cluster.All[random.Next(cluster.All.Count)];
        var call = new ClientCall(waiting, request, (int)MaxWait.TotalMilliseconds, IsForwarded: random.Next(3) == 0);
        _trusted.Ask(call, answer =>
        {
            check?.Invoke(answer);
            Receive(waiting, answer, answered);
        });
        cluster.After(MaxWait, () =>
        {
            if (_waitingFor != waiting)
                return;
            _trusted = null;
            gaveUp();
        });
    }

    /// <summary>Only the answer to the current request counts, and it can be lost too.</summary>
    private void Receive(long waiting, ClientAnswer answer, Action<ClientAnswer> answered)
    {
        if (_waitingFor != waiting)
            return;
        if (losesAnswers && random.Next(20) == 0)
            cluster.Count(FaultKinds.LostAnswer);
        else
        {
            if (answer is not (CommandAnswer.Committed or ReadAnswer.Value) || random.Next(30) == 0)
                _trusted = null;
            answered(answer);
        }
    }
}
