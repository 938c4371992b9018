using System.Security.Cryptography.X509Certificates;

namespace Raft.Actors.Tls;

/// <summary>
/// The identity of this process: a certificate with its private key, and the certificates up to its authority.
/// </summary>
/// <param name="Certificate">The certificate, with its key.</param>
/// <param name="Between">The other certificates in the same file.</param>
internal sealed record PemIdentity(X509Certificate2 Certificate, X509Certificate2Collection Between);
