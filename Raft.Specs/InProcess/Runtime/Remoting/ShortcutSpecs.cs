using System.Text;
using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Remoting;
using Raft.Actors.Security;
using Raft.Specs.Pure.Core.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>Messages between nodes pass by the actors of Akka.Remote, and the other end need not know.</summary>
public sealed class ShortcutSpecs
{
    private const string Own = GuestSpecs.OwnTransport;

    private const string Secret = "raft.secret.text = \"correct horse battery\"\n";

    private const string SecondTransport = """
        akka.remote {
          enabled-transports = [akka.remote.dot-netty.tcp, akka.remote.test]
          test {
            transport-class = "Akka.Remote.Transport.TestTransport, Akka.Remote"
            applied-adapters = []
            registry-key = shortcut
            local-address = "test://raft@localhost:1"
            maximum-payload-bytes = 32000b
            scheme-identifier = test
          }
        }
        """;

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
        var (echo, back) = await Connect(from, to);
        var random = new Random(1);
        var messages = Enumerable.Range(0, 40).Select(_ => Batch(random)).ToList();

        messages.ForEach(message => FrameSender.Of(from.System).Send(echo, message, back.Ref));

        foreach (var message in messages)
            Assert.Equal(RaftCodec.Encode(message), RaftCodec.Encode(await back.Next("for the batch")));
    }

    [Theory]
    [InlineData(Own, true)]
    [InlineData("", false)]
    [InlineData(Own + "akka.remote.dot-netty.tcp.applied-adapters = [gremlin]", false)]
    [InlineData(Own + "akka.remote.log-sent-messages = on", false)]
    [InlineData(Own + SecondTransport, false)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task There_is_no_shortcut_if_Akka_must_see_all_messages(string settings, bool hasShortcut)
    {
        await using var from = Start(settings);
        await using var to = Start(settings);
        var (echo, back) = await Connect(from, to);

        Assert.Equal(hasShortcut, FrameSender.Of(from.System).TrySend(echo, Batch(10), back.Ref));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task An_oversized_message_and_a_quarantined_host_are_left_to_Akka()
    {
        await using var from = Start(Own);
        await using var to = Start(Own);
        var (echo, back) = await Connect(from, to);
        var frames = FrameSender.Of(from.System);
        Assert.False(frames.TrySend(echo, Batch(4 << 20), back.Ref));
        Assert.True(frames.TrySend(echo, Batch(10), back.Ref));

        ((IRemoteActorRefProvider)from.Provider).Quarantine(to.Address, AddressUidExtension.Uid(to.System));

        await Wait.Until("the connection is closed", () => !frames.TrySend(echo, Batch(10), back.Ref));
    }

    [Fact]
    public void A_frame_of_any_size_reads_back()
    {
        // At these sizes, the nested lengths need another byte one after the other.
        foreach (var size in ((int[])[1 << 7, 1 << 14, 1 << 21]).SelectMany(at => Enumerable.Range(at - 128, 130)))
        {
            var frame = MessageFrame.Read(Frame(new byte[size], "to", "from"))!.Value;

            Assert.Equal(
                ("to", "from", "PE", size),
                (Encoding.UTF8.GetString(frame.Recipient), Encoding.UTF8.GetString(frame.Sender), frame.Manifest,
                    frame.Message.Count));
        }
    }

    [Fact]
    public void No_message_keeps_the_memory_of_a_rented_buffer()
    {
        foreach (var (type, manifest) in RaftCodec.Types.Where(one => RaftCodec.Travels(one.Manifest)))
        {
            var message = new RandomValues(5).Draw(type);
            var bytes = RaftCodec.Encode(message);

            var read = RaftCodec.DecodeRented(manifest, bytes);
            Array.Fill(bytes, (byte)0xEE);

            Assert.Equal(Structure.Of(message), Structure.Of(read));
        }
    }

    [Fact]
    public async Task With_a_secret_a_damaged_frame_never_gives_another_message()
    {
        await using var peer = Start(Own + Secret);
        var (arrived, frames) = (peer.NewRecorder("node"), new FrameReceiver((ExtendedActorSystem)peer.System));
        var plain = RaftCodec.Encode(Batch(10));
        var path = arrived.Ref.Path.ToSerializationFormatWithAddress(peer.Address);
        var good = Frame(MessageTag.AddTo(ClusterSecret.Of("correct horse battery"u8), "PE", plain), path, path);
        Assert.False(frames.TryDeliver(new(Frame(plain, path, path))));
        Assert.True(frames.TryDeliver(new(good)));
        await arrived.Next("for the sound message");

        // The port and the uid differ in each run, so only trying every change gives the same result each time.
        for (var change = 0; change < good.Length * 256; change++)
        {
            var (at, bits) = Math.DivRem(change, 256);
            var bad = good.ToArray();
            bad[at] ^= (byte)bits;

            if (frames.TryDeliver(new(bits == 0 ? bad[..at] : bad)))
                Assert.Equal(plain, RaftCodec.Encode(await arrived.Next($"with {bits} at byte {at}")));
        }
    }

    [Fact]
    public async Task Other_messages_and_recipients_are_left_to_Akka()
    {
        await using var peer = Start(Own);
        var (arrived, frames) = (peer.NewRecorder("node"), new FrameReceiver((ExtendedActorSystem)peer.System));
        var (bytes, path) = (RaftCodec.Encode(Batch(10)), $"{peer.Address}/user/node");
        byte[][] others =
        [
            Frame(bytes, path, path, "new"), Frame([], path, path, RaftCodec.ManifestOf(GetStatus.Instance)),
            Frame(bytes[..^1], path, path), Frame(bytes, path + "-2", path), Frame(bytes, path, ""),
            Frame(bytes, $"{path}#{arrived.Ref.Path.Uid + 1}", path),
            Frame(bytes, $"{peer.Address.WithSystem("other")}/user/node", path),
        ];

        Assert.All(others, other => Assert.False(frames.TryDeliver(new(other))));
        Assert.True(frames.TryDeliver(new(Frame(bytes, path, path))));
    }

    [Fact]
    public async Task A_frame_reaches_the_actor_that_has_taken_over_a_path()
    {
        await using var peer = Start(Own);
        var (first, frames) = (peer.NewRecorder("node"), new FrameReceiver((ExtendedActorSystem)peer.System));
        var path = $"{peer.Address}/user/node";
        var frame = Frame(RaftCodec.Encode(Batch(10)), path, path);
        Assert.True(frames.TryDeliver(new(frame)));

        peer.System.Stop(first.Ref);
        await Wait.Until("the path is free", () => peer.Provider.ResolveActorRef(path) is not ActorRefWithCell);
        Assert.False(frames.TryDeliver(new(frame)));
        var second = peer.NewRecorder("node");

        Assert.True(frames.TryDeliver(new(frame)));
        Assert.IsType<PeerEnvelope>(await second.Next("for the frame"));
        GC.KeepAlive(first);
    }

    [Fact]
    public async Task Akka_gets_a_heartbeat_for_frames_that_it_does_not_see()
    {
        await using var peer = Start(Own);
        var akka = peer.NewRecorder("association");

        new SlowFrames(null!, new ActorHandleEventListener(akka.Ref), () => { }).TookShortcut();

        Assert.IsType<InboundPayload>(await akka.Next("for a heartbeat"));
    }

    /// <summary>The second round trip shows that the transport has finished with the first message.</summary>
    private static async Task<(IActorRef Echo, MessageRecorder Back)> Connect(Peer from, Peer to)
    {
        to.Echo("node");
        var (echo, back) = (from.Resolve(to, "/user/node"), from.NewRecorder("back"));
        echo.Tell(Batch(1), back.Ref);
        echo.Tell(Batch(1), back.Ref);
        await back.Take(2, "for a connection");
        return (echo, back);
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

    private static byte[] Frame(byte[] message, string recipient, string sender, string manifest = "PE")
    {
        List<ReadOnlyMemory<byte>> pieces = [message];
        var (frame, at) = (new byte[MessageFrame.Wrap(pieces, manifest, recipient, sender)], 0);
        foreach (var piece in pieces)
        {
            piece.CopyTo(frame.AsMemory(at));
            at += piece.Length;
        }

        return frame;
    }
}
