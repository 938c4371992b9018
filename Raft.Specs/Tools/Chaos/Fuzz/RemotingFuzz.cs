using System.Buffers.Binary;
using System.Text;
using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;
using Raft.Specs.Pure.Core.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>
/// Data for the port of Akka.Remote. Another actor system sends messages with a wrong manifest, with a wrong tag or of
/// another cluster, and messages of Akka that stop actors. Other connections send random bytes, or those of a recorded
/// connection with changes.
/// </summary>
internal sealed class RemotingFuzz : IAsyncDisposable
{
    private static readonly ClusterSecret Secret = ClusterSecret.Of(Encoding.UTF8.GetBytes(FuzzCluster.Secret));
    private static readonly ClusterSecret WrongSecret = ClusterSecret.Of("the secret of another cluster"u8.ToArray());
    private static readonly string Node = RemotePeers.LocalPath("kv");

    private static readonly string[] Manifests =
        ["PE", "RV", "AE", "CC", "CL", "TS", "PP", "K", "", "System.Object, mscorlib"];

    // A node answers in milliseconds. After a lost connection there is a pause before the next one.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private const int MostTries = 12;

    private readonly FuzzCluster _cluster;
    private readonly RecordedConnection _recorded;
    private readonly Peer _stranger = Peer.Start("stranger", ForgedMessage.Config);

    private RemotingFuzz(FuzzCluster cluster, RecordedConnection recorded) =>
        (_cluster, _recorded) = (cluster, recorded);

    /// <summary>Records a connection first.</summary>
    public static async Task<RemotingFuzz> Start(FuzzCluster cluster)
    {
        var random = new FuzzRandom(0, 0);
        return new(cluster, await RecordedConnection.Record(Node, Enumerable.Range(0, 40).Select(_ => Forge(random))));
    }

    public ValueTask DisposeAsync() => _stranger.DisposeAsync();

    /// <summary>Sends the data of one connection, or some messages, and returns the result.</summary>
    public async Task<FuzzOutcome> Send(FuzzRandom random, CancellationToken stop)
    {
        var port = _cluster.PeerPort(random);
        var (what, bytes) = random.Next(10) switch
        {
            0 => ("random bytes", random.Bytes(random.Next(1, 3000))),
            1 => ("wrong lengths", Lengths(random)),
            2 => ("wrong handshakes", Handshakes(random)),
            3 => ("a TLS client", [0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3, .. random.Bytes(500)]),
            4 or 5 => ("changed bytes", _recorded.Changed(random, port)),
            _ => ("messages", []),
        };
        if (bytes.Length == 0)
            return await SendMessages(random, port, stop);
        var answer = await FuzzConnection.Say(port, bytes, leaveAtOnce: random.Chance(0.5), stop);
        return new FuzzOutcome($"remoting, {what}", [answer is null ? "never ended" : "ended"], answer is null);
    }

    /// <summary>A connection with almost no data.</summary>
    public async Task<FuzzOutcome> SendSlowly(FuzzRandom random, CancellationToken stop)
    {
        var answer = await FuzzConnection.SendSlowly(
            _cluster.PeerPort(random), _recorded.Handshake(random)[..^2], TimeSpan.FromMilliseconds(200), stop);
        return new FuzzOutcome("remoting, slow", [answer is null ? "never ended" : "ended"], answer is null);
    }

    /// <summary>Sends some messages, and then a valid request. The node must answer it.</summary>
    private async Task<FuzzOutcome> SendMessages(FuzzRandom random, int port, CancellationToken stop)
    {
        var system = $"akka.tcp://raft@127.0.0.1:{port}";
        var node = _stranger.Provider.ResolveActorRef(system + Node);
        for (var more = random.Next(1, 20); more > 0; more--)
            node.Tell(random.Chance(0.8) ? Forge(random) : OfAkka(random), ActorRefs.NoSender);
        if (random.Chance(0.1))
            _stranger.System.ActorSelection($"{system}/user/*").Tell(OfAkka(random), ActorRefs.NoSender);

        var valid = Tagged(Secret, new ClientCall(random.NextInt64(), GetStatus.Instance, 0));
        for (var tries = 0; tries < MostTries; tries++)
        {
            try
            {
                await node.Ask<ForgedMessage>(valid, AnswerTimeout, stop);
                return new FuzzOutcome("remoting, messages", ["answered a valid one"], false);
            }
            catch (AskTimeoutException)
            {
                // The connection was lost, or the machine is busy.
            }
        }
        return new FuzzOutcome("remoting, messages", ["never answered a valid one"], true);
    }

    private static byte[] Lengths(FuzzRandom random)
    {
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(
            length, random.Pick(int.MaxValue, int.MinValue, -1, 0, 1 << 30, 5 << 20, 1025));
        return [.. length, .. random.Bytes(random.Next(0, 2000))];
    }

    // The address of the sender stays whole or is missing.
    private byte[] Handshakes(FuzzRandom random)
    {
        var handshake = _recorded.Handshake(random);
        return random.Next(3) switch
        {
            0 => [.. handshake, .. _recorded.Handshake(random)],
            1 => [.. handshake, .. random.Bytes(random.Next(1, 200))],
            _ => handshake[..random.Next(1, sizeof(int) + 4)],
        };
    }

    private static object OfAkka(FuzzRandom random) => random.Pick<object>(
        PoisonPill.Instance, Kill.Instance, ReceiveTimeout.Instance, new Identify("who"), "text", 7, new Version(1, 2));

    /// <summary>A message that a node must refuse or ignore.</summary>
    private static ForgedMessage Forge(FuzzRandom random) => random.Next(6) switch
    {
        0 => new(random.Pick<string>(Manifests), random.Bytes(random.Next(0, 500))),
        1 => Untagged(random, Draw<object>(random)),
        2 => Tagged(WrongSecret, Draw<object>(random)),
        3 => Tagged(Secret, OfAnotherCluster(random)) with { Manifest = random.Pick<string>(Manifests) },
        4 => Changed(random, OfAnotherCluster(random)),
        _ => Tagged(Secret, random.Chance(0.5) ? OfAnotherCluster(random) : Call(random)),
    };

    private static ForgedMessage Untagged(FuzzRandom random, object message)
    {
        var bytes = RaftCodec.Encode(message);
        return new(RaftCodec.ManifestOf(message), random.Chance(0.5) ? random.Mutate(bytes) : bytes);
    }

    private static ForgedMessage Tagged(ClusterSecret secret, object message) =>
        Tagged(secret, RaftCodec.ManifestOf(message), RaftCodec.Encode(message));

    private static ForgedMessage Tagged(ClusterSecret secret, string manifest, byte[] bytes) =>
        new(manifest, MessageTag.AddTo(secret, manifest, bytes));

    /// <summary>Changed bytes with a valid tag.</summary>
    private static ForgedMessage Changed(FuzzRandom random, object message) =>
        Tagged(Secret, RaftCodec.ManifestOf(message), random.Mutate(RaftCodec.Encode(message)));

    // Valid messages of a member are not part of this test.
    private static PeerEnvelope OfAnotherCluster(FuzzRandom random) => new(
        $"not-{random.Next()}", new NodeId("node-1"), 7, new NodeId("node-2"), (PeerMessage)Draw<PeerMessage>(random));

    /// <summary>An invalid request of a client with the secret.</summary>
    private static ClientCall Call(FuzzRandom random) => new(
        random.NextInt64(),
        random.Pick<IClientRequest>(
            new ReadLog(random.NextInt64(), random.Next()),
            new GetStateHash(random.NextInt64()),
            new ClientRead(
                random.Bytes(random.Next(50)), random.Pick(ReadConsistency.Linearizable, ReadConsistency.Stale)),
            new ClientCommand(random.Bytes(random.Next(50)))
            {
                Session = random.Chance(0.5) ? 0 : random.NextInt64(1L << 40, 1L << 50),
                Sequence = random.Next(),
            }),
        random.Next(-1, 1000));

    private static object Draw<T>(FuzzRandom random)
    {
        var types = RandomValues.Types.Where(type => type.IsAssignableTo(typeof(T))).ToList();
        return new RandomValues(random.Next()).Draw(types[random.Next(types.Count)]);
    }
}
