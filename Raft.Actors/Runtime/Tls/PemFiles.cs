using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Configuration;

namespace Raft.Actors.Tls;

/// <summary>Reads certificates and keys from PEM files, and checks whether an authority signed a certificate.</summary>
internal static class PemFiles
{
    private const string Begin = "-----BEGIN";
    private const string Ed25519 = "1.3.101.112", Ed448 = "1.3.101.113";
    private const string ForServers = "1.3.6.1.5.5.7.3.1";
    private const string ForClients = "1.3.6.1.5.5.7.3.2";

    /// <summary>A certificate with its key.</summary>
    /// <param name="certificate">The file with the certificate, and optionally intermediate certificates.</param>
    /// <param name="key">The file with the key.</param>
    /// <param name="wrongCertificate">Creates the exception for a problem with the certificate.</param>
    /// <param name="wrongKey">Creates the exception for a problem with the key.</param>
    public static PemIdentity Identity(
        string certificate, string key, Func<string, Exception> wrongCertificate, Func<string, Exception> wrongKey)
    {
        var all = Certificates(certificate, wrongCertificate);
        var text = TextFile.Read(key, wrongKey);
        if (text.Contains("ENCRYPTED", StringComparison.Ordinal))
            throw wrongKey("is encrypted, and a node needs a key without a password");
        try
        {
            using var own = X509Certificate2.CreateFromPem(all[0].ExportCertificatePem(), text);
            // Export it as PKCS#12 and import it again: on some platforms TLS needs an imported key.
            var identity = X509CertificateLoader.LoadPkcs12(
                own.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
            all.RemoveAt(0);
            return new PemIdentity(identity, all);
        }
        catch (Exception broken) when (broken is CryptographicException or ArgumentException)
        {
            if (all[0].GetKeyAlgorithm() is Ed25519 or Ed448)
                throw wrongCertificate("has an Ed25519 or Ed448 key, which .NET cannot use: choose ECDSA or RSA");
            throw wrongKey("holds no private key in PEM that belongs to the certificate");
        }
    }

    /// <summary>All certificates of a file; at least one.</summary>
    public static X509Certificate2Collection Certificates(string path, Func<string, Exception> wrong)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(TextFile.Read(path, wrong));
        }
        catch (CryptographicException)
        {
            throw wrong("holds a certificate that cannot be read");
        }
        return all.Count > 0 ? all : throw wrong("holds no certificate in PEM");
    }

    /// <summary>
    /// Why a text in PEM is not whole, or null. .NET skips a block that is cut off or damaged, so half a copy of a file
    /// would pass for one with fewer certificates or revocation lists.
    /// </summary>
    public static string? Damage(string text) =>
        DamagedParts(text).Count > 0 ? "has a block in PEM that is cut off or damaged" : null;

    /// <summary>Each part of a text from the first sign of a damaged block up to the next whole one.</summary>
    public static List<string> DamagedParts(string text)
    {
        var parts = new List<string>();
        var rest = text.AsSpan();
        for (; PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
            Inspect(rest[..fields.Location.Start]);
        Inspect(rest);
        return parts;

        void Inspect(ReadOnlySpan<char> outside)
        {
            var lines = outside.ToString().ReplaceLineEndings("\n").Split('\n');
            var first = Array.FindIndex(lines, line => line.AsSpan().StartsWith(Begin)
                || line.AsSpan().StartsWith("-----END"));
            if (first >= 0)
                parts.Add(string.Join('\n', lines[first..]));
            else if (lines[^1].Length > 0 && Begin.StartsWith(lines[^1], StringComparison.Ordinal))
                parts.Add(lines[^1]);           // the text ends inside the first word of a block
        }
    }

    /// <summary>Whether a certificate has no list of purposes, or the purpose of a server.</summary>
    public static bool IsForServers(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(extension => extension.EnhancedKeyUsages.Cast<Oid>().Any(use => use.Value == ForServers));

    /// <summary>
    /// Whether a certificate is valid now and signed by one of these authorities, directly or through the other
    /// certificates in its file.
    /// </summary>
    /// <inheritdoc cref="Problem"/>
    public static bool IsSignedBy(
        X509Certificate? certificate, X509Chain? chain, Trust trust, bool forServers, bool forClients) =>
        Problem(certificate, chain?.ChainPolicy.ExtraStore ?? [], trust, forServers, forClients) is null;

    /// <summary>Why a certificate is not accepted, as the end of a sentence; null if it is.</summary>
    /// <param name="certificate">The certificate; null is never valid.</param>
    /// <param name="between">The other certificates that its owner sent, or that are in its file.</param>
    /// <param name="trust">The authorities, and the revoked certificates.</param>
    /// <param name="forServers">Whether it must be valid for servers.</param>
    /// <param name="forClients">Whether it must be valid for clients.</param>
    public static string? Problem(
        X509Certificate? certificate,
        X509Certificate2Collection between,
        Trust trust,
        bool forServers,
        bool forClients)
    {
        if (certificate is not X509Certificate2 shown)
            return "is missing";
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(trust.Authority);
        policy.ExtraStore.AddRange(between);
        // A node must not download revocation lists: it has those in its own files.
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        // The authority can be one that another authority signed. .NET accepts only chains that end with a root, so
        // IsBelow checks the end of the chain.
        policy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
        if (forServers)
            policy.ApplicationPolicy.Add(new Oid(ForServers));
        if (forClients)
            policy.ApplicationPolicy.Add(new Oid(ForClients));
        var isValid = chain.Build(shown);
        var flags = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        if (!IsBelow(chain, trust.Authority) || flags.HasFlag(X509ChainStatusFlags.NotSignatureValid))
            return "is not signed by this cluster's CA";
        foreach (var element in chain.ChainElements)
        {
            if (Lapse(element.Certificate) is { } lapse)
                return element.Certificate.Equals(shown)
                    ? lapse
                    : $"is signed by {element.Certificate.Subject}, which {lapse}";
        }
        if (chain.ChainElements.Any(element => trust.Revoked.Has(element.Certificate)))
            return "is revoked";
        if (trust.FailsClosed && trust.Revoked.CouldHave(chain.ChainElements.Select(element => element.Certificate)))
            return "may be in a revocation list that is cut off";
        return isValid
            ? null
            : (forServers, forClients) switch
            {
                (true, true) => "is not valid for servers and for clients",
                (true, false) => "is not valid for servers",
                _ => "is not valid for clients",
            };
    }

    /// <summary>Whether a certificate names a host, as TLS checks it.</summary>
    public static bool IsFor(X509Certificate2 certificate, string host)
    {
        try
        {
            return certificate.MatchesHostname(host.Trim('[', ']'));
        }
        catch (Exception unclear) when (unclear is ArgumentException or CryptographicException)
        {
            return true;                        // then only the peers can tell
        }
    }

    /// <summary>Why a certificate is not valid now, as the end of a sentence; null if it is.</summary>
    public static string? Lapse(X509Certificate2 certificate)
    {
        var now = DateTime.Now;
        if (now > certificate.NotAfter)
            return $"expired on {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}";
        return now < certificate.NotBefore
            ? $"is not valid before {certificate.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} UTC"
            : null;
    }

    private static bool IsBelow(X509Chain chain, X509Certificate2Collection authorities) =>
        chain.ChainElements.Any(element => authorities.Any(
            authority => authority.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)));
}
