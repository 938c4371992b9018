using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tls;

/// <summary>
/// Mutual TLS between the nodes, with the CA of their cluster instead of those of the machine. It follows its files.
/// </summary>
internal sealed class PeerCertificates
{
    private readonly IReloaded<Trust> _nodes;
    private readonly IReloaded<PemIdentity> _own;

    /// <summary>Reads the files and checks them.</summary>
    /// <exception cref="RaftConfigException">Something is missing, or the peers would refuse this node.</exception>
    public PeerCertificates(TlsFiles files)
    {
        Files = files;
        _ = files.ReadIdentity();               // its problems come first
        if (!files.Has("authority"))
            throw files.Bad("authority", "names no file: it must name the CA that signed the nodes' certificates");
        _nodes = files.FollowTrust("authority");
        _own = files.FollowIdentity(Accept);
    }

    /// <summary>The settings with its files.</summary>
    public TlsFiles Files { get; }

    /// <summary>The node's current certificate and key.</summary>
    public PemIdentity Identity() => _own.Current();

    /// <summary>The current authorities for nodes.</summary>
    public Trust Nodes() => _nodes.Current();

    /// <summary>Sets the callback that gets null if changed files are used, or the reason why not.</summary>
    public void WhenChanged(Action<string?> changed)
    {
        _own.Changed = changed;
        _nodes.Changed = changed;
    }

    /// <summary>The node's certificate and the CAs above it, and why others would refuse them.</summary>
    /// <param name="host">The name or address at which the peers connect to the node.</param>
    public IReadOnlyList<NodeCertificate> Certificates(string host)
    {
        var (own, trust) = (Identity(), Nodes());
        var refusal = ProblemOf(own, trust)
            ?? (PemFiles.IsFor(own.Certificate, host) ? null : $"is not for {host}, where its peers connect");
        var above = CertificateChains.Above(own.Certificate, own.Between, trust.Authority)
            .ToLookup(trust.Authority.Contains);
        // While a CA is replaced, its file has another one too, on which this node does not depend.
        var authority = above[true].MinBy(one => one.NotAfter) ?? trust.Authority.MaxBy(one => one.NotAfter)!;
        return
        [
            CertificateChains.Describe("peers", own.Certificate) with { Refusal = refusal, UnusedFile = _own.Problem },
            .. above[false].Select(one => CertificateChains.DescribeIssuer("peers", one)),
            CertificateChains.Describe("authority", authority) with
            {
                UnusedFile = _nodes.Problem,
                CutList = Files.CutListOf(trust),
            },
        ];
    }

    private static string? ProblemOf(PemIdentity own, Trust trust) =>
        PemFiles.Problem(own.Certificate, own.Between, trust, forServers: true, forClients: true);

    /// <summary>Reports at once a certificate that the peers would refuse.</summary>
    private PemIdentity Accept(PemIdentity own)
    {
        if (ProblemOf(own, Nodes()) is not { } wrong)
            return own;
        var problem = wrong.Replace("this cluster's CA", $"{Files.Section}.authority", StringComparison.Ordinal)
            + (DateTime.Now > own.Certificate.NotAfter ? ": make a new one (raft init --renew)" : "");
        // The clock of a machine that has just booted can be wrong.
        throw Files.Bad("certificate", problem, canPass: DateTime.Now < own.Certificate.NotBefore);
    }
}
