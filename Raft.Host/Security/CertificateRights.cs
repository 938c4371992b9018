using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Host.Security;

/// <summary>What the settings give to the owners of client certificates, by the common name.</summary>
/// <param name="ByName">The rights of the names in the settings.</param>
/// <param name="AllUsers">Whether each user of the cluster may log in with a certificate that has its name.</param>
internal sealed record CertificateRights(IReadOnlyDictionary<string, Access> ByName, bool AllUsers)
{
    public const string Section = "raft.host.http.tls.clients";

    private const string CommonName = "2.5.4.3";

    /// <summary>The settings give nothing.</summary>
    public static CertificateRights None { get; } = new(new Dictionary<string, Access>(), AllUsers: false);

    /// <summary>Reads the settings. A name in several lists has the highest right.</summary>
    /// <exception cref="RaftConfigException">A setting cannot be used.</exception>
    public static CertificateRights Create(Config config)
    {
        var byName = new Dictionary<string, Access>(StringComparer.Ordinal);
        foreach (var (list, right) in new[] { ("read", Right.Read), ("write", Right.Write), ("admin", Right.Admin) })
        {
            foreach (var name in config.GetStringList($"{Section}.{list}"))
                byName[name] = name.Length > 0
                    ? new Access($"{list} certificate {name}", [new Grant(right, "")]) { IsCertificate = true }
                    : throw new RaftConfigException($"{Section}.{list}", "", "has an empty name");
        }

        return new CertificateRights(byName, new SettingsReader(config).Switch($"{Section}.all-users"));
    }

    /// <summary>The common name of a certificate; null if it has none, or several.</summary>
    public static string? NameOf(X509Certificate2 certificate)
    {
        var parts = certificate.SubjectName.EnumerateRelativeDistinguishedNames().Where(
            part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonName).ToList();
        return parts is [var only] ? only.GetSingleElementValue() : null;
    }
}
