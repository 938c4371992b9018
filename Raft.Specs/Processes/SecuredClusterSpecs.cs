using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Tls;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Clusters of real processes with certificates, a secret and tokens.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SecuredClusterSpecs : IDisposable
{
    private const string Token = "write-0123456789";

    private readonly TempFolder _folder = TempFolder.Create("secured");
    private readonly Authority _authority;

    public SecuredClusterSpecs()
    {
        _authority = new Authority(_folder);
        File.WriteAllText(At("secret"), "correct horse battery staple\n");
        File.WriteAllText(At("other-secret"), "staple battery horse correct\n");
        File.WriteAllText(At("tokens"), $"write {Token}\n");
    }

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    [CertificateFact]
    public async Task Three_nodes_with_certificates_a_secret_and_tokens_elect_a_leader_and_serve()
    {
        await using var cluster = new Nodes(_folder, 3, node => Secured(_authority, node));
        cluster.StartAll();

        await cluster.Until("a write succeeds", async () => (await Verb(cluster, "set", "ana", "4")).Code == 0);

        Assert.Equal(new CliRun(0, "4\n", ""), await Verb(cluster, "get", "ana"));
        var anonymous = await CliRun.Run("get", "ana", "--nodes", cluster.Addresses("https"), "--ca", _authority.File);
        Assert.Equal(new CliRun(2, "", "raft: A token is needed: Authorization: Bearer …\n"
            + "raft: use --token-file or $RAFT_TOKEN_FILE with a file that has a token\n"), anonymous);
        Assert.DoesNotContain(Token, cluster.Logged(), StringComparison.Ordinal);
        Assert.DoesNotContain("correct horse", cluster.Logged(), StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_node_with_a_certificate_of_another_authority_never_joins()
    {
        using var other = new Authority(_folder, "other");
        await using var cluster = new Nodes(_folder, 3, node => Secured(node == 3 ? other : _authority, node));
        cluster.StartAll();

        await cluster.Until("two of three serve", async () => (await Verb(cluster, "set", "ana", "4")).Code == 0);
        await cluster.Until("it logs the reason", () => Task.FromResult(
            cluster.Logged(1, 2).Contains(
                "a certificate that is not signed by this cluster's CA", StringComparison.Ordinal)));

        Assert.DoesNotContain("node-3 follows", cluster.Logged(3), StringComparison.Ordinal);
        Assert.DoesNotContain("node-3 leads", cluster.Logged(3), StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_node_with_another_secret_never_joins_and_is_logged_in_one_line()
    {
        await using var cluster = new Nodes(
            _folder, 3, node => $"raft.secret.file = {(node == 3 ? "other-secret" : "secret")}");
        cluster.StartAll();
        var open = cluster.Addresses("http");
        await cluster.Until(
            "two of three serve", async () => (await CliRun.Run("set", "ana", "4", "--nodes", open)).Code == 0);

        const string line = "raft.secret does not match. Use the same raft.secret on all nodes";
        var peer = $"Rejects messages from akka.tcp://raft@127.0.0.1:{cluster.PeerPorts[2]}: {line}";
        await cluster.Until("the others log it", () => Task.FromResult(
            cluster.Logged(1).Contains(peer, StringComparison.Ordinal)
                && cluster.Logged(2).Contains(peer, StringComparison.Ordinal)));

        Assert.DoesNotContain("node-3 follows", cluster.Logged(3), StringComparison.Ordinal);
        Assert.DoesNotContain("node-3 leads", cluster.Logged(3), StringComparison.Ordinal);
        // It starts a pre-vote several times a second, and the log has one line a minute.
        Assert.Single(cluster.Logged(1).Split('\n'), logged => logged.Contains(peer, StringComparison.Ordinal));
    }

    [CertificateFact]
    public async Task A_client_over_remoting_needs_the_secret_too()
    {
        await using var cluster = new Nodes(_folder, 1, _ => "raft.secret.file = secret");
        cluster.StartAll();
        var node = Address.Parse($"akka.tcp://raft@127.0.0.1:{cluster.PeerPorts[0]}");
        using var friend = System($"raft.secret.file = \"{At("secret")}\"");
        using var anonymous = System("");
        using var enemy = System($"raft.secret.file = \"{At("other-secret")}\"");
        var store = new KeyValueStore(RaftClient.Connect(friend, "kv", node));

        await cluster.Until("the friend is served", async () =>
            await store.Put("ana", "4"u8.ToArray(), null, null, TimeSpan.FromSeconds(5)) is KeyValueReply.Written);
        foreach (var system in new[] { anonymous, enemy })
        {
            var other = new KeyValueStore(RaftClient.Connect(system, "kv", node));
            var read = await other.Get(
                "ana", new Freshness(Raft.Actors.Protocol.ReadConsistency.Stale), TimeSpan.FromSeconds(2));
            Assert.IsType<KeyValueReply.Unavailable>(read);
        }
    }

    [CertificateFact]
    public async Task A_new_certificate_is_shown_to_peers_without_a_restart()
    {
        await using var cluster = new Nodes(_folder, 1, node => Secured(_authority, node));
        cluster.StartAll();
        await cluster.Until("it leads", async () => (await Verb(cluster, "set", "ana", "4")).Code == 0);
        var before = await Shown(cluster.PeerPorts[0]);

        var (renewed, _) = _authority.Sign("peer-1");

        var after = X509CertificateLoader.LoadCertificateFromFile(renewed).SerialNumber;
        Assert.NotEqual(after, before);
        await cluster.Until("peers see it", async () => await Shown(cluster.PeerPorts[0]) == after);
    }

    /// <summary>The serial number of the certificate that a node shows to its peers.</summary>
    private async Task<string> Shown(int port)
    {
        var (certificate, key) = _authority.Sign("visitor");
        using var own = PemFiles.Identity(certificate, key, Wrong, Wrong).Certificate;
        using var tcp = new TcpClient("127.0.0.1", port);
        var shown = "";
        await using var tls = new SslStream(tcp.GetStream(), false, (_, seen, _, _) =>
        {
            shown = ((X509Certificate2)seen!).SerialNumber;
            return shown.Length > 0;
        });
        await tls.AuthenticateAsClientAsync("127.0.0.1", [own], checkCertificateRevocation: false);
        return shown;

        static InvalidDataException Wrong(string problem) => new(problem);
    }

    private static ActorSystem System(string more) =>
        ActorSystem.Create("client", ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        {{more}}
        """).WithFallback(RaftSettings.DefaultConfig()));

    private Task<CliRun> Verb(Nodes cluster, params string[] arguments) => CliRun.Run(
        [.. arguments, "--nodes", cluster.Addresses("https"), "--ca", _authority.File, "--token-file", At("tokens")]);

    private string At(string name) => Path.Combine(_folder, name).Replace('\\', '/');

    private string Secured(Authority peers, int node)
    {
        _authority.Sign($"node-{node}");
        peers.Sign($"peer-{node}");
        var authority = Path.GetFileName(peers.File);
        return $$"""
            raft.secret.file = secret
            raft.host.http.tokens.file = tokens
            raft.host.http.tls { certificate = node-{{node}}.pem, key = node-{{node}}.key }
            raft.host.peers.tls { certificate = peer-{{node}}.pem, key = peer-{{node}}.key, authority = {{authority}} }
            """;
    }

    /// <summary>Some nodes with their own files.</summary>
    private sealed class Nodes : IAsyncDisposable
    {
        private readonly string _folder;
        private readonly int[] _clientPorts;
        private readonly HostProcess[] _processes;

        public Nodes(string folder, int count, Func<int, string> more)
        {
            _folder = folder;
            _clientPorts = [.. Enumerable.Range(0, count).Select(_ => FreePort.Next())];
            PeerPorts = [.. Enumerable.Range(0, count).Select(_ => FreePort.Next())];
            _processes = new HostProcess[count];
            var members = PeerPorts.Select((port, i) => $"node-{i + 1} = \"127.0.0.1:{port}\"");
            for (var n = 1; n <= count; n++)
                File.WriteAllText(Config(n), $$"""
                    raft.node = node-{{n}}
                    raft.members { {{string.Join(", ", members)}} }
                    raft.founders = majority
                    raft.host.http.port = {{_clientPorts[n - 1]}}
                    {{more(n)}}
                    """);
        }

        public int[] PeerPorts { get; }

        public void StartAll()
        {
            for (var n = 1; n <= _processes.Length; n++)
                _processes[n - 1] = HostProcess.Start(
                    "node", "--config", Config(n), "--data", Path.Combine(_folder, "data"));
        }

        public string Addresses(string scheme) =>
            string.Join(',', _clientPorts.Select(port => $"{scheme}://127.0.0.1:{port}"));

        /// <summary>The output of these nodes, or of all nodes.</summary>
        public string Logged(params int[] nodes) => string.Concat(
            (nodes.Length > 0 ? nodes : [.. Enumerable.Range(1, _processes.Length)]).Select(
                n => _processes[n - 1].Output + _processes[n - 1].Error));

        public Task Until(string what, Func<Task<bool>> holds) => Wait.Until(what, holds, () => Logged());

        public async ValueTask DisposeAsync()
        {
            foreach (var process in _processes.Where(p => p is not null))
                await process.DisposeAsync();
        }

        private string Config(int node) => Path.Combine(_folder, $"node-{node}.conf");
    }
}
