using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>The address to listen on and mutual TLS, as keys of a group's section.</summary>
public sealed class PeerKeysSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly int _port = FreePort.Next();
    private readonly Lines _log = new();

    public void Dispose() => _folder.Dispose();

    [CertificateFact]
    public async Task A_node_serves_the_holder_of_a_certificate_of_its_CA_and_nobody_else()
    {
        using var ours = new Authority(_folder);
        using var other = new Authority(_folder, "other");
        var both = Path.Combine(_folder, "both.pem");
        File.WriteAllText(both, $"{File.ReadAllText(ours.File)}\n{File.ReadAllText(other.File)}");
        using var node = Node([.. Tls(ours.Sign("node"), ours.File), "peers:host=*", "hocon=akka.loglevel=INFO"]);
        await node.StartAsync();
        using var friend = Client(Tls(ours.Sign("friend"), ours.File));
        using var stranger = Client(Tls(other.Sign("stranger"), both));

        Assert.Equal(4, await Deposit(friend));
        var refused = Deposit(stranger);
        await Logged("shows a certificate that is not signed by this cluster's CA");
        Assert.False(refused.IsCompletedSuccessfully);
        Assert.DoesNotContain(_log.All, line => line.Contains("without TLS", StringComparison.Ordinal));

        // The node reads a changed file without a restart.
        File.Copy(both, ours.File, overwrite: true);
        Assert.Equal(8, await refused);
    }

    [CertificateTheory]
    [InlineData(false, "this node refuses its certificate (CN=b")]
    [InlineData(true, "it refuses this node's certificate (CN=renewed")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_new_CA_on_one_node_is_a_problem_before_any_restart(bool keepsOldCa, string named)
    {
        using Authority old = new(_folder), next = new(_folder, "next");
        var (own, renewed, trusted) = (old.Sign("a"), next.Sign("renewed"), Path.Combine(_folder, "trusted.pem"));
        var both = $"{File.ReadAllText(old.File)}\n{File.ReadAllText(next.File)}";
        var member = $"members:b=127.0.0.1:{FreePort.Next()}";
        File.Copy(old.File, trusted);
        using var a = Node([.. Tls(own, trusted), member]);
        using var b = Node([.. Tls(old.Sign("b"), old.File), member, "node=b", $"dataFolder={_folder}/other/b"]);
        await Task.WhenAll(a.StartAsync(), b.StartAsync());
        var group = a.Services.GetRequiredService<RaftGroup>();
        await Wait.Until("they are connected", () => group.Link.Serving.IsReady);

        File.WriteAllText(trusted, keepsOldCa ? both : File.ReadAllText(next.File));
        File.Copy(renewed.Certificate, own.Certificate, overwrite: true);
        File.Copy(renewed.Key, own.Key, overwrite: true);
        await Wait.Until("it is reported", () => Problems().Contains(named, StringComparison.Ordinal), Problems);

        Array.ForEach([old.File, trusted], file => File.WriteAllText(file, both));
        await Wait.Until("it has ended", () => Problems().Length == 0, Problems);

        string Problems() => string.Concat(group.Problems().Select(one => one.Symptom.Sentence));
    }

    [CertificateFact]
    public void A_fresh_certificate_for_one_day_gets_no_warning()
    {
        var now = DateTimeOffset.UtcNow;
        List<string> warnings = [];

        using var expiry = new CertificateExpiry(
            "fresh", () => [new("peers", now.AddDays(1)) { Start = now }], TimeProvider.System, warnings.Add);

        Assert.Empty(warnings);
    }

    [CertificateFact]
    public void An_Ed25519_certificate_is_refused_for_its_algorithm()
    {
        using var issuer = ECDsa.Create();
        var (name, file) = (new X500DistinguishedName("CN=a"), Path.Combine(_folder, "ed.pem"));
        var key = new PublicKey(new Oid("1.3.101.112"), null, new AsnEncodedData(new byte[32]));
        using var certificate = new CertificateRequest(name, key, HashAlgorithmName.SHA256).Create(
            name, X509SignatureGenerator.CreateForECDsa(issuer), DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow, [1]);
        File.WriteAllText(file, certificate.ExportCertificatePem());

        var wrong = Record.Exception(() => PemFiles.Identity(file, file, Wrong, Wrong));

        Assert.Contains("Ed25519", wrong.Message, StringComparison.Ordinal);

        static Exception Wrong(string problem) => new InvalidDataException(problem);
    }

    [CertificateFact]
    public async Task A_certificate_that_expires_soon_is_a_problem_of_the_group()
    {
        using var authority = new Authority(_folder) { Days = (-40, 2) };
        using var node = Node(Tls(authority.Sign("node"), authority.File));
        await node.StartAsync();

        Assert.Contains(
            node.Services.GetRequiredService<RaftGroup>().Problems(),
            problem => problem.Code == ProblemCode.CertificateExpires);
    }

    [Fact]
    public async Task A_port_beyond_loopback_without_TLS_gets_one_warning_and_keeps_its_advertised_address()
    {
        var bound = FreePort.Next();
        using var node = Node([], services => services.AddRaftGroup<Bank>(
            "second", Member(["peers:host=*", $"peers:port={bound}"])));
        await node.StartAsync();
        var system = (ExtendedActorSystem)node.Services.GetRequiredService<RaftGroup>().System;
        Akka.Event.LoggingExtensions.Warning(system.Log, "both have started");
        await Logged("both have started");

        Assert.Single(_log.All, line => line.Contains("listens on 0.0.0.0 without TLS", StringComparison.Ordinal));
        Assert.Equal($"akka.tcp://raft@127.0.0.1:{_port}", $"{system.Provider.DefaultAddress}");
        using var socket = new System.Net.Sockets.TcpClient();
        await socket.ConnectAsync("127.0.0.1", bound);
    }

    [CertificateTheory]
    [InlineData("peers:tls:certificate=", "raft.peers.tls.certificate", "names no file")]
    [InlineData("peers:tls:authority=", "raft.peers.tls.authority", "names no file")]
    [InlineData("peers:tls:revoked=missing.pem", "raft.peers.tls", "no such file")]
    [InlineData("peers:host=127.0.0.1:9101", "raft.peers.host", "without a port")]
    [InlineData("peers:port=70000", "raft.peers.port", "65535")]
    [InlineData("hocon=akka.cluster.seed-nodes=[\"akka.tcp://raft@a:1\"]", "akka.cluster.seed-nodes", "akka.ssl.tcp")]
    public async Task A_slip_stops_the_start_with_its_key(string slip, string key, string problem)
    {
        using var authority = new Authority(_folder);
        using var node = Node([.. Tls(authority.Sign("node"), authority.File), slip]);

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.Equal(key, wrong.Key);
        Assert.Contains(problem, wrong.Problem, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_node_does_not_start_in_an_actor_system_that_has_ignored_its_TLS()
    {
        using var authority = new Authority(_folder);
        using var system = ActorSystem.Create("raft", RaftSettings.DefaultConfig().WithFallback(Remote));
        using var node = Node(Tls(authority.Sign("node"), authority.File), services => services.AddSingleton(system));

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.Contains("has opened its port without this setting", wrong.Problem, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task Two_groups_cannot_have_different_certificates()
    {
        using var authority = new Authority(_folder);
        using var node = Node(Tls(authority.Sign("one"), authority.File), services => services.AddRaftGroup<Bank>(
            "second", Member(Tls(authority.Sign("two"), authority.File))));

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.Contains("share one port", wrong.Problem, StringComparison.Ordinal);
    }

    private static string Remote =>
        "akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }";

    private static string[] Tls((string Certificate, string Key) own, string authority) =>
        [$"peers:tls:certificate={own.Certificate}", $"peers:tls:key={own.Key}", $"peers:tls:authority={authority}"];

    private static IConfigurationSection Section(string[] keys) => new ConfigurationBuilder()
        .AddCommandLine([.. keys.Select(key => $"raft:{key}")]).Build().GetSection("raft");

    private static Task<long> Deposit(IHost host) =>
        host.Services.GetRequiredService<IRaftClient<Bank>>().Send(new Deposit("ana", 4));

    private IConfigurationSection Member(string[] keys) =>
        Section(["node=a", $"members:a=127.0.0.1:{_port}", $"dataFolder={_folder}/data", .. keys]);

    private Task Logged(string text) => Wait.Until(
        $"the node logs '{text}'", () => _log.All.Any(line => line.Contains(text, StringComparison.Ordinal)),
        () => string.Join('\n', _log.All));

    private IHost Node(string[] keys, Action<IServiceCollection>? more = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerProvider>(_log).AddRaftGroup<Bank>("bank", Member(keys));
        more?.Invoke(builder.Services);
        return builder.Build();
    }

    private IHost Client(string[] keys)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftClient<Bank>("bank", [$"akka.ssl.tcp://raft@127.0.0.1:{_port}"], Wait.Limit)
            .AddAkka("client", akka => akka.WithRaftRemoting(Section(keys)).AddHocon(Remote, HoconAddMode.Prepend)
                .AddHocon(RaftSettings.DefaultConfig(), HoconAddMode.Append));
        return builder.Build();
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => All.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
