using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Raft.Host.Security;

namespace Raft.Host.Server;

/// <summary>
/// HTTP/2 without TLS, on the same port as HTTP/1.1. Kestrel selects the version from the TLS handshake, so without TLS
/// it serves one version on each endpoint. But a connection of HTTP/2 begins with a fixed text (RFC 9113 §3.4). The
/// port's own endpoint serves HTTP/1.1, and it moves connections with this text to this endpoint, which has no port.
/// </summary>
internal sealed class Http2Endpoint(HttpLimits limits)
    : EndPoint, IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener
{
    private readonly Channel<ConnectionContext> _moved = Channel.CreateUnbounded<ConnectionContext>();

    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    EndPoint IConnectionListener.EndPoint => this;

    /// <summary>Wraps each connection of the port.</summary>
    public ConnectionDelegate Select(ConnectionDelegate http1) => async connection =>
    {
        if (await IsHttp2(connection) is not { } isHttp2)
            return;
        if (!isHttp2)
        {
            await http1(connection);
            return;
        }
        var moved = new MovedConnection(connection);
        if (_moved.Writer.TryWrite(moved))
            await moved.Ended;
    };

    public bool CanBind(EndPoint endpoint) => endpoint == this;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) =>
        new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
        await _moved.Reader.WaitToReadAsync(cancellationToken) && _moved.Reader.TryRead(out var next) ? next : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken)
    {
        _moved.Writer.TryComplete();
        return default;
    }

    public ValueTask DisposeAsync() => UnbindAsync(CancellationToken.None);

    /// <summary>Reads the first bytes and leaves them in the pipe. Returns null if they do not come in time.</summary>
    private async Task<bool?> IsHttp2(ConnectionContext connection)
    {
        var input = connection.Transport.Input;
        var stop = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop ?? CancellationToken.None);
        try
        {
            end.CancelAfter(limits.IdleTimeout);
            var read = await input.ReadAsync(end.Token);
            end.CancelAfter(limits.HeaderTimeout);
            while (read.Buffer.Length < Preface.Length && IsPreface(read.Buffer) && !read.IsCompleted)
            {
                input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
                read = await input.ReadAsync(end.Token);
            }
            var isHttp2 = read.Buffer.Length >= Preface.Length && IsPreface(read.Buffer);
            input.AdvanceTo(read.Buffer.Start);
            return isHttp2;
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    /// <summary>Compares as many bytes as there are.</summary>
    private static bool IsPreface(ReadOnlySequence<byte> bytes)
    {
        Span<byte> first = stackalloc byte[(int)Math.Min(bytes.Length, Preface.Length)];
        bytes.Slice(0, first.Length).CopyTo(first);
        return Preface.StartsWith(first);
    }

    /// <summary>The endpoint of the port owns the socket, so this class only reports that HTTP/2 has ended.</summary>
    private sealed class MovedConnection(ConnectionContext connection) : ConnectionContext
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public override string ConnectionId
        {
            get => connection.ConnectionId;
            set => connection.ConnectionId = value;
        }

        public override IDuplexPipe Transport
        {
            get => connection.Transport;
            set => connection.Transport = value;
        }

        public override IFeatureCollection Features => connection.Features;

        public override IDictionary<object, object?> Items
        {
            get => connection.Items;
            set => connection.Items = value;
        }

        public override CancellationToken ConnectionClosed
        {
            get => connection.ConnectionClosed;
            set => connection.ConnectionClosed = value;
        }

        public override EndPoint? LocalEndPoint
        {
            get => connection.LocalEndPoint;
            set => connection.LocalEndPoint = value;
        }

        public override EndPoint? RemoteEndPoint
        {
            get => connection.RemoteEndPoint;
            set => connection.RemoteEndPoint = value;
        }

        public override void Abort(ConnectionAbortedException reason) => connection.Abort(reason);

        public override ValueTask DisposeAsync()
        {
            _ended.TrySetResult();
            return base.DisposeAsync();
        }
    }
}
