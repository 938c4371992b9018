using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>
/// Clients write for a minute to a group with faults, with many seeds. Each command is applied at most once, and each
/// answer is true.
/// </summary>
public sealed class ClientCallsModelSpecs
{
    [Fact]
    public void In_every_failure_a_write_is_applied_at_most_once_and_every_answer_is_right()
    {
        var answers = new Dictionary<string, int>();
        var repeats = 0;
        for (var seed = 1; seed <= 30; seed++)
        {
            var run = new Run(seed);
            run.Go();
            repeats += run.Group.Repeats;
            foreach (var answer in run.Callers.Select(c => c.Answer?.GetType().Name ?? "none"))
                answers[answer] = answers.GetValueOrDefault(answer) + 1;
        }

        // a run without faults would prove nothing
        Assert.True(repeats > 100, $"only {repeats} commands came twice");
        foreach (var kind in new[] { "Committed", "NotCommitted", "Busy", "Refused", "Unknown", "Value", "none" })
        {
            var times = answers.GetValueOrDefault(kind);
            Assert.True(times > 100, $"the answer {kind} came {times} times");
        }
    }

    private sealed class Run : IClientEffects
    {
        private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

        private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
        private readonly Random _random;
        private readonly int _seed;
        private readonly ClientCalls _calls;
        private readonly double _lost;
        private TimeSpan _now;
        private long _order;
        private long _wake;

        public Run(int seed)
        {
            _seed = seed;
            _random = new Random(seed);
            _lost = _random.NextDouble() * 0.2;
            Group = new ClientCallsGroup(_random, After);
            _calls = new ClientCalls(
                new ClientCallSettings
                {
                    Nodes = 1 + _random.Next(3),
                    Overdue = TimeSpan.FromMilliseconds(200 + _random.Next(2000)),
                    SessionIdleLimit = TimeSpan.FromSeconds(1 + _random.Next(20)),
                    ReportsLeaderChanges = _random.Next(2) == 0,
                },
                this);
        }

        public ClientCallsGroup Group { get; }

        public List<Caller> Callers { get; } = [];

        public void Go()
        {
            for (var i = 0; i < 10; i++)
                After(Ms(1000), Submit);
            After(Ms(500), ChangeFault);
            while (_events.TryDequeue(out var next, out var when))
            {
                _now = when.At;
                Assert.True(_now < 2 * Minute, $"seed {_seed}: requests are under way long after the last was made");
                next();
            }

            Assert.Equal(0, _calls.Count);
            Callers.ForEach(Check);
        }

        void IClientEffects.Send(int node, ClientCall call)
        {
            if (Chance(_lost))
                return;
            After(Ms(Chance(0.02) ? 3000 : 10), () => Group.Take(call, answer =>
            {
                if (!Chance(_lost))
                    After(Ms(10), () => _calls.Receive(new ClientReturn(call.Call, answer), _now));
            }));
        }

        void IClientEffects.WakeAt(TimeSpan at)
        {
            var wake = ++_wake;
            After(at - _now, () =>
            {
                if (wake == _wake)
                    _calls.Tick(_now);
            });
        }

        private void Submit()
        {
            if (_now > Minute)
                return;
            var name = Callers.Count + 1;
            IClientRequest request = _random.Next(10) switch
            {
                0 => new ClientRead(default, ReadConsistency.Linearizable),
                1 => new TransferLeadership(new NodeId($"{name}")),
                _ => new ClientCommand(BitConverter.GetBytes((long)name)),
            };
            var until = _now + Ms(3000);
            var caller = new Caller(name, request, answer =>
            {
                Assert.True(_now <= until + TimeSpan.FromMilliseconds(150), $"seed {_seed}: an answer came at {_now}");
                After(Ms(100), Submit);
            });
            Callers.Add(caller);
            var number = _calls.Submit(request, caller, until - _now, _now);
            if (Chance(0.05))
                After(Ms(1000), () => Forget(number, caller));
        }

        private void Forget(long number, Caller caller)
        {
            if (caller.Answer is not null)
                return;
            _calls.Cancel(number);
            Submit();
        }

        private void ChangeFault()
        {
            var before = Group.HasLeader;
            if (_now < Minute)
                Group.ChangeFault();
            else
                Group.EndFaults();
            if (before != Group.HasLeader)
                _calls.LeaderChanged(Group.HasLeader, _now);
            if (Chance(0.2))
                _calls.ConnectionLost(0, _now);
            if (Chance(0.2))
                _calls.SuspectLeader(_now);
            if (_now < Minute)
                After(Ms(2000), ChangeFault);
        }

        private void Check(Caller caller)
        {
            var times = Group.Applied.GetValueOrDefault(caller.Name);
            var isTrue = caller.Answer switch
            {
                CommandAnswer.Committed => times == 1,
                CommandAnswer.NotCommitted or CommandAnswer.Busy or CommandAnswer.Refused => times == 0,
                CommandAnswer.NoSession => false,
                _ => times <= 1,
            };
            Assert.True(isTrue, $"seed {_seed}: {caller.Request} was done {times} times and answered {caller.Answer}");
        }

        private void After(TimeSpan delay, Action action) => _events.Enqueue(action, (_now + delay, ++_order));

        private TimeSpan Ms(int most) => TimeSpan.FromMilliseconds(_random.Next(1, most + 1));

        private bool Chance(double probability) => _random.NextDouble() < probability;
    }

    private sealed class Caller(long name, IClientRequest request, Action<ClientAnswer> completed) : IWaiter
    {
        public long Name => name;

        public IClientRequest Request => request;

        public ClientAnswer? Answer { get; private set; }

        public void Complete(ClientAnswer answer)
        {
            Assert.Null(Answer);
            Answer = answer;
            completed(answer);
        }
    }
}
