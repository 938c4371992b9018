using Akka.Actor;

namespace Raft.Testing.VirtualTime;

/// <summary>The random faults of the links of a network.</summary>
internal sealed record LinkFaults
{
    /// <summary>No faults: each message arrives once, after one millisecond.</summary>
    public static readonly LinkFaults None = new();

    /// <summary>The minimum delay of a message.</summary>
    public TimeSpan MinDelay { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The maximum delay of a message.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The fraction of lost messages, from 0 to 1.</summary>
    public double Loss { get; init; }

    /// <summary>
    /// The fraction of messages that arrive twice, from 0 to 1. Requests with a sender and answers always arrive at
    /// most once.
    /// </summary>
    public double Duplication { get; init; }

    /// <summary>
    /// Whether a message can arrive before an earlier one from the same sender. Akka.Remote keeps the order during a
    /// connection, so this is off by default.
    /// </summary>
    public bool Reorders { get; init; }
}

/// <summary>
/// Sends messages between named endpoints with delays, losses, duplicates and partitions. The seed decides them. It
/// replaces Akka.Remote between several ActorSystems in one process and in virtual time.
/// </summary>
internal sealed class VirtualNetwork
{
    private readonly VirtualWorld _world;
    private readonly Random _random;
    private readonly Dictionary<string, Endpoint> _endpoints = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<(string From, string To)> _cuts = [];
    private readonly Dictionary<(string From, string To), TimeSpan> _lastArrivals = [];

    internal VirtualNetwork(VirtualWorld world, Random random) => (_world, _random) = (world, random);

    /// <summary>The faults of the links.</summary>
    public LinkFaults Faults { get; set; } = LinkFaults.None;

    /// <summary>
    /// Whether messages are serialized, with the serializers of the sender's ActorSystem. On by default, because
    /// Akka.Remote does it too.
    /// </summary>
    public bool Serializes { get; set; } = true;

    /// <summary>The text of a message in the trace, or null to write no messages.</summary>
    public Func<object, string>? Describe { get; set; } = message => message.ToString() ?? "";

    /// <summary>The number of delivered messages.</summary>
    public long Delivered { get; private set; }

    /// <summary>The number of lost messages.</summary>
    public long Lost { get; private set; }

    /// <summary>
    /// Gives an actor a name on the network. If the name exists, it now means this actor, as after a restart.
    /// Without an actor, each message goes to the path that its sender gives.
    /// </summary>
    public void Register(string name, ActorSystem system, IActorRef? actor)
    {
        _names.Add(name);
        _endpoints[name] = new Endpoint(system, actor);
    }

    /// <summary>
    /// Sends a message. It can be lost. If there is a sender, the receiver's answers use the same network.
    /// </summary>
    public void Send(string from, string to, object message, IActorRef? sender = null, string? path = null) =>
        Post(new Letter(from, to, message, sender) { Path = path });

    /// <summary>
    /// Cuts the link between two endpoints in one or both directions. Messages on the way are lost too.
    /// </summary>
    public void Cut(string from, string to, bool bothWays = true)
    {
        _cuts.Add((from, to));
        if (bothWays)
            _cuts.Add((to, from));
    }

    /// <summary>Cuts all links between an endpoint and the others, including those that are down.</summary>
    public void Isolate(string name) => Partition(name);

    /// <summary>Splits the network. Messages arrive only within the group, or among the others.</summary>
    public void Partition(params string[] group)
    {
        foreach (var inside in group)
            foreach (var outside in _names.Except(group))
                Cut(inside, outside);
    }

    /// <summary>Restores all links. <see cref="Faults"/> do not change.</summary>
    public void Heal() => _cuts.Clear();

    internal void Disconnect(ActorSystem system)
    {
        foreach (var name in _endpoints.Where(pair => pair.Value.System == system).Select(pair => pair.Key).ToList())
            _endpoints.Remove(name);
    }

    private bool IsCut(string from, string to) => _cuts.Contains((from, to));

    private bool Happens(double share) => share > 0 && _random.NextDouble() < share;

    private TimeSpan DrawDelay(string from, string to)
    {
        var spread = (Faults.MaxDelay - Faults.MinDelay).Ticks;
        var delay = Faults.MinDelay + TimeSpan.FromTicks(spread > 0 ? _random.NextInt64(spread + 1) : 0);
        var arrival = _world.Now + delay;
        if (!Faults.Reorders && _lastArrivals.TryGetValue((from, to), out var last) && last > arrival)
            arrival = last;
        _lastArrivals[(from, to)] = arrival;
        return arrival - _world.Now;
    }

    private void Post(Letter letter)
    {
        var (from, to) = (letter.From, letter.To);
        if (!_endpoints.TryGetValue(from, out var origin) || IsCut(from, to) || Happens(Faults.Loss))
        {
            Lose(from, to, letter.Message);
            return;
        }

        var frozen = Serializes ? SerializedObject.Of(origin.System, letter.Message) : null;
        var copies = !letter.IsPartOfRequest && Happens(Faults.Duplication) ? 2 : 1;
        for (var copy = 0; copy < copies; copy++)
            _world.Clock.Schedule(DrawDelay(from, to), () => Deliver(letter, frozen));
    }

    private void Deliver(Letter letter, SerializedObject? frozen)
    {
        var (from, to, message, sender) = letter;
        if (!_endpoints.TryGetValue(to, out var receiver) || IsCut(from, to))
        {
            Lose(from, to, message);
            return;
        }

        Delivered++;
        Note(from, "->", to, message);
        var answersTo = sender switch
        {
            null => ActorRefs.NoSender,
            // As over Akka.Remote, the answer to a forwarded message goes straight to its first sender.
            ReturnAddress first => new ReturnAddress(this, to, first.Endpoint, first.Asker, receiver.System),
            _ => new ReturnAddress(this, to, from, sender, receiver.System),
        };
        var actor = letter.Receiver ?? receiver.Actor
            ?? ((ExtendedActorSystem)receiver.System).Provider.RootGuardian.GetChild(letter.Path!.Split('/')[1..]);
        actor.Tell(frozen is null ? message : frozen.Thaw(receiver.System), answersTo);
    }

    private void Lose(string from, string to, object message)
    {
        Lost++;
        Note(from, "-x", to, message);
    }

    private void Note(string from, string arrow, string to, object message)
    {
        if (Describe is { } describe)
            _world.Trace.Note($"{from} {arrow} {to} {describe(message)}");
    }

    private sealed record Endpoint(ActorSystem System, IActorRef? Actor);

    private sealed record Letter(string From, string To, object Message, IActorRef? Sender)
    {
        /// <summary>
        /// The sender of the request, if this is an answer. The answer goes to it and not to the endpoint's actor.
        /// </summary>
        public IActorRef? Receiver { get; init; }

        /// <summary>The path of the receiver, if its endpoint has no actor.</summary>
        public string? Path { get; init; }

        /// <summary>Akka delivers each message at most once, and code that counts answers needs this.</summary>
        public bool IsPartOfRequest => Sender is not null || Receiver is not null;
    }

    /// <summary>The sender of a message, as its receiver sees it.</summary>
    private sealed class ReturnAddress(
        VirtualNetwork network, string receiver, string endpoint, IActorRef asker, ActorSystem here) : MinimalActorRef
    {
        public string Endpoint => endpoint;

        public IActorRef Asker => asker;

        public override ActorPath Path => asker.Path;

        public override IActorRefProvider Provider => ((ExtendedActorSystem)here).Provider;

        protected override void TellInternal(object message, IActorRef sender) =>
            network.Post(new Letter(receiver, endpoint, message, null) { Receiver = asker });
    }
}
