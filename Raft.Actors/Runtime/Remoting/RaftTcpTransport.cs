using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>
/// A transport for Akka.Remote (<c>akka.remote.dot-netty.tcp.transport-class</c>) with the addresses, the settings and
/// the bytes of Akka's own. It tries each address of a name, uses the last known addresses while name servers are slow,
/// and takes arriving bytes as a sign of life. A failed TLS handshake ends only its connection. It also follows
/// <c>raft.peers</c>, which has an address to listen on, and mutual TLS with the cluster's own CA.
/// </summary>
public class RaftTcpTransport : Transport
{
    private const string CheckOtherEnd = "Its log says if it refuses this node or its certificate";

    // After a failure such as too many open files.
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<Stream, bool> _open = [];
    private readonly PeerSockets _sockets;
    private readonly SilentConnections _silent;
    private readonly AddressOwners _owners;
    private readonly PeerHandshake? _tls;
    private readonly HandshakeWatch? _handshakes;
    private readonly ILoggingAdapter _log;
    private Address _local = null!;
    private Socket? _server;
    private volatile bool _isStopped;

    /// <summary>Creates the transport. Akka.Remote calls this.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The settings of the transport.</param>
    public RaftTcpTransport(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        (System, Config) = (system, config);
        var peers = new PeerSettings(system.Settings.Config);
        _sockets = new PeerSockets(config, peers) { HasReadingThreads = Threads.NodeThreads.AreOwn(system) };
        _log = Logging.GetLogger(system, typeof(RaftTcpTransport));
        _owners = new AddressOwners(_log);
        _silent = new SilentConnections(_sockets.Timeout, () => _log.Error(
            "More than {0} connections to the port for peers have sent nothing, so the oldest are closed. Send other "
            + "clients than those of Akka.Remote to the port for clients", SilentConnections.Most));
        _tls = system.Settings.Setup.Get<PeerHandshake>().GetOrElse(null!) ?? PeerSecurity.Of(system).Follow(peers);
        if (_tls is null && config.GetBoolean("enable-ssl"))
            _tls = AkkaTls.Handshake(system, config.GetConfig("ssl"), _log);
        if (_tls is { Files: not null })
            PeerSecurity.Of(system).Handshakes = _handshakes = new(_sockets, _tls);
        (SchemeIdentifier, MaximumPayloadBytes) = (_tls is null ? "tcp" : "ssl.tcp", _sockets.FrameBytes);
    }

    /// <inheritdoc/>
    public override string SchemeIdentifier { get; protected set; }

    /// <inheritdoc/>
    public override long MaximumPayloadBytes { get; protected set; }

    /// <summary>The setting with which a node listens on all addresses, for the log.</summary>
    internal virtual string ListenSetting => $"{PeerSettings.HostKey} = \"{PeerSettings.All}\"";

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _server = await _sockets.Listen();
        var bound = (IPEndPoint)_server.LocalEndPoint!;
        _local = _sockets.PublicAddress(SchemeIdentifier, System.Name, bound);
        if (IPAddress.IsLoopback(bound.Address) && !HostNames.IsLoopback(_local.Host!))
            _log.Warning(
                "The port for peers is bound to {0}, which other machines cannot reach, but its public address is "
                + "{1}:{2}. Unless a proxy forwards that, set {3}", bound, _local.Host, _local.Port, ListenSetting);
        else
            _log.Info("The port for peers is bound to {0}. Its public address is {1}", bound, _local);
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        _ = Accept(_server, listener.Task);
        _ = _handshakes?.Run(() => _isStopped, CloseRevoked);
        return (_local, listener);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        ArgumentNullException.ThrowIfNull(remoteAddress);
        // Akka.Remote gives up at the time limit, and does not know the reason.
        using var limit = new CancellationTokenSource(_sockets.Timeout * 0.95);
        try
        {
            var socket = await _sockets.Connect(remoteAddress, limit.Token);
            var at = $"{socket.RemoteEndPoint}";
            return Outbound(await Open(socket, remoteAddress, isClient: true, limit.Token), remoteAddress, at);
        }
        catch (Exception failure) when (PeerConnection.IsLost(failure))
        {
            var (cause, reason) = failure switch
            {
                ConnectException known => (known.Cause, known.Message),
                OperationCanceledException =>
                    (ConnectCause.Timeout, "the TLS handshake timed out. Check whether its process hangs"),
                _ => (ConnectCause.Handshake, $"the handshake failed ({failure.Message}). {CheckOtherEnd}"),
            };
            Report(new ConnectFailed(remoteAddress, cause, reason));
            throw new InvalidAssociationException($"{remoteAddress} cannot be reached: {reason}");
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
            var host = HostNames.Of(from.Address.IsIPv4MappedToIPv6 ? from.Address.MapToIPv4() : from.Address);
            var remote = new Address(SchemeIdentifier, System.Name, host, from.Port);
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
            var network = new PeerStream(socket, expectsThread: _sockets.HasReadingThreads && !isClient);
            stream = _tls is null ? network : await _tls.Run(network, remote, isClient, _log, limit);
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

    private PeerConnection Outbound(Stream stream, Address remote, string at)
    {
        var hasGreeted = false;
        var opened = Connection(stream, remote, (connection, greeting) =>
        {
            hasGreeted = true;
            _ = _owners.Record(connection, greeting, at);
            return Task.FromResult(true);
        });
        _ = ReportEarlyEnd();
        return opened;

        // With TLS 1.3 this is all that an end learns when its certificate is refused.
        async Task ReportEarlyEnd()
        {
            await opened.Closed;
            if (!hasGreeted && !_isStopped)
                Report(new ConnectFailed(
                    remote, ConnectCause.Handshake, $"{at} took the connection, and did not respond. {CheckOtherEnd}"));
        }
    }

    private void Report(ConnectFailed failed)
    {
        if (failed.Cause is ConnectCause.Certificate or ConnectCause.Handshake)
            _handshakes?.Failed(failed.Remote);
        System.EventStream.Publish(failed);
    }

    private PeerConnection Connection(
        Stream stream, Address remote, Func<PeerConnection, PeerGreeting, Task<bool>> admits) =>
        new(_local, remote, stream, _sockets, _log, () => Close(stream), admits, peer => System.EventStream.Publish(
            new BytesMoving(new Address($"akka.{SchemeIdentifier}", peer.System, peer.Host, peer.Port))));

    // Only a revocation ends a connection. After a slip with a new CA, the open ones keep the cluster running.
    private void CloseRevoked()
    {
        foreach (var stream in _open.Keys.Where(_tls!.IsRevoked))
        {
            _log.Warning("A connection to a peer is closed, because its certificate is revoked");
            Close(stream);
        }
    }

    private void Close(Stream stream)
    {
        if (_open.TryRemove(stream, out _))
            stream.Dispose();
    }
}
