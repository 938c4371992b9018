using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using Akka.Remote.Transport.DotNetty;
using Google.Protobuf;
using Raft.Actors.Remoting;
using Raft.Actors.Tls;
using Raft.Host.Nodes;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>A node's transport of Akka.Remote, on real sockets, also with Akka's own at the other end.</summary>
public sealed class PeerTransportSpecs : IAsyncLifetime, IDisposable
{
    private const int FrameBytes = 1 << 20;

    // Sockets have no virtual time. Only a failing spec waits this long.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly TempFolder _folder = TempFolder.Create("transport");
    private readonly List<End> _ends = [];
    private readonly Authority _authority;

    public PeerTransportSpecs() => _authority = new Authority(_folder);

    [CertificateTheory]
    [InlineData(false, "")]
    [InlineData(false, "byte-order = big-endian")]
    [InlineData(false, "hostname = localhost")]
    [InlineData(true, "")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task It_has_the_addresses_and_the_bytes_of_the_transport_of_Akka(bool hasTls, string settings)
    {
        var own = await Start(settings, hasTls ? Tls(_authority.Sign("own")) : null);
        var akka = await Start(settings, hasTls ? Tls(_authority.Sign("akka")) : null, isAkka: true);
        Assert.Equal(akka.Address.WithPort(1), own.Address.WithPort(1));
        var messages = Messages(seed: 1);

        foreach (var (client, server) in new[] { (own, akka), (akka, own) })
        {
            // Akka's transport continues a TLS handshake only when the connection has a listener.
            var links = await Task.WhenAll(Of(client.Transport.Associate(server.Address)), Of(Next(server.Accepted)));

            foreach (var link in links)
                Assert.Equal(messages, await link.Receive(messages.Count));
        }

        async Task<Link> Of(Task<AssociationHandle> handle)
        {
            var link = new Link(await handle);
            link.Send(messages);
            return link;
        }
    }

    [CertificateFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Messages_that_wait_are_sent_before_the_connection_closes()
    {
        var end = await Start("send-buffer-size = 32KiB, receive-buffer-size = 32KiB");
        var (sender, messages) = (await end.Transport.Associate(end.Address), Messages(seed: 2));
        new Link(sender).Send(messages);

        sender.Disassociate("the spec ends", NoLogger.Instance);

        Assert.False(sender.Write(messages[0]));
        var receiver = new Link(await Next(end.Accepted));
        Assert.Equal(messages, await receiver.Receive(messages.Count));
        Assert.IsType<Disassociated>(await Next(receiver.Events));
    }

    [CertificateTheory]
    [InlineData(FrameBytes + 1)]
    [InlineData(-1)]
    public async Task A_frame_above_the_limit_closes_the_connection_before_its_bytes_arrive(int length)
    {
        var end = await Start();
        using var peer = await Connect(end);

        foreach (var part in (byte[])[1, 0, 0, 0, 42, .. BitConverter.GetBytes(length)])
            await peer.SendAsync(new[] { part });

        var link = new Link(await Next(end.Accepted));
        Assert.Equal([ByteString.CopyFrom(42)], await link.Receive(1));
        Assert.IsType<Disassociated>(await Next(link.Events));
        Assert.Contains($"sent a frame of {(uint)length} bytes", await Next(end.Errors), StringComparison.Ordinal);
    }

    [CertificateTheory]
    [InlineData("host", "for another host")]
    [InlineData("authority", "that is not signed by this cluster's CA")]
    [InlineData("use", "that is not valid for servers and for clients")]
    public async Task A_wrong_certificate_fails_only_its_connection(string wrong, string logged)
    {
        using var foreign = new Authority(_folder, "foreign");
        var client = await Start(tls: Tls(_authority.Sign("client")));
        var server = await Start(tls: Tls(wrong switch
        {
            "host" => _authority.Sign("server", "127.0.0.2"),
            "authority" => foreign.Sign("server"),
            _ => _authority.Sign("server", uses: Authority.ForServers),
        }));

        await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Transport.Associate(server.Address));

        Assert.EndsWith($"shows a certificate {logged}", await Next(client.Errors), StringComparison.Ordinal);
        Assert.True((await client.Transport.Associate(client.Address)).Write(ByteString.CopyFrom(1)));
    }

    [CertificateFact]
    public async Task A_failed_connection_says_why()
    {
        var (end, port) = (await Start(), FreePort.Next());

        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(
            () => end.Transport.Associate(end.Address.WithPort(port)));

        Assert.Contains($"127.0.0.1:{port} refused the connection", failure.Message, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_client_with_a_certificate_of_another_CA_is_not_passed_to_Akka()
    {
        using var foreign = new Authority(_folder, "foreign");
        var client = await Start(tls: Tls(foreign.Sign("client")));
        var server = await Start(tls: Tls(_authority.Sign("server")));

        // With TLS 1.3 the client's handshake ends before the server has checked its certificate.
        await Record.ExceptionAsync(() => client.Transport.Associate(server.Address));

        Assert.EndsWith("that is not signed by this cluster's CA", await Next(server.Errors), StringComparison.Ordinal);
        Assert.False(server.Accepted.Reader.TryRead(out _));
    }

    [CertificateTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silent_client_is_disconnected_at_the_time_limit_and_not_passed_to_Akka(bool hasTls)
    {
        var end = await Start("connection-timeout = 100ms", hasTls ? Tls(_authority.Sign("node")) : null);
        using var peer = await Connect(end);

        Assert.Equal(0, await peer.ReceiveAsync(new byte[1]).WaitAsync(MaxWait));
        Assert.False(end.Accepted.Reader.TryRead(out _));
    }

    [CertificateFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Above_the_limit_of_silent_connections_the_oldest_is_closed()
    {
        var (closed, speaks) = (0, new TaskCompletionSource());
        var silent = new SilentConnections(Timeout.InfiniteTimeSpan, () => closed++);
        await silent.Count(_ => Task.CompletedTask);

        var waiting = Enumerable.Range(0, SilentConnections.Most + 1)
            .Select(_ => silent.Count(limit => speaks.Task.WaitAsync(limit))).ToList();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting[0].WaitAsync(MaxWait));
        speaks.SetResult();
        await Task.WhenAll(waiting.Skip(1));
        Assert.Equal(1, closed);
    }

    [CertificateFact]
    public async Task An_error_in_the_node_is_logged_and_closes_the_connection()
    {
        var end = await Start();
        using var peer = await Connect(end);
        await peer.SendAsync(new byte[] { 1, 0, 0, 0, 42 });

        (await Next(end.Accepted)).ReadHandlerSource.SetResult(new FailingListener());

        Assert.EndsWith("is closed after an error in this node", await Next(end.Errors), StringComparison.Ordinal);
        Assert.Equal(0, await peer.ReceiveAsync(new byte[1]).WaitAsync(MaxWait));
    }

    [CertificateTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restarted_peer_is_accepted_also_if_its_old_connection_is_only_silent(bool isClosed)
    {
        var (end, peer) = (await Start(), await Start());
        var toOld = new Link(await end.Transport.Associate(peer.Address));
        toOld.Send([Greeting(end.Address, process: 9)]);
        new Link(await Next(peer.Accepted)).Send([Greeting(peer.Address, process: 1)]);
        await toOld.Receive(1);
        if (isClosed)
            await peer.Transport.Shutdown();

        var greeting = Greeting(peer.Address, process: 2);
        new Link(await (await Start()).Transport.Associate(end.Address)).Send([greeting]);

        Assert.Equal(
            new PeerGreeting("", "127.0.0.1", peer.Address.Port!.Value, 2), PeerGreeting.Read(greeting.ToByteArray()));
        Assert.Equal([greeting], await new Link(await Next(end.Accepted)).Receive(1));
        Assert.False(end.Errors.Reader.TryRead(out _));
    }

    [CertificateFact]
    public async Task A_stopped_transport_closes_its_connections_and_accepts_none()
    {
        var (client, server) = (await Start(), await Start());
        var link = new Link(await client.Transport.Associate(server.Address));
        link.Send([ByteString.CopyFrom(1)]);
        await Next(server.Accepted);

        await server.Transport.Shutdown();

        Assert.IsType<Disassociated>(await Next(link.Events));
        await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Transport.Associate(server.Address));
    }

    [CertificateTheory]
    [InlineData("port = 1", true)]
    [InlineData("enable-ssl = on", false)]
    [InlineData("log-transport = on", false)]
    [InlineData("transport-class = Other", false)]
    public void A_node_keeps_another_transport_if_its_settings_need_that(string settings, bool isOwn) => Assert.Equal(
        isOwn, PeerTcpTransport.SettingsFor(ConfigurationFactory.ParseString(settings), hasTls: false).Length > 0);

    [CertificateTheory]
    [InlineData("log-transport = off", 0)]
    [InlineData("log-transport = on, transport-class = Other", 2)]
    public void With_TLS_a_node_warns_about_settings_that_need_another_transport(string settings, int warnings)
    {
        var user = ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{ {settings} }}");

        Assert.Equal(warnings, IgnoredSettings.Warnings(user, hasTls: true).Count());
        Assert.Empty(IgnoredSettings.Warnings(user, hasTls: false));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var end in _ends)
            await Task.WhenAll(end.Transport.Shutdown(), end.System.Terminate());
    }

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    /// <summary>Small ones, those around the size of the transport's buffers, and the largest.</summary>
    private static List<ByteString> Messages(int seed)
    {
        var random = new Random(seed);
        int[] sizes =
        [
            FrameBytes - 4, .. Enumerable.Range(0, 300).Select(_ => random.Next(1, 2000)),
            .. Enumerable.Range((64 << 10) - 12, 16),
        ];
        random.Shuffle(sizes);
        return [.. sizes.Select(size => ByteString.CopyFrom(random.GetItems<byte>([0, 1, 2, 0xFF], size)))];
    }

    private static ByteString Greeting(Address from, long process)
    {
        var port = from.Port!.Value;
        byte[] varint = [(byte)(port | 128), (byte)((port >> 7) | 128), (byte)(port >> 14)];
        byte[] origin = [.. Field(2, [.. "127.0.0.1"u8]), 3 << 3, .. varint];
        return ByteString.CopyFrom(
            Field(2, Field(2, [.. Field(1, origin), (2 << 3) | 1, .. BitConverter.GetBytes(process)])));

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];
    }

    private static Task<T> Next<T>(Channel<T> channel) => channel.Reader.ReadAsync().AsTask().WaitAsync(MaxWait);

    private static async Task<Socket> Connect(End end)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, end.Address.Port!.Value);
        return socket;
    }

    private Credentials Tls((string Certificate, string Key) files)
    {
        var identity = PemFiles.Identity(files.Certificate, files.Key, Wrong, Wrong);
        var trust = new Trust([X509CertificateLoader.LoadCertificateFromFile(_authority.File)], RevocationList.Empty);
        return new Credentials(identity, trust);

        static Exception Wrong(string problem) => new InvalidDataException(problem);
    }

    private async Task<End> Start(string settings = "", Credentials? tls = null, bool isAkka = false)
    {
        var config = ConfigurationFactory.ParseString(tls is null ? settings : $"{settings}\nenable-ssl = on")
            .WithFallback($"hostname = 127.0.0.1, port = 0, maximum-frame-size = {FrameBytes}b")
            .WithFallback(ConfigurationFactory.FromResource<Transport>("Akka.Remote.Configuration.Remote.conf")
                .GetConfig("akka.remote.dot-netty.tcp"));
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig("akka.loggers = []"));
        if (tls is not null)
            setup = isAkka
                ? setup.And(new DotNettySslSetup(tls.Identity.Certificate, true, requireMutualAuthentication: true))
                : setup.And(PeerHandshake.Of(() => tls.Identity, () => tls.Nodes, "raft.host.peers.tls"));
        var system = ActorSystem.Create("raft", setup);
        var end = new End(system, isAkka
            ? (Transport)Activator.CreateInstance(Type.GetType(config.GetString("transport-class"))!, system, config)!
            : new PeerTcpTransport(system, config));
        _ends.Add(end);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new ErrorLog(end.Errors))), typeof(Error));
        (end.Address, var listener) = await end.Transport.Listen();
        listener.SetResult(end);
        return end;
    }

    private sealed record End(ActorSystem System, Transport Transport) : IAssociationEventListener
    {
        public Address Address { get; set; } = null!;

        public Channel<AssociationHandle> Accepted { get; } = Channel.CreateUnbounded<AssociationHandle>();

        public Channel<string> Errors { get; } = Channel.CreateUnbounded<string>();

        public void Notify(IAssociationEvent ev) => Accepted.Writer.TryWrite(((InboundAssociation)ev).Association);
    }

    private sealed class ErrorLog(Channel<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Writer.TryWrite($"{((Error)message).Message}");
    }

    private sealed class FailingListener : IHandleEventListener
    {
        public void Notify(IHandleEvent ev)
        {
            if (ev is InboundPayload)
                throw new InsufficientMemoryException();
        }
    }

    private sealed class Link : IHandleEventListener
    {
        private readonly AssociationHandle _handle;

        public Link(AssociationHandle handle) => (_handle = handle).ReadHandlerSource.SetResult(this);

        public Channel<IHandleEvent> Events { get; } = Channel.CreateUnbounded<IHandleEvent>();

        public void Notify(IHandleEvent ev) => Events.Writer.TryWrite(ev);

        public void Send(List<ByteString> messages) => Assert.All(messages, one => Assert.True(_handle.Write(one)));

        public async Task<List<ByteString>> Receive(int count)
        {
            var messages = new List<ByteString>();
            while (messages.Count < count)
                messages.Add(Assert.IsType<InboundPayload>(await Next(Events)).Payload);
            return messages;
        }
    }

    private sealed record Credentials(PemIdentity Identity, Trust Nodes);
}
