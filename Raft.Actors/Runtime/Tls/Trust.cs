using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Tls;

/// <summary>Which certificates are valid, and which are revoked.</summary>
/// <param name="Authority">The authorities that sign them.</param>
/// <param name="Revoked">The revoked certificates.</param>
internal sealed record Trust(X509Certificate2Collection Authority, RevocationList Revoked)
{
    /// <summary>Whether a client may also connect without a certificate.</summary>
    internal bool IsOptional { get; init; }

    /// <summary>
    /// Whether a certificate is refused if a damaged revocation list could cover it. That holds for clients. Between
    /// nodes it would let one bad copy stop the whole cluster.
    /// </summary>
    internal bool FailsClosed { get; init; }
}
