using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>
/// Sends the messages of many groups to each other host in a shared <see cref="Bundle"/>, because Akka.Remote's cost
/// is mostly per message. No timer delays them: the writer waits for a thread behind the nodes that have work, so
/// bundles grow with the load. A system with few groups sends each message by itself. Any thread may use this
/// class.
/// </summary>
internal sealed class Bundles : IExtension
{
    private readonly ConcurrentDictionary<Address, IActorRef> _readers = [];
    private readonly ConcurrentQueue<Letter> _letters = new();      // limited by Raft's windows, as Akka's queue is
    private readonly ExtendedActorSystem _system;
    private readonly HostLoad _load;
    private readonly IActorRef _writer;
    private readonly int _mostPayloadBytes;
    private int _isWriterDue;

    private Bundles(ExtendedActorSystem system)
    {
        (_system, _load, _writer) = (system, HostLoad.Of(system), ActorRefs.Nobody);
        if (!system.Provider.DefaultAddress.HasGlobalScope)
            return;
        SystemDefaults.AddTo(system);
        _mostPayloadBytes = Transport.Of(system).FrameBytes - RaftCodec.FrameOverheadBytes;
        system.SystemActorOf(
            Props.Create(() => new BundleReader()).WithDispatcher(DirectDispatcher.Path), BundleReader.Name);
        _writer = system.SystemActorOf(
            Props.Create(() => new Writer(this)).WithDispatcher(NodeThreads.DispatcherOf(system)),
            "raft-bundle-writer");
        system.EventStream.Subscribe(_writer, typeof(AssociationEvent));
    }

    public static Bundles Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Learns from a peer's message that its host has nodes, and so reads bundles.</summary>
    public void Heard(IActorRef peer)
    {
        if (_load.LoadScaling.IsMany && peer.IsRemote() && peer.Path.Address is var host && !_readers.ContainsKey(host))
            _readers[host] = _system.Provider.ResolveActorRef($"{host}/system/{BundleReader.Name}");
    }

    /// <summary>Sends a message to a node of a group, or an answer of this system's node to a caller.</summary>
    public void Send(string group, IActorRef to, object message, IActorRef sender)
    {
        if (ReaderFor(to, message) is { } reader)
            Post(new Letter(reader, group, to, message, sender));
        else
            to.Tell(message, sender);
    }

    /// <summary>Sends a probe to a host's reader, behind the messages that wait for a bundle.</summary>
    public void SendBehind(IActorRef reader, Identify probe, IActorRef sender)
    {
        if (_load.LoadScaling.IsMany)
            Post(new Letter(reader, "", reader, probe, sender));
        else
            reader.Tell(probe, sender);
    }

    /// <summary>As <see cref="Send"/>, for a message that may wait some time for those of other groups.</summary>
    public void SendWithin(TimeSpan time, string group, IActorRef to, object message, IActorRef sender)
    {
        if (ReaderFor(to, message) is { } reader)
            _writer.Tell(new Unhurried(new Letter(reader, group, to, message, sender), time), ActorRefs.NoSender);
        else
            to.Tell(message, sender);
    }

    private void Post(Letter letter)
    {
        _letters.Enqueue(letter);
        if (Interlocked.Exchange(ref _isWriterDue, 1) == 0)
            _writer.Tell(SendShared.Instance, ActorRefs.NoSender);
    }

    private IActorRef? ReaderFor(IActorRef to, object message) =>
        _load.LoadScaling.IsMany && Fits(message)
            && _readers.TryGetValue(to.Path.Address, out var reader) ? reader : null;

    /// <summary>
    /// Large messages go in bundles too, or they would overtake the small ones. The settings leave room for that in a
    /// frame, but a query or an answer can fill it.
    /// </summary>
    private bool Fits(object message) => message switch
    {
        PeerEnvelope or CallBatch or ReturnBatch or GetStatus or NodeStatus => true,
        ClientCall call => call.PayloadBytes() <= _mostPayloadBytes,
        ClientReturn answer => answer.PayloadBytes() <= _mostPayloadBytes,
        _ => false,
    };

    private sealed record Letter(IActorRef Reader, string Group, IActorRef To, object Message, IActorRef Sender)
    {
        public BundleItem ToItem()
        {
            var caller = Message switch
            {
                PeerEnvelope => "",
                IClientRequest => Sender.IsRemote() ? Sender.Path.ToSerializationFormat() : LocalPathOf(Sender),
                _ => LocalPathOf(To),
            };
            return new BundleItem(Group, caller, RaftCodec.ManifestOf(Message), RaftCodec.Encode(Message));
        }

        // With the uid, so that an actor with the same name in a restarted process gets no answers of its predecessor.
        private static string LocalPathOf(IActorRef actor) => actor.Path.Uid == ActorCell.UndefinedUid
            ? actor.Path.ToStringWithoutAddress()
            : FormattableString.Invariant($"{actor.Path.ToStringWithoutAddress()}#{actor.Path.Uid}");
    }

    private sealed record Unhurried(Letter Letter, TimeSpan Within) : INoSerializationVerificationNeeded;

    private sealed record UnhurriedDue : INoSerializationVerificationNeeded;

    private sealed class Writer : UntypedActor, IWithTimers
    {
        private readonly Bundles _bundles;
        private readonly SharedMessages<IActorRef, BundleItem> _open, _unhurried;

        public Writer(Bundles bundles) => (_bundles, _open, _unhurried) = (bundles, new(Send), new(Send));

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case SendShared: SendWaiting(); break;
                case Unhurried later: Hold(later); break;
                case UnhurriedDue: _unhurried.Send(); break;
                // On its next connection the address may belong to a client.
                case AssociationEvent changed: _bundles._readers.TryRemove(changed.RemoteAddress, out _); break;
                default: Unhandled(message); break;
            }
        }

        private static void Add(SharedMessages<IActorRef, BundleItem> bundles, Letter letter)
        {
            if (letter.Message is Identify)
            {
                bundles.Send();
                letter.To.Tell(letter.Message, letter.Sender);
                return;
            }

            try
            {
                var item = letter.ToItem();
                bundles.Add(letter.Reader, item, item.Group.Length + item.Caller.Length + item.Message.Length);
            }
            catch (ArgumentException)
            {
                letter.To.Tell(letter.Message, letter.Sender);      // it has no format, which Akka.Remote reports
            }
        }

        private void Send(IActorRef reader, IReadOnlyList<BundleItem> items) => reader.Tell(new Bundle(items), Self);

        private void SendWaiting()
        {
            Interlocked.Exchange(ref _bundles._isWriterDue, 0);
            for (var left = _bundles._letters.Count; left > 0 && _bundles._letters.TryDequeue(out var letter); left--)
                Add(_open, letter);
            _open.Send();
        }

        private void Hold(Unhurried later)
        {
            if (_unhurried.IsEmpty)
                Timers.StartSingleTimer(nameof(UnhurriedDue), new UnhurriedDue(), later.Within);
            Add(_unhurried, later.Letter);
        }
    }

    private sealed class Provider : ExtensionIdProvider<Bundles>
    {
        public static readonly Provider Instance = new();

        public override Bundles CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
