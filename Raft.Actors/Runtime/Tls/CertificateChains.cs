using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tls;

/// <summary>Finds the CAs on which a certificate depends: it stops working when the first of them expires.</summary>
internal static class CertificateChains
{
    /// <summary>The known CAs above a certificate, whether they are valid or not.</summary>
    /// <param name="own">The certificate.</param>
    /// <param name="between">The other certificates in its file.</param>
    /// <param name="trusted">The trusted CAs; null for those of the machine.</param>
    public static List<X509Certificate2> Above(
        X509Certificate2 own, X509Certificate2Collection between, X509Certificate2Collection? trusted)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        if (trusted is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(Newest(trusted));
        }

        policy.ExtraStore.AddRange(Newest(between));
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        chain.Build(own);                       // only the other end decides whether it trusts the chain
        return [.. chain.ChainElements.Skip(1).Select(one => one.Certificate)];
    }

    /// <summary>Leaves out each certificate that has been renewed with the same name and key.</summary>
    public static X509Certificate2[] Newest(X509Certificate2Collection all) =>
        [.. all.OrderByDescending(one => one.NotAfter).DistinctBy(one => (one.Subject, one.GetPublicKeyString()))];

    /// <summary>A certificate for the node's status.</summary>
    public static NodeCertificate Describe(string use, X509Certificate2 one) =>
        new(use, one.NotAfter.ToUniversalTime()) { Start = one.NotBefore.ToUniversalTime() };

    /// <summary>The same for a CA that the operator must find by its name, among others in a file.</summary>
    public static NodeCertificate DescribeIssuer(string use, X509Certificate2 one) =>
        Describe(use, one) with { Issuer = one.Subject };
}
