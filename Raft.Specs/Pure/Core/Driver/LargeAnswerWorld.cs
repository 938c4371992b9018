using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>
/// Clients and one node with a network between them, in virtual time. Each message passes the codec, and must fit into
/// the frame. A request is the size of its result. Like a full session, the node stores no result of a command.
/// </summary>
internal sealed class LargeAnswerWorld
{
    private const string NodeName = "node";

    private static readonly byte[] Noise = RandomBytes(33 << 20);

    private readonly PriorityQueue<Action, (TimeSpan, long)> _events = new();
    private readonly HashSet<(long Session, long Sequence)> _applied = [];
    private readonly Dictionary<long, long> _highest = [];
    private readonly Random _random;
    private readonly int _frame;
    private long _lastEvent;
    private long _lastIndex;
    private long _partBytes;

    public LargeAnswerWorld(int seed = 0, int frame = 4 << 20, long budget = 256 << 20)
    {
        (_random, _frame, Outgoing, Incoming) = (new Random(seed), frame, new(budget), new(budget));
        Node = new OutgoingAnswers(Outgoing, frame, _random);
    }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    public OutgoingAnswers Node { get; }

    public AnswerMemory Outgoing { get; }

    public AnswerMemory Incoming { get; }

    /// <summary>Returns what arrives instead of a message: nothing, or several messages.</summary>
    public Func<object, IEnumerable<object>> Network { get; set; } = message => [message];

    /// <summary>Whether a session takes all lower numbers for answered, as after a result above its limit.</summary>
    public bool DropsLowerNumbers { get; init; }

    /// <summary>The time of a message on its way.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The number of commands and reads that the node has got.</summary>
    public int Tries { get; private set; }

    public int Applied => _applied.Count;

    /// <summary>The most bytes of parts that were on their way together.</summary>
    public long MostPartBytes { get; private set; }

    public long MostOutgoing { get; private set; }

    public long MostIncoming { get; private set; }

    public static ReadOnlyMemory<byte> ResultOf(int size) => Noise.AsMemory(size % 1000, size);

    public static ClientCommand Command(int size) => new(BitConverter.GetBytes(size));

    public static ClientRead Read(int size) => new(BitConverter.GetBytes(size), ReadConsistency.Linearizable);

    public Client Connect() => new(this);

    public void Run(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_events.TryPeek(out var next, out var at) && at.Item1 <= end)
        {
            _events.Dequeue();
            Now = at.Item1;
            Node.Expire(Now);
            next();
            MostOutgoing = Math.Max(MostOutgoing, Outgoing.Used);
            MostIncoming = Math.Max(MostIncoming, Incoming.Used);
        }

        Node.Expire(Now = end);
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(1).NextBytes(bytes);
        return bytes;
    }

    private void At(TimeSpan at, Action action) => _events.Enqueue(action, (at > Now ? at : Now, ++_lastEvent));

    private void Send(object sent, Action<object> receive)
    {
        foreach (var message in Network(sent))
        {
            var (bytes, part) = (RaftCodec.Encode(message), (message as AnswerPart)?.Data.Length ?? 0);
            Assert.InRange(bytes.Length, 0, _frame - 1000);
            MostPartBytes = Math.Max(MostPartBytes, _partBytes += part);
            At(Now + Latency, () =>
            {
                _partBytes -= part;
                receive(RaftCodec.Decode(RaftCodec.ManifestOf(message), bytes));
            });
        }
    }

    private void Serve(Client client, object message)
    {
        switch (message)
        {
            case FetchPart fetch: Send(Node.Fetch(client, fetch, Now), client.Receive); break;
            case ReleaseAnswer release: Node.Release(client, release); break;
            case ClientCall call:
                Tries += call.Request is OpenSession ? 0 : 1;
                if (Node.Admit(client, call) is { } early)
                    Return(call, early);
                else
                    At(Now + Latency, () => Return(call, Answer(call)));
                break;
            default: throw new InvalidOperationException($"a client sent {message}");
        }

        ClientAnswer Answer(ClientCall call) => Node.Answer(client, call, Apply(call.Request), _ => 1000, Now);

        void Return(ClientCall call, ClientAnswer answer) => Send(new ClientReturn(call.Call, answer), client.Receive);
    }

    private ClientAnswer Apply(IClientRequest request) => request switch
    {
        ClientRead read => new ReadAnswer.Value(ResultOf(BitConverter.ToInt32(read.Query.Span)), _lastIndex),
        ClientCommand command when !IsOvertaken(command) && _applied.Add((command.Session, command.Sequence)) =>
            new CommandAnswer.Committed(++_lastIndex, 1, ResultOf(BitConverter.ToInt32(command.Command.Span))),
        ClientCommand => new CommandAnswer.Forgotten("the session no longer has the response"),
        _ => new CommandAnswer.Committed(++_lastIndex, 1, default),
    };

    private bool IsOvertaken(ClientCommand command)
    {
        var highest = Math.Max(_highest.GetValueOrDefault(command.Session), command.Sequence);
        _highest[command.Session] = highest;
        return DropsLowerNumbers && command.Sequence < highest;
    }

    /// <summary>The result of a request. It is compared at once, so that the spec keeps no large result.</summary>
    internal sealed class Outcome(int size) : IWaiter
    {
        public long Number { get; set; }

        public bool IsWhole { get; private set; }

        /// <summary>The answer if it has no result.</summary>
        public ClientAnswer? Other { get; private set; }

        public void Complete(ClientAnswer answer)
        {
            Assert.False(IsWhole || Other is not null, "a request has two answers");
            if (((answer as CommandAnswer.Committed)?.Result ?? (answer as ReadAnswer.Value)?.Result) is { } result)
                Assert.True(IsWhole = result.Span.SequenceEqual(ResultOf(size).Span), "the result is wrong");
            else
                Other = answer;
        }
    }

    internal sealed class Client : IClientEffects
    {
        private readonly LargeAnswerWorld _world;
        private long _timer;

        public Client(LargeAnswerWorld world)
        {
            _world = world;
            var settings = new ClientCallSettings
            {
                Nodes = 1,
                Overdue = TimeSpan.FromSeconds(2),
                SessionIdleLimit = TimeSpan.FromHours(1),
                FrameBytes = world._frame,
            };
            Calls = new ClientCalls(settings, this, new IncomingAnswers(world.Incoming, (_, message) => Tell(message)));
        }

        public ClientCalls Calls { get; }

        public Outcome Ask(int size, bool isRead = false, double seconds = 300)
        {
            var outcome = new Outcome(size);
            outcome.Number = Calls.Submit(
                isRead ? Read(size) : Command(size), outcome, TimeSpan.FromSeconds(seconds), _world.Now);
            return outcome;
        }

        public void Receive(object message)
        {
            if (message is AnswerPart part)
                Calls.Receive(part, NodeName, _world.Now);
            else
                Calls.Receive((ClientReturn)message, NodeName, _world.Now);
        }

        void IClientEffects.Send(int node, ClientCall call) => Tell(call);

        void IClientEffects.WakeAt(TimeSpan at)
        {
            var timer = ++_timer;
            _world.At(at, () =>
            {
                if (timer == _timer)
                    Calls.Tick(_world.Now);
            });
        }

        private void Tell(object message) => _world.Send(message, arrived => _world.Serve(this, arrived));
    }
}
