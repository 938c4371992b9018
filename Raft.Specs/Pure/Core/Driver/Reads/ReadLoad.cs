using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver.Reads;

/// <summary>
/// Nodes and the real client on one thread, with one mailbox. Unlike in the simulation, queries take time here. A query
/// names its kind and its milliseconds, and runs in the background unless its kind is 0.
/// </summary>
internal sealed class ReadLoad : IClientEffects
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly PriorityQueue<Action, (TimeSpan, long)> _mailbox = new();
    private readonly List<Host> _hosts = [];
    private long _sent;
    private TimeSpan _took;

    public ReadLoad(int nodes = 1)
    {
        Client = new(new() { Nodes = 1, Overdue = 2 * Second, SessionIdleLimit = 3600 * Second }, this);
        var members = Consensus.Given.Voters(nodes);
        _hosts.AddRange(members.Voters.Select((id, number) => new Host(this, id, members, number)));
        _hosts.ForEach(host => host.Driver.Start(1 + _hosts.IndexOf(host)));
        Run(5 * Second);
        Leader = _hosts.Single(host => host.Driver.Role is Leader).Driver;
    }

    public TimeSpan Now { get; private set; } = Second;

    public NodeDriver Leader { get; } = null!;

    public ClientCalls Client { get; }

    /// <summary>Changes the client's calls, as an earlier version would send them.</summary>
    public Func<ClientCall, ClientCall> Sends { get; set; } = call => call;

    public bool IsClientInProcess { get; set; } = true;

    public bool LosesAnswers { get; set; }

    /// <summary>The times at which the leader has sent entries or heartbeats.</summary>
    public List<TimeSpan> Heartbeats { get; } = [];

    /// <summary>The kinds of the queries that have begun.</summary>
    public List<int> Begun { get; } = [];

    public int Running { get; private set; }

    /// <summary>What the state machine reports about its log.</summary>
    public long PinnedLogBytes { get; set; }

    /// <summary>Whether another view than that of a query keeps the log.</summary>
    public bool HasOtherView { get; set; }

    public Asked Read(int kind, int ms, double seconds = 60, ReadConsistency level = ReadConsistency.Linearizable) =>
        Submit(new ClientRead((byte[])[(byte)kind, .. BitConverter.GetBytes(ms)], level), seconds);

    public Asked Submit(IClientRequest request, double seconds = 60)
    {
        var asked = new Asked(this);
        asked.Number = Client.Submit(request, asked, seconds * Second, Now);
        return asked;
    }

    public void Run(TimeSpan time)
    {
        var end = Now + time;
        while (_mailbox.TryPeek(out var next, out var due) && due.Item1 <= end)
        {
            _mailbox.Dequeue();
            Now = due.Item1 > Now ? due.Item1 : Now;
            next();
        }

        Now = end > Now ? end : Now;
    }

    void IClientEffects.Send(int node, ClientCall call) =>
        At(Now, () => Leader.Receive(Sends(call), new Caller(this, call.Call)));

    void IClientEffects.WakeAt(TimeSpan at) => At(at, () => Client.Tick(Now));

    private void At(TimeSpan at, Action action) => _mailbox.Enqueue(action, (at > Now ? at : Now, ++_sent));

    public sealed class Asked(ReadLoad load) : IWaiter
    {
        private readonly TimeSpan _begun = load.Now;

        public long Number { get; set; }

        public ClientAnswer? Answer { get; private set; }

        public TimeSpan Took { get; private set; } = TimeSpan.MaxValue;

        public void Complete(ClientAnswer answer) => (Answer, Took) = (answer, load.Now - _begun);
    }

    private sealed class Caller(ReadLoad load, long call) : ICaller
    {
        public object Client => load;

        public bool IsInProcess => load.IsClientInProcess;

        public void Answer(ClientAnswer answer)
        {
            if (!load.LosesAnswers)
                load.At(load.Now, () => load.Client.Receive(new ClientReturn(call, answer), load.Now));
        }
    }

    private sealed class Host : INodeEffects
    {
        private readonly ReadLoad _load;
        private long _alarm;

        public Host(ReadLoad load, NodeId id, ClusterConfiguration members, int seed)
        {
            _load = load;
            var settings = new NodeSettings { Node = id, ClusterId = "c", InitialConfiguration = members };
            Driver = new(settings, this, new Machine(load), new MemoryImages(), new Random(seed));
        }

        public NodeDriver Driver { get; }

        public TimeSpan Now => _load.Now;

        public DateTimeOffset UtcNow => default;

        public void Send(NodeId to, PeerMessage message)
        {
            if (message is AppendEntries)
                _load.Heartbeats.Add(Now);
            var received = Received.Of(Driver.Gate.Envelope(to, message), null);
            _load.At(Now, () => _load._hosts.Single(host => host.Driver.Settings.Node == to).Driver.Receive(received));
        }

        public void Write(IReadOnlyList<RaftEvent> events) => _load.At(Now, Driver.Written);

        public void Background(Action work, Action<Exception?> done)
        {
            _load._took = TimeSpan.Zero;
            work();
            var queries = _load._took > TimeSpan.Zero ? 1 : 0;
            _load.Running += queries;
            _load.At(Now + _load._took, () =>
            {
                _load.Running -= queries;
                done(null);
            });
        }

        public void WakeAt(TimeSpan at)
        {
            var alarm = ++_alarm;
            _load.At(at, () => (alarm == _alarm ? Driver : null)?.Wake());
        }

        public void SaveSnapshot(LedgerSnapshot snapshot, long position, Action<Exception?> done) =>
            _load.At(Now, () => done(null));

        public void DeleteEvents(long upTo, Action done) => _load.At(Now, done);

        public void Forward(NodeId leader, ClientCall call, ICaller caller) => Assert.Fail("the leader has changed");

        public void Restart() => Assert.Fail("the node restarts");

        public void Stop(string reason, Exception? cause) => Assert.Fail(reason);

        public void DeleteSnapshots(long upTo)
        {
        }

        public void UpdateMembers(ClusterConfiguration configuration)
        {
        }
    }

    private sealed class Machine(ReadLoad load) : IStateMachine, IMachineImage
    {
        MachineAbilities IStateMachine.Abilities => new()
        {
            PinnedLogBytes = () => load.PinnedLogBytes,
            EmptyLog = () => load.PinnedLogBytes = load.Running > 0 || load.HasOtherView ? load.PinnedLogBytes : 0,
        };

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            load.Now += Begin(query);
            return default;
        }

        public Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query) =>
            query.Span[0] == 0 ? null : () =>
            {
                load._took = Begin(query);
                return default;
            };

        public IMachineImage Capture() => this;

        public void WriteTo(Stream target) => target.WriteByte(1);

        public void Restore(Stream image) => image.ReadByte();

        private TimeSpan Begin(ReadOnlyMemory<byte> query)
        {
            load.Begun.Add(query.Span[0]);
            return TimeSpan.FromMilliseconds(BitConverter.ToInt32(query.Span[1..]));
        }
    }
}
