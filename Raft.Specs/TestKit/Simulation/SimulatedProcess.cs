using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// A process with several writes and reads at the same time. It uses <see cref="ClientCalls"/>, as the gateway actor
/// does. All its answers must be true.
/// </summary>
internal sealed class SimulatedProcess : IClientEffects, ISimulatedClient
{
    private const int OperationsPerClient = 1_000_000;

    private readonly SimulatedCluster _cluster;
    private readonly Random _random;
    private readonly ClientCalls _calls;
    private readonly int _number;
    private readonly int _width;
    private readonly double _reads;
    private readonly int _paceMs;
    private readonly bool _losesAnswers;
    private long _operations;
    private long _alarm;
    private int _underWay;
    private bool _isStopping;

    public SimulatedProcess(int number, SimulatedCluster cluster, Random random, bool losesAnswers)
    {
        (_number, _cluster, _random, _losesAnswers) = (number, cluster, random, losesAnswers);
        (_width, _reads, _paceMs) = (1 + random.Next(5), random.NextDouble() * 0.7, 4 + random.Next(80));
        _calls = new ClientCalls(
            new ClientCallSettings
            {
                Nodes = SimulatedCluster.MaxNodes,
                Overdue = TimeSpan.FromMilliseconds(300 + random.Next(2000)),
                SessionIdleLimit = cluster.SessionIdleLimit / 2,
            },
            this);
    }

    public long Done { get; private set; }

    public void Start()
    {
        _isStopping = false;
        for (; _underWay < _width; _underWay++)
            Next();
    }

    public void Stop() => _isStopping = true;

    public void Send(int node, ClientCall call)
    {
        if (call.Request is ClientCommand command)
            _cluster.AnswerChecker.Asked(command.Command.Span);
        // the list includes nodes that started later, because all the first nodes may be removed
        _cluster.All[node % _cluster.All.Count].Ask(call, answer =>
        {
            if (_losesAnswers && _random.Next(20) == 0)
                _cluster.Count(FaultKinds.LostAnswer);
            else
                _cluster.After(TimeSpan.Zero, () => _calls.Receive(new ClientReturn(call.Call, answer), _cluster.Now));
        }, client: this);
    }

    public void WakeAt(TimeSpan at)
    {
        var alarm = ++_alarm;
        _cluster.After(at > _cluster.Now ? at - _cluster.Now : TimeSpan.Zero, () =>
        {
            if (alarm == _alarm)
                _calls.Tick(_cluster.Now);
        });
    }

    private void Next() => _cluster.After(TimeSpan.FromMilliseconds(_random.NextDouble() * _paceMs), () =>
    {
        if (_isStopping)
            _underWay--;
        else if (_random.NextDouble() < _reads)
            Read();
        else
            Write();
    });

    private void Submit(IClientRequest request, Action<ClientAnswer> answered) => _calls.Submit(
        request,
        new Waiter(answer =>
        {
            answered(answer);
            Next();
        }),
        TimeSpan.FromMilliseconds(200 + _random.Next(8000)),
        _cluster.Now);

    private void Write()
    {
        var (id, floor) = ((long)_number * OperationsPerClient + ++_operations, _cluster.AnswerChecker.Floor);
        var key = _random.Next(30) == 0 ? RegisterMachine.NoKey : _random.Next(4);
        Submit(_cluster.Command(new RegisterCommand(id, id, key, id), _random), answer =>
        {
            switch (answer)
            {
                case CommandAnswer.Committed when key == RegisterMachine.NoKey:
                    throw new CheckFailed($"operation {id} is impossible, but the answer is {answer}");
                case CommandAnswer.Committed committed:
                    _cluster.AnswerChecker.Wrote(id, floor, committed);
                    Done++;
                    break;
                case CommandAnswer.Failed when key == RegisterMachine.NoKey:
                case CommandAnswer.NotCommitted or CommandAnswer.Busy or CommandAnswer.Refused
                    or CommandAnswer.NeedsUpgrade or CommandAnswer.StateFull:
                    _cluster.AnswerChecker.NotDone(id);
                    break;
                case CommandAnswer.Unknown:
                    break;
                default:
                    throw new CheckFailed($"a write got the wrong answer {answer}");
            }
        });
    }

    private void Read()
    {
        var read = _cluster.Query(_random, (ReadConsistency)_random.Next(3));
        var floor = _cluster.AnswerChecker.Floor;
        Submit(read, answer =>
        {
            if (answer is not ReadAnswer.Value value)
                return;
            _cluster.AnswerChecker.Read(read, floor, value);
            Done++;
        });
    }

    private sealed class Waiter(Action<ClientAnswer> answered) : IWaiter
    {
        public void Complete(ClientAnswer answer) => answered(answer);
    }
}

/// <summary>A client of a simulated cluster.</summary>
internal interface ISimulatedClient
{
    /// <summary>The number of writes and reads with a known outcome.</summary>
    long Done { get; }

    /// <summary>Sends requests until <see cref="Stop"/>.</summary>
    void Start();

    /// <summary>Sends no new requests.</summary>
    void Stop();
}
