using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Remote;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>
/// What an actor system sends to another one, recorded on a connection between two systems of this process. It can be
/// sent again to a node, with changes. The addresses in it do not change, so a node connects to nothing outside of the
/// run.
/// </summary>
internal sealed class RecordedConnection
{
    private const string System = "raft";

    private readonly byte[] _uid;
    private readonly string _address;
    private readonly List<byte[]> _frames;

    private RecordedConnection(ActorSystem from, string address, List<byte[]> frames)
    {
        _uid = BitConverter.GetBytes((long)AddressUidExtension.Uid(from));
        (_address, _frames) = (address, frames);
        if (frames.Skip(1).Any(frame => Count(frame, "://") != Count(frame, address)))
            throw new InvalidOperationException("a recorded message has another address");
    }

    /// <summary>Sends messages to a path of an actor system, and records the connection.</summary>
    /// <param name="path">The path below the address of the system.</param>
    /// <param name="messages">The messages.</param>
    public static async Task<RecordedConnection> Record(string path, IEnumerable<object> messages)
    {
        var (port, behind) = (FreePort.Next(), FreePort.Next());
        await using var from = Peer.Start("stranger", ForgedMessage.Config);
        await using var to = Peer.Start(
            System, $"akka.remote.dot-netty.tcp.public-port = {port}\n{ForgedMessage.Config}", behind);
        var recorder = to.NewRecorder("end");
        using var sent = new MemoryStream();
        using var relay = new TcpListener(IPAddress.Loopback, port);
        relay.Start();
        var relaying = Relay(relay, behind, sent);

        var node = from.Resolve(to, path);
        foreach (var message in messages)
            node.Tell(message, ActorRefs.NoSender);
        from.Resolve(to, "/user/end").Tell("end", ActorRefs.NoSender);
        await recorder.Next("for the last message");
        await from.System.Terminate();
        await relaying;

        var frames = FramesOf(sent.ToArray());
        return new RecordedConnection(
            from.System, AddressOf(port), [frames[0], .. frames.Where(frame => Count(frame, path) > 0)]);
    }

    /// <summary>The same connection to a node.</summary>
    public byte[] Again(int port) => [.. _frames.SelectMany(frame => Framed(Text(frame).Replace(
        _address, AddressOf(port), StringComparison.Ordinal)))];

    /// <summary>The beginning of the connection, as that of another system.</summary>
    public byte[] Handshake(FuzzRandom random)
    {
        var frame = _frames[0].ToArray();
        random.NextBytes(frame.AsSpan(frame.AsSpan().IndexOf(_uid), _uid.Length));
        return Framed(Text(frame));
    }

    /// <summary>Some messages of the connection with changed bytes.</summary>
    public byte[] Changed(FuzzRandom random, int port)
    {
        var bytes = new List<byte>(Handshake(random));
        for (var more = random.Next(1, 10); more > 0; more--)
        {
            var parts = Text(random.Pick<byte[]>([.. _frames[1..]])).Split(_address)
                .Select(part => random.Chance(0.7) ? Text(random.Mutate(Encoding.Latin1.GetBytes(part))) : part);
            var frame = Framed(string.Join(AddressOf(port), parts));
            if (random.Chance(0.05))
                frame[random.Next(sizeof(int))]++;
            bytes.AddRange(frame);
        }
        return [.. bytes];
    }

    // Each port has five digits, so the lengths within a frame remain.
    private static string AddressOf(int port) => $"akka.tcp://{System}@127.0.0.1:{port}";

    private static string Text(byte[] bytes) => Encoding.Latin1.GetString(bytes);

    private static int Count(byte[] frame, string text) => Text(frame).Split(text).Length - 1;

    private static byte[] Framed(string text)
    {
        var frame = new byte[sizeof(int) + text.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, text.Length);
        Encoding.Latin1.GetBytes(text, frame.AsSpan(sizeof(int)));
        return frame;
    }

    private static List<byte[]> FramesOf(byte[] bytes)
    {
        var frames = new List<byte[]>();
        for (var at = 0; at < bytes.Length;)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(at));
            frames.Add(bytes[(at + sizeof(int))..(at + sizeof(int) + length)]);
            at += sizeof(int) + length;
        }
        return frames;
    }

    /// <summary>Passes one connection on until it ends, and keeps the bytes of its client.</summary>
    private static async Task Relay(TcpListener relay, int port, Stream sent)
    {
        using var client = await relay.AcceptTcpClientAsync();
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, port);
        var back = server.GetStream().CopyToAsync(client.GetStream());
        var buffer = new byte[8192];
        while (await client.GetStream().ReadAsync(buffer) is > 0 and var count)
        {
            sent.Write(buffer, 0, count);
            await server.GetStream().WriteAsync(buffer.AsMemory(0, count));
        }
        server.Close();
        await Task.WhenAny(back);
    }
}
