using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using Raft.Host.Peers;

namespace Raft.Host.Security;

/// <summary>
/// The transport of Akka.Remote in a node (<c>akka.remote.dot-netty.tcp.transport-class</c>). It has the addresses, the
/// settings and the bytes of Akka's own, but no threads: DotNetty wakes one more for each message at both ends. And
/// Akka's own stops the whole actor system when a TLS handshake fails. Here only the connection fails.
/// </summary>
public sealed class PeerTcpTransport : Transport
{
    // After a failure such as too many open files.
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<Stream, bool> _open = [];
    private readonly PeerSockets _sockets;
    private readonly SilentConnections _silent;
    private readonly AddressOwners _owners;
    private readonly PeerHandshake? _tls;
    private readonly ILoggingAdapter _log;
    private Address _local = null!;
    private Socket? _server;
    private volatile bool _isStopped;

    /// <summary>Akka.Remote creates it.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The settings of the transport.</param>
    public PeerTcpTransport(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        (System, Config, _sockets) = (system, config, new PeerSockets(config));
        _log = Logging.GetLogger(system, typeof(PeerTcpTransport));
        _owners = new AddressOwners(_log);
        // Log errors: the console does not show warnings about connections.
        _silent = new SilentConnections(_sockets.Timeout, () => _log.Error(
            "More than {0} connections to the port for peers have sent nothing, so the oldest are closed. Send other "
            + "clients than those of Akka.Remote to raft.host.http.port", SilentConnections.Most));
        _tls = system.Settings.Setup.Get<PeerHandshake>().GetOrElse(null!);
        if (_tls is null && config.GetBoolean("enable-ssl"))
            throw new ConfigurationException($"{nameof(PeerTcpTransport)} has TLS only with raft.host.peers.tls");
        (SchemeIdentifier, MaximumPayloadBytes) = (_tls is null ? "tcp" : "ssl.tcp", _sockets.FrameBytes);
    }

    /// <inheritdoc/>
    public override string SchemeIdentifier { get; protected set; }

    /// <inheritdoc/>
    public override long MaximumPayloadBytes { get; protected set; }

    /// <summary>A node's settings below <c>akka.remote.dot-netty.tcp</c>.</summary>
    /// <param name="user">Those of the user. Some of them need Akka's own transport.</param>
    /// <param name="hasTls">Whether the node has <c>raft.host.peers.tls</c>.</param>
    internal static string SettingsFor(Config user, bool hasTls)
    {
        const string own = "transport-class = \"Raft.Host.Security.PeerTcpTransport, Raft.Host\"";
        return hasTls ? $"{own}, enable-ssl = on"
            : user.HasPath("transport-class") || user.GetBoolean("enable-ssl") || user.GetBoolean("log-transport") ? ""
            : own;
    }

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _server = await _sockets.Listen();
        _local = _sockets.PublicAddress(SchemeIdentifier, System.Name, (IPEndPoint)_server.LocalEndPoint!);
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        _ = Accept(_server, listener.Task);
        return (_local, listener);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        ArgumentNullException.ThrowIfNull(remoteAddress);
        using var limit = new CancellationTokenSource(_sockets.Timeout);
        try
        {
            var socket = await _sockets.Connect(remoteAddress, limit.Token);
            var at = $"{socket.RemoteEndPoint}";
            var stream = await Open(socket, remoteAddress, isClient: true, limit.Token);
            return Connection(stream, remoteAddress, (connection, greeting) =>
            {
                _ = _owners.Record(connection, greeting, at);
                return Task.FromResult(true);
            });
        }
        catch (Exception failure) when (PeerConnection.IsLost(failure))
        {
            throw new InvalidAssociationException(
                $"{(limit.IsCancellationRequested ? "The connection timed out" : failure.Message)} {remoteAddress}");
        }
    }

    /// <inheritdoc/>
    public override Task<bool> Shutdown()
    {
        _isStopped = true;
        _server?.Dispose();
        foreach (var stream in _open.Keys)
            Close(stream);
        return Task.FromResult(true);
    }

    /// <inheritdoc/>
    public override Task<bool> ManagementCommand(object message) => Task.FromResult(false);

    private async Task Accept(Socket server, Task<IAssociationEventListener> registered)
    {
        var listener = await registered;
        while (!_isStopped)
        {
            try
            {
                var socket = await server.AcceptAsync();
                _ = Task.Run(() => Admit(socket, listener));
            }
            catch (Exception failure)
            {
                if (!_isStopped)
                    _log.Error(
                        "The port for peers cannot accept a connection, and tries again. If too many files are open, "
                        + "raise the limit of this process (ulimit -n, LimitNOFILE): {0}", failure.Message);
                await Task.Delay(AcceptPause);
            }
        }
    }

    private async Task Admit(Socket socket, IAssociationEventListener listener)
    {
        Stream? stream = null;
        try
        {
            var from = (IPEndPoint)socket.RemoteEndPoint!;
            var remote = new Address(SchemeIdentifier, System.Name, PeerSockets.HostOf(from.Address), from.Port);
            await _silent.Count(async limit =>
            {
                stream = await Open(socket, remote, isClient: false, limit);
                // The side that connects speaks first. Until then the connection needs no buffer and no actor.
                _ = await stream.ReadAsync(Memory<byte>.Empty, limit);
            });
            listener.Notify(new InboundAssociation(Connection(stream!, remote, _owners.Admits)));
        }
        catch (Exception failure)
        {
            if (!PeerConnection.IsLost(failure))
                _log.Error(failure, "A new connection to the port for peers has failed, and is closed");
            if (stream is not null)
                Close(stream);
            socket.Dispose();
        }
    }

    private async Task<Stream> Open(Socket socket, Address remote, bool isClient, CancellationToken limit)
    {
        Stream stream;
        try
        {
            _sockets.Configure(socket);
            stream = _tls is null
                ? new NetworkStream(socket, ownsSocket: true)
                : await _tls.Run(socket, remote, isClient, _log, limit);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        _open[stream] = true;
        if (_isStopped)
            Close(stream);
        return stream;
    }

    private PeerConnection Connection(
        Stream stream, Address remote, Func<PeerConnection, PeerGreeting, Task<bool>> admits) =>
        new(_local, remote, stream, _sockets, _log, () => Close(stream), admits);

    private void Close(Stream stream)
    {
        if (_open.TryRemove(stream, out _))
            stream.Dispose();
    }
}
