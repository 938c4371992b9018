using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Tls;
using Raft.Host.Http;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Store;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>A CA with the certificate of a node, and clients with certificates of their own.</summary>
internal sealed class MutualTls : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("mutual");
    private readonly Dictionary<string, (string Certificate, string Key)> _signed = [];
    private readonly List<ThreeProtocols> _clients = [];
    private volatile HttpTls _tls;

    /// <param name="isOptional">Whether clients may also connect without a certificate.</param>
    public MutualTls(bool isOptional = true)
    {
        Authority = new Authority(_folder);
        var (certificate, key) = Authority.Sign("server");
        _tls = new HttpTls(
            PemFiles.Identity(certificate, key, Wrong, Wrong),
            new Trust(PemFiles.Certificates(Authority.File, Wrong), RevocationList.Empty) { IsOptional = isOptional });
    }

    public Authority Authority { get; }

    /// <summary>The settings of a node with these certificates.</summary>
    /// <param name="settings">Its other settings.</param>
    /// <param name="clients">The lines of <c>raft.host.http.tls.clients</c>.</param>
    public HttpSettings Secure(HttpSettings settings, string clients = "") => settings with
    {
        Tls = () => _tls,
        Certificates = CertificateRights.Create(
            Akka.Configuration.ConfigurationFactory.ParseString($"{CertificateRights.Section} {{\n{clients}\n}}")
                .WithFallback(Raft.Host.Nodes.NodePlan.Reference())),
    };

    /// <summary>A client whose certificate has a name; with null it has no certificate.</summary>
    public ThreeProtocols Client(Uri node, string? name, Authority? signer = null)
    {
        X509Certificate2? own = null;
        if (name is not null)
        {
            var (certificate, key) = _signed[name] = (signer ?? Authority).Sign(name, "client", Authority.ForClients);
            own = PemFiles.Identity(certificate, key, Wrong, Wrong).Certificate;
        }

        _clients.Add(new ThreeProtocols(node, () => new SocketsHttpHandler
        {
            SslOptions =
            {
                // A resumed session would have the certificate of an earlier client.
                AllowTlsResume = false,
                LocalCertificateSelectionCallback = (_, _, _, _, _) => own!,
                RemoteCertificateValidationCallback = (_, shown, _, _) => _tls.Identity.Certificate.Equals(shown),
            },
        }));
        return _clients[^1];
    }

    /// <summary>Revokes the last certificate with a name.</summary>
    public void Revoke(string name) => _tls = new HttpTls(
        _tls.Identity,
        _tls.Clients! with { Revoked = RevocationList.Read(Authority.Revoke(_signed[name].Certificate), Wrong) });

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        Authority.Dispose();
        _folder.Dispose();
    }

    private static Exception Wrong(string problem) => new InvalidOperationException(problem);
}
