using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Storage;
using Raft.Host.Configuration;

namespace Raft.Host.Init;

/// <summary>
/// The files of a new cluster: one that all nodes share, one for each node, and its secrets if it has any.
/// </summary>
/// <param name="cluster">The cluster's id.</param>
/// <param name="nodes">Its nodes.</param>
/// <param name="withCertificates">Whether it gets certificates, tokens and a secret.</param>
/// <param name="isOpen">Whether it may listen beyond this machine without them.</param>
/// <param name="names">More names by which clients reach the nodes.</param>
internal sealed class ClusterFiles(
    string cluster, IReadOnlyList<PlannedNode> nodes, bool withCertificates, bool isOpen, IReadOnlyList<string> names)
{
    /// <summary>The folder with a folder for each machine.</summary>
    public const string Machines = "machines";

    /// <summary>The folder with the certificates of clients.</summary>
    public const string Clients = "clients";

    private const string AuthorityFile = "certificates/ca.pem";

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    /// <summary>Writes all files into a new or empty folder.</summary>
    /// <returns>Their names, in order.</returns>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    public IReadOnlyCollection<string> Write(string folder)
    {
        foreach (var node in nodes)
            CheckName(node);
        Add("common.conf", Common());
        foreach (var node in nodes)
            Add($"{node.Name}.conf", OfNode(node));
        if (withCertificates)
            AddSecrets();
        foreach (var node in nodes)
            AddMachine(node, folder);
        return WriteAll(folder, FileMode.CreateNew);
    }

    /// <summary>Writes the files of one more node into the folder of a cluster.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="joining">The node. It waits until it is added.</param>
    /// <param name="authority">Signs its certificate; null for a cluster without certificates.</param>
    /// <param name="changed">Files of other nodes that change with it.</param>
    /// <returns>Their names, in order.</returns>
    /// <exception cref="IOException">A file exists, or cannot be written.</exception>
    public IReadOnlyCollection<string> WriteJoining(
        string folder, PlannedNode joining, PrivateAuthority? authority, IEnumerable<FileContent> changed)
    {
        CheckName(joining);
        Add($"{joining.Name}.conf", OfNode(joining) +
            $$"""

            # It joins a running cluster: with an empty data folder it waits until `raft add` adds it.
            raft.join = on
            raft.members.{{Quoted(joining.Name)}} = "{{joining.PeerAddress}}"
            raft.host.dashboard.nodes.{{Quoted(joining.Name)}} = "{{joining.Url(withCertificates)}}"

            """);
        if (authority is not null)
            AddCertificate(authority, joining);
        AddMachine(joining, folder);
        return WriteAll(folder, FileMode.CreateNew, changed);
    }

    /// <summary>Replaces the certificate and the key of a node.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="node">The node.</param>
    /// <param name="authority">Signs the new certificate.</param>
    /// <returns>The names of the files, in order.</returns>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public IReadOnlyCollection<string> Renew(string folder, PlannedNode node, PrivateAuthority authority)
    {
        AddCertificate(authority, node);
        AddMachine(node, folder);
        return WriteAll(folder, FileMode.Create);
    }

    /// <summary>Replaces the certificate of the authority.</summary>
    /// <inheritdoc cref="Renew(string, PlannedNode, PrivateAuthority)"/>
    public IReadOnlyCollection<string> Renew(string folder, PrivateAuthority authority)
    {
        Add(AuthorityFile, authority.Certificate);
        foreach (var node in nodes)
            AddMachine(node, folder);
        return WriteAll(folder, FileMode.Create);
    }

    /// <summary>Writes or replaces the certificate and the key of a client.</summary>
    /// <returns>The names of the files, in order.</returns>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public IReadOnlyCollection<string> WriteClient(
        string folder, string name, PrivateAuthority authority, FileMode mode)
    {
        AddClient(authority, name);
        return WriteAll(folder, mode);
    }

    private void CheckName(PlannedNode node)
    {
        if (node.Name == "common")
            throw new UsageException($"{node.Name}: is the name of the file that all nodes share; use another name");
        if (withCertificates && node.Name == ClusterFolder.AuthorityName)
            throw new UsageException($"{node.Name}: is the name of the CA's files; use another name");
    }

    // What a machine needs, in one folder to copy. The nodes of this machine use the files where they are.
    private void AddMachine(PlannedNode node, string folder)
    {
        if (node.IsLoopback)
            return;
        string[] secured = ["secret", "tokens", AuthorityFile, CertificateOf(node), KeyOf(node)];
        string[] all = ["common.conf", $"{node.Name}.conf", .. withCertificates ? secured : []];
        foreach (var name in all)
        {
            var copy = $"{Machines}/{node.Name}/{name}";
            if (_files.TryGetValue(name, out var text))
                Add(copy, text);
            else if (!File.Exists(Path.Combine(folder, copy)))
                Add(copy, File.ReadAllText(Path.Combine(folder, name)));
        }
    }

    private SortedDictionary<string, string>.KeyCollection WriteAll(
        string folder, FileMode mode, IEnumerable<FileContent>? others = null)
    {
        var own = _files.Select(file => new FileContent(
            Path.Combine(folder, file.Key), Encoding.UTF8.GetBytes(file.Value), IsSecret(file.Key),
            Replaces: mode == FileMode.Create));
        DurableFile.WriteAll([.. others ?? [], .. own]);
        return _files.Keys;
    }

    private string Common() =>
        $$"""
        # The settings that all nodes of {{cluster}} share. Each node's file includes this one. reference.conf in
        # Raft.Actors and in Raft.Host lists every setting with its default. Set them here, in a node's file, or with
        # --set KEY=VALUE.

        raft {
          # A node ignores messages from other clusters. Never change the id of a cluster that has data.
          cluster-id = "{{cluster}}"

          # The first members, with the addresses that they advertise to each other. `raft add` adds later ones.
          members {
        {{Lines(node => $"    {Quoted(node.Name)} = \"{node.PeerAddress}\"")}}
          }

          # Empty nodes wait until you run `raft bootstrap`, so missing volumes never lead to an empty cluster.
          founders = none

          # The leader sends a heartbeat this often.
          heartbeat-interval = 100ms

          # A follower that gets no heartbeat for a random time between these two starts an election. For distant
          # machines use heartbeat-interval = 10 round trips, and min = 10 heartbeats.
          election-timeout {
            min = 1000ms
            max = 2000ms
          }
        {{Shared()}}{{Names()}}
          # The nodes that the dashboard shows. Every node serves it at /.
          host.dashboard.nodes {
        {{Lines(node => $"    {Quoted(node.Name)} = \"{node.Url(withCertificates)}\"")}}
          }
        }

        """;

    private string Shared()
    {
        if (isOpen)
        {
            return """

                  # --trusted-network: anyone who reaches these nodes can read and write everything.
                  host.security.i-accept-that-anyone-can-read-and-write = on

                """;
        }
        if (!withCertificates)
            return "";
        return """

              # The nodes drop messages that are not signed with this secret. Paths are relative to this file.
              secret.file = "secret"

              # The hashes of the tokens that clients send: read.token, write.token and admin.token.
              host.http.tokens.file = "tokens"

              # A client can show a certificate instead of a token. Its common name has the right below, or is a user.
              # `raft init --client NAME` writes one into clients/.
              host.http.tls {
                client-authority = "certificates/ca.pem"
                require-client-certificate = off
                clients { admin = ["root"], write = ["writer"], all-users = on }
              }

              # Patroni asks for the names and addresses of the nodes before it logs in.
              host.http.public-members = on

              # The CA that signed the nodes' certificates.
              host.peers.tls.authority = "certificates/ca.pem"

            """;
    }

    private string Names() => names.Count == 0 ? "" :
        $"""

              # More names by which clients reach the nodes. After a change: `raft init --renew NODE` for each node.
              host.http.names = [{string.Join(", ", names.Select(name => $"\"{name}\""))}]

            """;

    private string OfNode(PlannedNode node)
    {
        var text = new StringBuilder();
        text.Append(
            $"""
            # {node.Name} of {cluster}: raft node --config {node.Name}.conf
            include "common.conf"

            raft.node = "{node.Name}"

            # Where it listens for clients. "*" means all addresses of its machine.
            raft.host.http.host = "{node.ListenHost}"
            raft.host.http.port = {node.HttpPort}

            # Where it listens for the other nodes. They connect to its advertised address, which is in raft.members.
            raft.host.peers.host = "{node.ListenHost}"

            """);
        foreach (var use in withCertificates ? new[] { "http", "peers" } : [])
        {
            text.Append(
                $$"""

                # Its certificate for {{(use == "http" ? "clients" : "the other nodes")}}.
                raft.host.{{use}}.tls {
                  certificate = "certificates/{{node.Name}}.pem"
                  key = "certificates/{{node.Name}}.key"
                }

                """);
        }
        return text.ToString();
    }

    private void AddSecrets()
    {
        using var authority = new PrivateAuthority(cluster);
        Add(AuthorityFile, authority.Certificate);
        Add("certificates/ca.key", authority.Key);
        foreach (var node in nodes)
            AddCertificate(authority, node);
        AddClient(authority, "root");
        AddClient(authority, "writer");
        Add("secret", Random() + "\n");
        var hashes = new StringBuilder("# Each line has a right and the hash of its token.\n");
        foreach (var right in new[] { "read", "write", "admin" })
        {
            var token = Random();
            Add($"{right}.token", token + "\n");
            hashes.Append(
                $"{right} sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)))}\n");
        }
        Add("tokens", hashes.ToString());
    }

    private void AddCertificate(PrivateAuthority authority, PlannedNode node)
    {
        var (certificate, key) = authority.Sign(node, names);
        Add(CertificateOf(node), certificate);
        Add(KeyOf(node), key);
    }

    private void AddClient(PrivateAuthority authority, string name)
    {
        var (certificate, key) = authority.SignClient(name);
        Add($"{Clients}/{name}.pem", certificate);
        Add($"{Clients}/{name}.key", key);
    }

    private static string CertificateOf(PlannedNode node) => $"certificates/{node.Name}.pem";

    private static string KeyOf(PlannedNode node) => $"certificates/{node.Name}.key";

    private void Add(string name, string text) => _files.Add(name, text.ReplaceLineEndings("\n"));

    private static bool IsSecret(string name) =>
        Path.GetExtension(name) is ".key" or ".token" || Path.GetFileName(name) == "secret";

    private string Lines(Func<PlannedNode, string> line) => string.Join('\n', nodes.Select(line));

    // HOCON splits a key without quotes at each dot.
    private static string Quoted(string name) => name.Contains('.', StringComparison.Ordinal) ? $"\"{name}\"" : name;

    private static string Random() => RandomNumberGenerator.GetHexString(48, lowercase: true);
}
