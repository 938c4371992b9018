using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Remoting;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>The library in the Akka.Remote of an application, on real sockets.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class GuestSpecs : IDisposable
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    internal const string OwnTransport =
        $"{Tcp}.transport-class = \"Raft.Actors.Remoting.RaftTcpTransport, Raft.Actors\"\n";

    private readonly TempFolder _folder = TempFolder.Create("guest");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_cannot_be_called_back_gets_its_replies_beside_a_group(bool hasOwnTransport)
    {
        var port = FreePort.Next();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => (hasOwnTransport ? akka.WithRaftTransport() : akka)
            .AddHocon(
                $"akka {{ loglevel = OFF, actor.provider = remote }}\n{Tcp} {{ hostname = 127.0.0.1, port = {port} }}",
                HoconAddMode.Prepend)
            .WithRaftGroup<Shop.Bank>("g", options =>
                (options.Node, options.Members["a"], options.DataFolder) = ("a", $"127.0.0.1:{port}", _folder)));
        using var host = builder.Build();
        await host.StartAsync();
        var system = (ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>();
        await using var client = Peer.Start("client", $"{Tcp}.public-port = {FreePort.Next()}");

        await Reach(client, system.Provider.DefaultAddress);

        var transport = Type.GetType(system.Settings.Config.GetString($"{Tcp}.transport-class"));
        Assert.Equal(hasOwnTransport, transport == typeof(RaftTcpTransport));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_connection_that_Akka_has_stopped_reading_is_replaced()
    {
        await using var here = Peer.Start("raft", $"{Tcp}.connection-timeout = 4s");
        await using var there = Peer.Start("raft");
        _ = RaftClient.Connect(here.System, "g", there.Address);
        await Reach(here, there.Address);
        var (opened, closed) = (await here.Listen<AssociatedEvent>(), await here.Listen<DisassociatedEvent>());

        // The other system has connected at the same moment, and has given that connection up.
        using (await Greet(here, there))
            await opened.NextOf<AssociatedEvent>("for the second connection", one => one.IsInbound);

        await closed.NextOf<DisassociatedEvent>("for the end of the first one", one => !one.IsInbound);
        await Reach(here, there.Address);
    }

    [Fact]
    public async Task A_frame_that_takes_longer_than_the_failure_detector_allows_keeps_its_connection()
    {
        await using var here = Peer.Start("raft", OwnTransport
            + "akka.remote.transport-failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 3s }");
        await using var there = Peer.Start("raft");
        var (moving, closed) = (await here.Listen<BytesMoving>(), await here.Listen<DisassociatedEvent>());
        using var link = await Greet(here, there);
        await link.SendAsync(BitConverter.GetBytes(100_000));

        var end = Environment.TickCount64 + 5000;
        await Wait.Until(
            "the frame arrives",
            async () => await link.SendAsync(new byte[1]) == 1 && Environment.TickCount64 > end);

        Assert.Equal(new BytesMoving(there.Address), await moving.Next("for the sign of life"));
        Assert.Empty(closed.SoFar());
    }

    [CertificateFact]
    public async Task With_the_TLS_settings_of_Akka_a_refused_certificate_ends_only_its_connection()
    {
        using var authority = new Authority(_folder);
        var (files, path) = (authority.Sign("node"), Path.Combine(_folder, "node.pfx").Replace('\\', '/'));
        using var certificate = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
        File.WriteAllBytes(path, certificate.Export(X509ContentType.Pkcs12, "word"));
        var tls = $"{Tcp} {{ enable-ssl = on, ssl.certificate {{ path = \"{path}\", password = word }} }}\n";
        await using var strict = Peer.Start("strict", OwnTransport + tls);
        await using var own = Peer.Start("own", $"{OwnTransport}{tls}{Tcp}.ssl.suppress-validation = on");
        await using var akka = Peer.Start("akka", $"{tls}{Tcp}.ssl.suppress-validation = on");
        var (refuses, isRefused) = (await strict.Listen<ConnectFailed>(), await own.Listen<ConnectFailed>());

        strict.Resolve(own, "/user").Tell(new Identify(1));
        own.Resolve(strict, "/user").Tell(new Identify(1));

        Assert.Equal(ConnectCause.Certificate, (await refuses.NextOf<ConnectFailed>("for the refusal")).Cause);
        Assert.Equal(ConnectCause.Handshake, (await isRefused.NextOf<ConnectFailed>("for the refusal")).Cause);
        await Reach(own, akka.Address);
        Assert.Null(CoordinatedShutdown.Get(strict.System).ShutdownReason);
    }

    [Fact]
    public void Each_changed_setting_is_in_the_log_and_in_the_manual()
    {
        var manual = File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors", "docs", "actor-system.md"));
        var own = ConfigurationFactory.ParseString($"{Tcp}.connection-timeout = 9s");

        var all = SystemDefaults.RemoteChanges(RaftSettings.DefaultConfig()).ToList();

        Assert.All(all, line => Assert.Contains(
            $"`{line.Split(' ')[0]["akka.remote.".Length..]}`", manual, StringComparison.Ordinal));
        Assert.Equal(
            [$"{Tcp}.connection-timeout = 4s (instead of 15 s)"],
            all.Except(SystemDefaults.RemoteChanges(own.WithFallback(RaftSettings.DefaultConfig()))));
    }

    private static Task Reach(Peer from, Address to) => Wait.Until(
        "a round trip succeeds",
        async () => await Record.ExceptionAsync(() => from.Provider.ResolveActorRef($"{to}/user")
            .Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(1))) is null);

    /// <summary>Opens a connection with the greeting of a system.</summary>
    private static async Task<Socket> Greet(Peer to, Peer from)
    {
        var (port, process) = (from.Address.Port!.Value, (long)AddressUidExtension.Uid(from.System));
        byte[] varint = [(byte)(port | 128), (byte)((port >> 7) | 128), (byte)(port >> 14)];
        byte[] origin = [.. Text(1, "raft"), .. Text(2, "127.0.0.1"), 3 << 3, .. varint, .. Text(4, "tcp")];
        var greeting = Field(
            2, [1 << 3, 1, .. Field(2, [.. Field(1, origin), (2 << 3) | 1, .. BitConverter.GetBytes(process)])]);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, to.Address.Port!.Value);
        await socket.SendAsync((byte[])[.. BitConverter.GetBytes(greeting.Length), .. greeting]);
        return socket;

        static byte[] Text(int number, string value) => Field(number, Encoding.ASCII.GetBytes(value));

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];
    }
}
