using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Threads;

namespace Raft.Actors.Remoting;

/// <summary>
/// A connection of Akka.Remote. Each message is a frame: its length in four bytes, and its bytes. The sender's thread
/// writes to the socket, and the thread that waits for sockets passes a message to Akka.Remote.
/// </summary>
internal sealed class PeerConnection : AssociationHandle
{
    private const int LengthBytes = sizeof(int), ChunkBytes = 64 << 10, MostGreetingBytes = 4 << 10;

    /// <summary>A sender may be a node, whose thread must not go on writing what others keep adding.</summary>
    private const int ChunksOfSender = 4;

    // Akka.Remote would queue a refused message too. The host's window and the budget of responses limit what waits.
    private readonly Queue<ByteString> _waiting = [];
    private readonly Stream _stream;
    private readonly PeerSockets _settings;
    private readonly ILoggingAdapter _log;
    private readonly Action _close;
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile int _reads;
    private ReadOnlyMemory<byte> _rest;         // of the frame that is being sent
    private bool _isSending, _isClosing;

    /// <param name="local">The address of this actor system.</param>
    /// <param name="remote">The other end.</param>
    /// <param name="stream">The socket, with or without TLS.</param>
    /// <param name="settings">The format of frames, and the time limit.</param>
    /// <param name="log">The log of the transport.</param>
    /// <param name="close">Closes the stream. It may be called more than once.</param>
    /// <param name="admits">Gets the greeting before Akka.Remote does. False closes the connection.</param>
    /// <param name="moves">Gets the greeting again whenever a slow frame makes progress.</param>
    public PeerConnection(
        Address local, Address remote, Stream stream, PeerSockets settings, ILoggingAdapter log, Action close,
        Func<PeerConnection, PeerGreeting, Task<bool>> admits, Action<PeerGreeting> moves)
        : base(local, remote)
    {
        (_stream, _settings, _log, _close) = (stream, settings, log, close);
        _ = Receive(admits, moves);
    }

    /// <summary>Completes when the connection is closed.</summary>
    public Task Closed => _closed.Task;

    /// <summary>A number that changes when bytes arrive.</summary>
    public int Reads => _reads;

    /// <summary>Whether the network or the other end has caused a failure, and not this process.</summary>
    public static bool IsLost(Exception failure) => failure is SocketException or IOException
        or AuthenticationException or OperationCanceledException or ObjectDisposedException;

    /// <summary>It never waits. Returns false only if the connection is closed.</summary>
    public override bool Write(ByteString payload)
    {
        lock (_waiting)
        {
            if (_isClosing)
                return false;
            _waiting.Enqueue(payload);
            if (_isSending)
                return true;
            _isSending = true;
        }

        _ = Send(ChunksOfSender);
        return true;
    }

    /// <summary>Closes the connection after the waiting messages, or at the time limit.</summary>
    [Obsolete("As in the base class: use the method with a reason.")]
    public override void Disassociate()
    {
        bool isSending;
        lock (_waiting)
            (_isClosing, isSending) = (true, _isSending);
        if (isSending)
            _ = Task.Delay(_settings.Timeout).ContinueWith(_ => Close(), TaskScheduler.Default);
        else
            Close();
    }

    private void Close()
    {
        lock (_waiting)
        {
            _isClosing = true;
            _waiting.Clear();
        }

        _close();
        _closed.TrySetResult();
    }

    private async Task Send(long mostChunks)
    {
        try
        {
            using var chunk = new RentedBytes(ChunkBytes);
            bool isLast;
            while (Fill(chunk.Span, out isLast) is > 0 and var count)
            {
                await _stream.WriteAsync(chunk.Array.AsMemory(0, count)).ConfigureAwait(false);
                if (--mostChunks > 0)
                    continue;
                WorkerThreads.Background.Run(() => _ = Send(long.MaxValue));
                return;
            }

            if (isLast)
                Close();
        }
        catch (Exception failure)
        {
            Report(failure);
            Close();                            // then Receive reports the end
        }
    }

    /// <summary>Copies the next bytes to send. If there are none, the next frame starts again.</summary>
    private int Fill(Span<byte> chunk, out bool isClosing)
    {
        lock (_waiting)
        {
            var at = 0;
            while (true)
            {
                var part = Math.Min(_rest.Length, chunk.Length - at);
                _rest.Span[..part].CopyTo(chunk[at..]);
                (_rest, at) = (part < _rest.Length ? _rest[part..] : default, at + part);
                if (chunk.Length - at < LengthBytes || !_waiting.TryDequeue(out var next))
                    break;
                _rest = next.Memory;
                BinaryPrimitives.WriteInt32LittleEndian(chunk[at..], InByteOrder(next.Length));
                at += LengthBytes;
            }

            (_isSending, isClosing) = (at > 0, _isClosing);
            return at;
        }
    }

    private async Task Receive(Func<PeerConnection, PeerGreeting, Task<bool>> admits, Action<PeerGreeting> moves)
    {
        // It is set in an actor, whose thread must not read the socket.
        var listener = await ReadHandlerSource.Task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var source = new ReadingThread(_stream);
        // The buffer grows with the bytes that arrive, and not with the length that a frame announces.
        var reader = PipeReader.Create(source, new StreamPipeReaderOptions(bufferSize: ChunkBytes, leaveOpen: true));
        try
        {
            var greeting = await PeekGreeting(reader);
            var isOpen = greeting is null || await admits(this, greeting);
            var slow = greeting is null ? null : new SlowFrames(this, listener, () => moves(greeting));
            if (isOpen && greeting is not null && _settings.HasReadingThreads)
                await source.Enter();
            for (var inARow = 0; isOpen;)
            {
                var reading = reader.ReadAsync();
                // A fast sender must not keep the thread from the other sockets.
                if (!source.IsOwn && (inARow = reading.IsCompleted ? inARow + 1 : 0) % 8 == 7)
                    await Task.Yield();
                var read = await reading;
                var rest = read.Buffer;
                isOpen = DeliverAll(ref rest, listener, slow) && !read.IsCompleted;
                slow?.Read(isInFrame: isOpen && !rest.IsEmpty);
                reader.AdvanceTo(rest.Start, rest.End);
                if (isOpen)
                    _reads++;
            }
        }
        catch (Exception failure)
        {
            Report(failure);
        }

        await reader.CompleteAsync();
        Close();
        listener.Notify(new Disassociated(DisassociateInfo.Unknown));
    }

    /// <summary>Waits for the first frame, unless it is too large for a greeting. The reader keeps it.</summary>
    private async Task<PeerGreeting?> PeekGreeting(PipeReader reader)
    {
        if (await Peek(LengthBytes) is not { } prefix)
            return null;
        var length = InByteOrder(BinaryPrimitives.ReadInt32LittleEndian(prefix));
        return length is > 0 and <= MostGreetingBytes && await Peek(LengthBytes + length) is { } frame
            ? PeerGreeting.Read(frame[LengthBytes..])
            : null;

        async Task<byte[]?> Peek(int count)
        {
            var arrived = (await reader.ReadAtLeastAsync(count)).Buffer;
            var bytes = arrived.Length < count ? null : arrived.Slice(0, count).ToArray();
            reader.AdvanceTo(arrived.Start);
            return bytes;
        }
    }

    /// <summary>Passes on the complete frames. Returns false after an invalid length.</summary>
    private bool DeliverAll(ref ReadOnlySequence<byte> rest, IHandleEventListener listener, SlowFrames? slow)
    {
        for (SequenceReader<byte> bytes = new(rest); bytes.TryReadLittleEndian(out int written); bytes = new(rest))
        {
            var length = (uint)InByteOrder(written);
            if (length > _settings.FrameBytes)
            {
                _log.Error(
                    "{0}:{1} sent a frame of {2} bytes, so the connection is closed. If that is a node, give it the "
                    + "same TLS settings and akka.remote.dot-netty.tcp.maximum-frame-size as this one",
                    RemoteAddress.Host, RemoteAddress.Port, length);
                return false;
            }

            if (rest.Length - LengthBytes < length)
                break;
            if (length > 0)
                Deliver(rest.Slice(LengthBytes, length), listener, slow);
            rest = rest.Slice(LengthBytes + length);
        }

        return true;
    }

    /// <summary>Passes on a frame. <paramref name="slow"/> is null if the other end has not greeted.</summary>
    private static void Deliver(ReadOnlySequence<byte> frame, IHandleEventListener listener, SlowFrames? slow)
    {
        var copy = GC.AllocateUninitializedArray<byte>((int)frame.Length);
        frame.CopyTo(copy);
        var kept = UnsafeByteOperations.UnsafeWrap(copy);
        slow?.Arrived(kept);
        listener.Notify(new InboundPayload(kept));
    }

    /// <summary>Akka.Remote reports a lost connection itself.</summary>
    private void Report(Exception failure)
    {
        if (!IsLost(failure) && !Volatile.Read(ref _isClosing))
            _log.Error(
                failure, "The connection with {0}:{1} is closed after an error in this node", RemoteAddress.Host,
                RemoteAddress.Port);
    }

    private int InByteOrder(int length) => _settings.IsBigEndian ? BinaryPrimitives.ReverseEndianness(length) : length;
}
