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
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Processes;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>The address to listen on and mutual TLS, as keys of a group's section.</summary>
public sealed class PeerKeysSpecs : IDisposable
{
    private const string SecretText = "abcdef0123456789", Secret = $"secret:text={SecretText}";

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
        using var node = Node(
            [.. Tls(ours.Sign("node"), ours.File), "peers:host=*", Secret, "hocon=akka.loglevel=INFO"]);
        await node.StartAsync();
        using var friend = Client(Tls(ours.Sign("friend"), ours.File));
        using var stranger = Client(Tls(other.Sign("stranger"), both));

        Assert.Equal(4, await Deposit(friend));
        var refused = Deposit(stranger);
        await Logged("shows a certificate that is not signed by this cluster's CA");
        Assert.False(refused.IsCompletedSuccessfully);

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

    [CertificateTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_port_beyond_loopback_needs_both_TLS_and_a_secret(bool hasTls, bool hasSecret)
    {
        using var ours = new Authority(_folder);
        string[] tls = hasTls ? Tls(ours.Sign("node"), ours.File) : [], secret = hasSecret ? [Secret] : [];
        using var node = Node(["peers:host=*", .. tls, .. secret]);

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.EndsWith("set raft.peers.tls and raft.secret, or raft.peers.trusted-network = on", wrong.Problem);
    }

    [CertificateFact]
    public async Task The_TLS_of_Akka_does_not_count_because_it_trusts_every_public_CA()
    {
        using var ours = new Authority(_folder);
        var ((certificate, key), file) = (ours.Sign("node"), Path.Combine(_folder, "node.pfx").WithSlashes());
        using var own = X509Certificate2.CreateFromPemFile(certificate, key);
        await File.WriteAllBytesAsync(file, own.Export(X509ContentType.Pkcs12, "word"));
        var ssl = $"enable-ssl = on, ssl.certificate {{ path = \"{file}\", password = word }}";
        using var node = Node(["peers:host=*", Secret, $"hocon=akka.remote.dot-netty.tcp {{ {ssl} }}"]);

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.Contains("set raft.peers.tls", wrong.Problem, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_revocation_closes_an_open_connection()
    {
        using var ours = new Authority(_folder);
        var stolen = ours.Sign("stolen");
        using var node = Node([.. Tls(ours.Sign("node"), ours.File), Secret, $"peers:tls:revoked={ours.Revoke()}"]);
        await node.StartAsync();
        using var thief = Client(Tls(stolen, ours.File));
        await Deposit(thief);

        ours.Revoke(stolen.Certificate);
        await Logged("closed, because its certificate is revoked");
        var refused = Deposit(thief);
        await Logged("shows a certificate that is revoked");

        Assert.False(refused.IsCompletedSuccessfully);
    }

    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task A_key_and_a_secret_that_every_user_can_read_become_private()
    {
        using var ours = new Authority(_folder);
        var (own, secret) = (ours.Sign("node"), Path.Combine(_folder, "secret"));
        await File.WriteAllTextAsync(secret, SecretText);
        string[] files = [own.Key, secret];
        foreach (var file in files)
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        using var node = Node([.. Tls(own, ours.File), $"secret:file={secret}"]);

        await node.StartAsync();

        Assert.Equal([UnixFileMode.UserRead, UnixFileMode.UserRead], files.Select(file => File.GetUnixFileMode(file)));
        await Logged($"could read {secret}");
    }

    [Fact]
    public async Task A_new_actor_system_ignores_a_stranger_who_stops_or_kills_its_node()
    {
        using var node = Node([Secret]);
        await node.StartAsync();
        var group = node.Services.GetRequiredService<RaftGroup>();
        using var stranger = Client(["peers:host=127.0.0.1"], "akka.tcp");
        var system = (ExtendedActorSystem)stranger.Services.GetRequiredService<ActorSystem>();
        var target = system.Provider.ResolveActorRef($"akka.tcp://raft@127.0.0.1:{_port}/user/raft-bank/node");
        await Deposit(stranger);

        target.Tell(PoisonPill.Instance);
        target.Tell(Kill.Instance);

        // The command follows them on the same connection.
        Assert.Equal(8, await Deposit(stranger));
        Assert.False(group.Stopped.IsCompleted);
    }

    [Fact]
    public async Task A_machine_with_the_JSON_of_Akka_works_although_the_port_refuses_that()
    {
        using var node = Node([], services => services.AddRaftGroup<Notes>("notes", Member([])));
        await node.StartAsync();
        var client = new TypedClient<Note, string, Note>(node.Services.GetRequiredKeyedService<RaftGroup>("notes"));

        Assert.Equal(new Note("a"), (await client.Execute(new Note("a"), Wait.Limit)).Value);
        Assert.Equal(new Note("a"), (await client.Read("", ReadConsistency.Linearizable, Wait.Limit)).Value);
    }

    [Fact]
    public async Task A_port_that_the_transport_of_Akka_would_share_with_another_process_is_refused()
    {
        using var other = ActorSystem.Create("other", Remote.Replace("port = 0", $"port = {_port}"));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => akka.WithRaftGroup<Bank>("bank", Member([])));
        using var node = builder.Build();

        var wrong = await Assert.ThrowsAnyAsync<Exception>(() => node.StartAsync());

        Assert.Contains("is in use by another process", $"{wrong}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_optional_substitution_in_the_HOCON_is_refused()
    {
        using var node = Node(["hocon=raft.cluster-id = ${?NOT_SET}"]);

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => node.StartAsync());

        Assert.Contains("${?NAME}", wrong.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_a_trusted_network_needs_no_protection_and_keeps_its_advertised_address()
    {
        var bound = FreePort.Next();
        using var node = Node([], services => services.AddRaftGroup<Bank>(
            "second", Member(["peers:host=*", $"peers:port={bound}", "peers:trustedNetwork=true"])));
        await node.StartAsync();
        var system = (ExtendedActorSystem)node.Services.GetRequiredService<RaftGroup>().System;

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

    private IHost Client(string[] keys, string scheme = "akka.ssl.tcp")
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftClient<Bank>("bank", [$"{scheme}://raft@127.0.0.1:{_port}"], Wait.Limit)
            .AddAkka("client", akka => akka.WithRaftRemoting(Section(keys)).AddHocon(Remote, HoconAddMode.Prepend)
                .AddHocon($"raft.secret.text = {SecretText}", HoconAddMode.Prepend)
                .AddHocon(RaftSettings.DefaultConfig(), HoconAddMode.Append));
        return builder.Build();
    }

    public sealed record Note(string Text);

    private sealed class Notes(ActorSystem system) : TypedMachine<Note, string, Note, Note>(system)
    {
        private readonly ActorSystem _system = system;
        private Note _last = new("");

        protected override Notes CreateEmpty() => new(_system);

        protected override Note Apply(CommandContext context, Note command) => _last = command;

        protected override Note Query(string query) => _last;

        protected override Note Capture() => _last;

        protected override void Restore(Note state) => _last = state;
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
