using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Raft.Host.Bench;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// A load of etcd's API on a leader: random keys of 16 bytes, with values of 128. The clients share the cores with the
/// nodes. Grpc.Net.Client needs as much CPU for a call as a node, and h2load sends only one key. So this class writes
/// the frames of HTTP/2 (RFC 9113) itself.
/// </summary>
/// <param name="Method">The method of the service KV.</param>
/// <param name="Request">Creates the request for a key.</param>
/// <param name="LeastBytes">The size of the smallest right response.</param>
internal sealed record GrpcLoad(string Method, Func<ByteString, IMessage> Request, int LeastBytes) : ILoad
{
    public const int Keys = 100_000;

    private const int ValueBytes = 128;

    private static readonly ByteString Value = ByteString.CopyFromUtf8(new string('x', ValueBytes));

    public static readonly GrpcLoad Put = new("Put", key => new PutRequest { Key = key, Value = Value }, 1);

    /// <summary>It fails if a key is missing: <see cref="Fill"/> writes them.</summary>
    public static readonly GrpcLoad Range = new("Range", key => new RangeRequest { Key = key }, ValueBytes);

    /// <summary>Puts each key once.</summary>
    public static void Fill(Contender target) => Put.Run(target, 256, (sent, _) => sent < Keys ? sent : null);

    /// <summary>Sends a number of requests.</summary>
    public Rate Repeat(Contender target, int clients, int requests) =>
        Run(target, clients, (sent, _) => sent < requests ? Random.Shared.Next(Keys) : null);

    public Task<Rate> Run(Contender target, int clients, int seconds) => Task.FromResult(
        Run(target, clients, (_, time) => time.TotalSeconds < seconds ? Random.Shared.Next(Keys) : null));

    /// <param name="target">The cluster.</param>
    /// <param name="clients">The number of requests at a time.</param>
    /// <param name="next">Gets the number of requests and the time so far. Returns a key, or null at the end.</param>
    private Rate Run(Contender target, int clients, Func<int, TimeSpan, int?> next)
    {
        var streams = Math.Min(clients, ILoad.ClientsPerConnection);
        var connections = Enumerable.Range(0, clients / streams).Select(_ => new Connection(target.Leader, Method))
            .ToDictionary(connection => connection.Socket);
        var (times, sent, cpu, clock) = (new LatencyHistogram(), 0, target.Cpu, Stopwatch.StartNew());
        foreach (var connection in connections.Values)
            Send(connection);
        for (List<Socket> ready = []; times.Count < sent; ready.Clear())
        {
            ready.AddRange(connections.Keys);
            Socket.Select(ready, null, null, TimeSpan.FromSeconds(30));
            Assert.True(ready.Count > 0, $"{target.Name} does not respond");
            foreach (var socket in ready)
            {
                connections[socket].Receive(times, LeastBytes);
                Send(connections[socket]);
            }
        }

        var rate = Rate.Of(times, clock.Elapsed.TotalSeconds, target.Cpu - cpu);
        foreach (var connection in connections.Values)
            connection.Dispose();
        return rate;

        void Send(Connection to)
        {
            for (; to.Calls < streams && next(sent, clock.Elapsed) is { } key; sent++)
                to.Add(Request(ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"key-{key:D12}"))));
            to.Flush();
        }
    }

    /// <summary>It has so few and so small requests at a time that it never fills the server's window.</summary>
    private sealed class Connection : IDisposable
    {
        private const int HeaderBytes = 9;
        private const byte Data = 0, Headers = 1, Reset = 3, Settings = 4, Ping = 6, GoAway = 7, WindowUpdate = 8;
        private const byte EndStream = 1, Ack = 1, EndHeaders = 4;

        // HPACK (RFC 7541): POST and http, then the four fields that the first request has added to the table.
        private static readonly byte[] KnownFields = [0x83, 0x86, 0xC1, 0xC0, 0xBF, 0xBE];

        private readonly Dictionary<int, (long Begun, int Bytes)> _calls = [];
        private readonly MemoryStream _out = new();
        private readonly byte[] _in = new byte[1 << 16];
        private readonly byte[] _firstFields;
        private int _received, _stream = -1;

        public Connection(Uri node, string method)
        {
            Socket.Connect(node.Host, node.Port);
            _firstFields =
            [
                0x83, 0x86, 0x44, .. Text($"/etcdserverpb.KV/{method}"), 0x41, .. Text(node.Authority),
                0x5F, .. Text("application/grpc"), 0x40, .. Text("te"), .. Text("trailers"),
            ];
            _out.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
            Frame(Settings, 0, 0, []);
            Frame(WindowUpdate, 0, 0, [0x70, 0, 0, 0]);

            static byte[] Text(string text) => [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)];
        }

        public Socket Socket { get; } = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

        public int Calls => _calls.Count;

        public void Add(IMessage request)
        {
            _calls[_stream += 2] = (Stopwatch.GetTimestamp(), 0);
            Span<byte> message = stackalloc byte[5 + request.CalculateSize()];
            BinaryPrimitives.WriteInt32BigEndian(message[1..], message.Length - 5);
            request.WriteTo(message[5..]);
            Frame(Headers, EndHeaders, _stream, _stream == 1 ? _firstFields : KnownFields);
            Frame(Data, EndStream, _stream, message);
        }

        public void Flush()
        {
            if (_out.Length > 0)
                Socket.Send(_out.GetBuffer().AsSpan(0, (int)_out.Length));
            _out.SetLength(0);
        }

        /// <summary>Reads what has arrived. A call that fails has no message, and ends the load.</summary>
        public void Receive(LatencyHistogram times, int leastBytes)
        {
            var read = Socket.Receive(_in.AsSpan(_received));
            Assert.True(read > 0, "the server has closed a connection");
            var rest = _in.AsSpan(0, _received + read);
            while (rest.Length >= HeaderBytes && (BinaryPrimitives.ReadInt32BigEndian(rest) >> 8) is var length
                && rest.Length >= HeaderBytes + length)
            {
                var (type, flags, stream) = (rest[3], rest[4], BinaryPrimitives.ReadInt32BigEndian(rest[5..]));
                Assert.False(type is Reset or GoAway && (stream == 0 || _calls.ContainsKey(stream)), "a call is reset");
                if (type is Settings or Ping && (flags & Ack) == 0)
                    Frame(type, Ack, 0, rest.Slice(HeaderBytes, type == Ping ? length : 0));
                else if (type == Data)
                    _calls[stream] = _calls[stream] with { Bytes = _calls[stream].Bytes + length };
                else if (type == Headers && (flags & EndStream) != 0 && _calls.Remove(stream, out var call))
                {
                    Assert.True(call.Bytes >= leastBytes, "a call has failed, or its key is missing");
                    times.Add(Stopwatch.GetElapsedTime(call.Begun));
                }

                rest = rest[(HeaderBytes + length)..];
            }

            rest.CopyTo(_in);
            _received = rest.Length;
        }

        public void Dispose()
        {
            Socket.Dispose();
            _out.Dispose();
        }

        private void Frame(byte type, byte flags, int stream, ReadOnlySpan<byte> payload)
        {
            Span<byte> header = stackalloc byte[HeaderBytes];
            BinaryPrimitives.WriteInt32BigEndian(header, (payload.Length << 8) | type);
            header[4] = flags;
            BinaryPrimitives.WriteInt32BigEndian(header[5..], stream);
            _out.Write(header);
            _out.Write(payload);
        }
    }
}
