using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Raft.Actors.Consensus;
using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Users;

namespace Raft.Host.Init;

/// <summary>
/// A folder that <c>raft init</c> wrote. It adds the files of one more node or client, and renews certificates.
/// </summary>
internal sealed class ClusterFolder
{
    /// <summary>The name of the authority in <c>--renew</c>.</summary>
    public const string AuthorityName = "ca";

    private const string Common = "common.conf";

    private const string Join = """

        # The cluster exists. With an empty data folder this node waits for it, and does not start a second one.
        raft.join = on

        """;

    private readonly string _folder;
    private readonly List<string> _bootstrapping = [];
    private readonly List<PlannedNode> _nodes = [];
    private readonly IReadOnlyList<string> _names = [];

    private ClusterFolder(string folder, string[] alsoNamed)
    {
        _folder = folder;
        IsSecure = File.Exists(Authority(".pem"));
        foreach (var file in Directory.EnumerateFiles(folder, "*.conf").Order(StringComparer.Ordinal))
        {
            if (Path.GetFileName(file) == Common)
                continue;
            var plan = NodePlan.MakeOffline([file], [], null);
            (ClusterId, _names) = (plan.Raft.ClusterId, plan.Host.Http.Names);
            AcceptsCertificates = plan.Config.GetString("raft.host.http.tls.client-authority", "").Length > 0;
            var (host, http) = (plan.Host.Remoting, plan.Host.Http.Port);
            _nodes.Add(new PlannedNode(plan.Host.Node, host.Host, http, host.Port));
            if (!plan.Raft.InitialConfiguration.Members.IsEmpty && plan.Raft.Consensus.Founders != Founders.None)
                _bootstrapping.Add(Path.GetFileName(file));
        }

        NewNames = [.. alsoNamed.Except(_names, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>The names that a node's new certificate gets, although the settings do not have them.</summary>
    public IReadOnlyList<string> NewNames { get; }

    /// <summary>The cluster's id.</summary>
    public string ClusterId { get; } = "";

    /// <summary>Whether its nodes have certificates.</summary>
    public bool IsSecure { get; }

    /// <summary>Whether its nodes ask clients for a certificate. Folders of 0.1.0 lack these settings.</summary>
    public bool AcceptsCertificates { get; }

    /// <summary>Reads the folder.</summary>
    /// <param name="folder">Its path.</param>
    /// <param name="alsoNamed">More names for a node's new certificate.</param>
    /// <exception cref="UsageException">It is not such a folder.</exception>
    public static ClusterFolder Open(string folder, params string[] alsoNamed)
    {
        if (!File.Exists(Path.Combine(folder, Common)))
            throw new UsageException($"--out {folder}: must be a folder that raft init wrote; it has no {Common}");
        var cluster = new ClusterFolder(folder, alsoNamed);
        return cluster._nodes.Count > 0
            ? cluster
            : throw new UsageException($"--out {folder}: has no configuration of a node");
    }

    /// <summary>
    /// Writes the files of one more node, and sets <c>raft.join</c> in those of the first nodes. In a cluster that has
    /// grown, a minority of the nodes can be a majority of <c>raft.members</c>, and would elect a leader after the loss
    /// of their data. Nodes with <c>raft.founders = none</c> would not, so their files stay as they are.
    /// </summary>
    /// <param name="text">Its host, with an optional name in front.</param>
    /// <returns>The node, the names of its files, and those of the files that have changed.</returns>
    /// <exception cref="UsageException">The text is invalid, or the authority's key is missing.</exception>
    public (PlannedNode Node, IReadOnlyCollection<string> Files, IReadOnlyList<string> Changed) Add(string text)
    {
        var node = PlannedNode.ReadAdded(text, _nodes);
        var changed = _bootstrapping
            .SelectMany(file => (string[])
                [$"{ClusterFiles.Machines}/{Path.GetFileNameWithoutExtension(file)}/{file}", file])
            .Where(file => File.Exists(Path.Combine(_folder, file))).ToList();
        var join = Encoding.UTF8.GetBytes(Join.ReplaceLineEndings("\n"));
        var joining = changed.Select(file => Path.Combine(_folder, file))
            .Select(path => new FileContent(path, [.. File.ReadAllBytes(path), .. join], false, Replaces: true));
        using var authority = IsSecure ? Signing() : null;
        return (node, Files().WriteJoining(_folder, node, authority, joining), changed);
    }

    /// <summary>Replaces the certificate and the key of a node, or the authority's certificate.</summary>
    /// <param name="name">The node's name, or <see cref="AuthorityName"/>.</param>
    /// <returns>The node, or null for the authority; the names of the files; and the end of the certificate.</returns>
    /// <exception cref="UsageException">There is no such node, or no authority.</exception>
    public (PlannedNode? Node, IReadOnlyCollection<string> Files, DateTimeOffset End) Renew(string name)
    {
        if (!IsSecure)
            throw new UsageException($"--out {_folder}: the nodes of this cluster have no certificates");
        var node = _nodes.Find(known => known.Name == name);
        if (node is null && name != AuthorityName)
            throw new UsageException($"--renew {name}: must be one of "
                + $"{string.Join(", ", _nodes.Select(known => known.Name))}, or {AuthorityName} for the CA");
        if (node is not null)
        {
            using var signing = Signing();
            var files = Files().Renew(_folder, node, signing);
            using var written = X509CertificateLoader.LoadCertificateFromFile(
                Path.Combine(_folder, "certificates", $"{name}.pem"));
            return (node, files, written.NotAfter.ToUniversalTime());
        }
        using var authority = LoadAuthority();
        using var renewed = authority.Renew();
        return (null, Files().Renew(_folder, renewed), renewed.End);
    }

    /// <summary>Whether the folder has a certificate for a client of this name, and no node has the name.</summary>
    public bool IsClient(string name) => User.IsName(name) && name != AuthorityName
        && !_nodes.Exists(node => node.Name == name) && File.Exists(ClientFile(name));

    /// <summary>Writes the certificate and the key of a client.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="renews">Whether they replace earlier ones.</param>
    /// <returns>The names of the files, and the end of the certificate.</returns>
    /// <exception cref="UsageException">The name is invalid or in use, or there is no authority.</exception>
    public (IReadOnlyCollection<string> Files, DateTimeOffset End) SignClient(string name, bool renews)
    {
        if (!IsSecure)
            throw new UsageException($"--out {_folder}: the nodes of this cluster have no certificates");
        if (!User.IsName(name))
            throw new UsageException(
                $"--client {name}: must be 1 to {User.MaxNameLength} letters, digits, '-', '_', '.' or '@'");
        if (name == AuthorityName || _nodes.Exists(node => node.Name == name))
            throw new UsageException($"--client {name}: is the name of a node or of the CA; use another name");
        if (!renews && IsClient(name))
            throw new UsageException($"--client {name}: has a certificate already; --renew {name} replaces it");
        using var signing = Signing();
        var files = Files().WriteClient(_folder, name, signing, renews ? FileMode.Create : FileMode.CreateNew);
        using var written = X509CertificateLoader.LoadCertificateFromFile(ClientFile(name));
        return (files, written.NotAfter.ToUniversalTime());
    }

    private string ClientFile(string name) => Path.Combine(_folder, ClusterFiles.Clients, $"{name}.pem");

    private ClusterFiles Files() => new(ClusterId, _nodes, IsSecure, isOpen: false, [.. _names, .. NewNames]);

    private PrivateAuthority Signing()
    {
        var authority = LoadAuthority();
        return authority.End > DateTimeOffset.UtcNow
            ? authority
            : throw new UsageException($"{Authority(".pem")}: expired on {authority.End:yyyy-MM-dd}: renew it first, "
                + $"with --renew {AuthorityName}");
    }

    private PrivateAuthority LoadAuthority()
    {
        try
        {
            return PrivateAuthority.Load(Authority(".pem"), Authority(".key"));
        }
        catch (Exception broken) when (broken is FileNotFoundException or CryptographicException)
        {
            throw new UsageException($"{Authority(".key")}: is needed to sign certificates: {broken.Message}");
        }
    }

    private string Authority(string ending) => Path.Combine(_folder, "certificates", AuthorityName + ending);
}
