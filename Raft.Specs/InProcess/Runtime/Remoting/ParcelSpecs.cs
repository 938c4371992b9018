using Akka.Actor;
using Google.Protobuf;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Remoting;
using Raft.Actors.Security;
using Raft.Specs.Library.AkkaFacts;
using Raft.Specs.Pure.Protocol;

namespace Raft.Specs.Library.Remoting;

/// <summary>Large messages pass by the copies of Akka.Remote, and the network sees no difference.</summary>
public sealed class ParcelSpecs
{
    private const int FrameBytes = 4 << 20;

    private const string Own = GuestSpecs.OwnTransport;

    private const string Secret = "raft.secret.text = \"correct horse battery\"\n";

    private const string SecondTransport = """
        akka.remote {
          enabled-transports = [akka.remote.dot-netty.tcp, akka.remote.test]
          test {
            transport-class = "Akka.Remote.Transport.TestTransport, Akka.Remote"
            applied-adapters = []
            registry-key = parcels
            local-address = "test://raft@localhost:1"
            maximum-payload-bytes = 32000b
            scheme-identifier = test
          }
        }
        """;

    private readonly Parcels _parcels;
    private ClusterSecret? _secret;
    private TimeSpan _now;

    public ParcelSpecs() => (_parcels = new Parcels(() => _secret, () => _now)).Open(FrameBytes);

    [Theory]
    [InlineData(Own, Own)]
    [InlineData(Own + Secret, Own + Secret)]
    [InlineData(Own + Secret, Secret)]
    [InlineData(Secret, Own + Secret)]
    [InlineData(Own + "akka.actor.serialize-messages = on", Own)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Large_and_small_messages_arrive_in_order_with_either_transport(string sender, string receiver)
    {
        await using var from = Start(sender);
        await using var to = Start(receiver);
        var (arrived, random) = (to.NewRecorder("node"), new Random(1));
        var messages = Enumerable.Range(0, 40).Select(_ => Batch(random)).ToList();

        messages.ForEach(message => from.Resolve(to, "/user/node").Tell(message, ActorRefs.NoSender));

        foreach (var message in messages)
            Assert.Equal(RaftCodec.Encode(message), RaftCodec.Encode(await arrived.Next("for the batch")));
        Assert.True(Parcels.Of(from.System).IsEmpty && Parcels.Of(to.System).IsEmpty);
    }

    [Theory]
    [InlineData(Own, true)]
    [InlineData("", false)]
    [InlineData(Own + "akka.remote.dot-netty.tcp.applied-adapters = [gremlin]", false)]
    [InlineData(Own + SecondTransport, false)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Only_a_transport_that_gets_all_frames_gets_tickets(string settings, bool hasTickets)
    {
        await using var peer = Start(settings);

        Assert.Equal(hasTickets, peer.System.Serialization.Serialize(Batch(100_000)).Length < 100);
    }

    [Fact]
    public void A_frame_has_the_usual_bytes_on_the_network_and_a_ticket_in_the_process()
    {
        for (var seed = 1; seed <= 30; seed++)
        {
            var random = new Random(seed);
            _secret = seed % 2 == 0 ? ClusterSecret.Of("correct horse battery"u8) : null;
            // Around 2 MiB the lengths need another byte.
            var message = seed < 10
                ? Batch((2 << 20) - (seed * 30))
                : Batch(Parcels.LeastBytes, random.Next(3000), 0, 10, random.Next(100_000));
            var path = new string('p', random.Next(200));

            var sent = MessageFrame.Expand(Frame(_parcels.Pack(message)!, path), _parcels)!;
            var usual = Frame(BytesOf(message), path);
            var received = MessageFrame.Reduce(new(usual), _parcels)!;

            Assert.True(usual.AsSpan().SequenceEqual(Joined(sent)), $"seed {seed}");
            var ticket = Inside(received, 1, 2, 2, 1);
            Assert.Equal(Frame(ticket, path), received);
            Assert.True(BytesOf(message).AsSpan().SequenceEqual(BytesOf(_parcels.Take(ticket)!.Message)));
            Assert.True(_parcels.IsEmpty);
        }
    }

    [Fact]
    public void No_message_keeps_the_memory_of_a_rented_buffer()
    {
        foreach (var (type, manifest) in RaftCodec.Types.Where(one => RaftCodec.Travels(one.Manifest)))
        {
            var message = new Samples(5).Draw(type);
            var bytes = RaftCodec.Encode(message);

            var read = RaftCodec.DecodeRented(manifest, bytes);
            Array.Fill(bytes, (byte)0xEE);

            Assert.Equal(Structure.Of(message), Structure.Of(read));
        }
    }

    [Fact]
    public void With_a_secret_a_damaged_frame_never_gives_another_message()
    {
        _secret = ClusterSecret.Of("correct horse battery"u8);
        var message = BytesOf(Batch(Parcels.LeastBytes));
        var (good, random) = (Frame(message, "path"), new Random(1));
        for (var round = 0; round < 2000; round++)
        {
            var bad = good[..(good.Length - (round % 10 == 0 ? random.Next(60) : 0))];
            bad[(random.Next(-100, 100) + bad.Length) % bad.Length] ^= (byte)random.Next(1, 256);
            _now += Parcels.Life;

            if (MessageFrame.Reduce(new(bad), _parcels) is { } reduced)
                Assert.Equal(message, BytesOf(_parcels.Take(Inside(reduced, 1, 2, 2, 1))!.Message));
        }
    }

    [Fact]
    public void Other_messages_are_left_to_Akka()
    {
        var bytes = BytesOf(Batch(100_000));

        Assert.Null(_parcels.Pack(Batch(Parcels.LeastBytes - 1)));
        Assert.Null(_parcels.Pack(Batch(FrameBytes - 1000)));
        Assert.Null(MessageFrame.Reduce(new(Frame(bytes, "path", serializer: 4)), _parcels));
        Assert.Null(MessageFrame.Reduce(new(Frame(bytes, "path", manifest: "new")), _parcels));
        Assert.Null(MessageFrame.Reduce(new(Frame(bytes[..^1], "path")), _parcels));
        Assert.True(_parcels.IsEmpty);
    }

    [Fact]
    public void Parcels_that_nobody_takes_are_limited_and_discarded()
    {
        var message = Batch(1 << 20);

        var tickets = Enumerable.Range(0, 20).Select(_ => _parcels.Pack(message)).OfType<byte[]>().ToList();
        Assert.Equal((Parcels.MostBytes >> 20) - 1, tickets.Count);
        Assert.Same(message, _parcels.Take(tickets[0])!.Message);
        _now += Parcels.Life;

        Assert.NotNull(_parcels.Take(_parcels.Pack(message)));
        Assert.True(_parcels.IsEmpty);
    }

    private static Peer Start(string settings) =>
        Peer.Start("raft", settings, defaults: RaftSettings.DefaultConfig());

    private static PeerEnvelope Batch(Random random) =>
        Batch([.. Enumerable.Range(0, random.Next(6)).Select(_ => random.Next(1 << random.Next(4, 20)))]);

    private static PeerEnvelope Batch(params int[] sizes)
    {
        var entries = sizes.Select((size, i) =>
        {
            var command = new byte[size];
            new Random(size).NextBytes(command);
            return new LogEntry { Index = i + 1, Term = 1, Kind = EntryKind.Command, Payload = command };
        });
        return new("c", new NodeId("a"), 7, new NodeId("b"), new AppendEntries(1, 0, 0, [.. entries], 0, 1, 1));
    }

    private byte[] BytesOf(object message) => _secret is null
        ? RaftCodec.Encode(message)
        : MessageTag.AddTo(_secret, "PE", RaftCodec.Encode(message));

    /// <summary>A frame with an acknowledgement, as Akka's WireFormats.proto defines it.</summary>
    private static byte[] Frame(
        byte[] message, string path, int serializer = RaftSerializer.SerializerId, string manifest = "PE")
    {
        byte[] payload = [.. Field(1, message), 2 << 3, .. Number(serializer), .. Field(3, Text(manifest))];
        byte[] envelope = [.. Field(1, Field(1, Text(path))), .. Field(2, payload), (5 << 3) | 1, .. new byte[8]];
        return Field(1, [.. Field(1, [(1 << 3) | 1, .. new byte[8]]), .. Field(2, envelope)]);

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), .. Number(value.Length), .. value];

        static byte[] Number(int value) => value < 128 ? [(byte)value] : [(byte)(value | 128), .. Number(value >> 7)];

        static byte[] Text(string value) => System.Text.Encoding.ASCII.GetBytes(value);
    }

    private static byte[] Joined(List<ReadOnlyMemory<byte>> pieces) =>
        pieces.Aggregate(Array.Empty<byte>(), (all, piece) => [.. all, .. piece.Span]);

    private static byte[] Inside(byte[] message, params int[] path) => path.Aggregate(message, (outer, field) =>
    {
        var input = new CodedInputStream(outer);
        while (WireFormat.GetTagFieldNumber(input.ReadTag()) != field)
            input.SkipLastField();
        return input.ReadBytes().ToByteArray();
    });
}
