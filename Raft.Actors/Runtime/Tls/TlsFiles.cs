using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Actors.Tls;

/// <summary>
/// The PEM files that a section of the settings names. A file that cannot be used at the start causes a
/// <see cref="RaftConfigException"/>.
/// </summary>
/// <param name="config">The whole configuration.</param>
/// <param name="section">The path of the section, such as <c>raft.peers.tls</c>.</param>
/// <param name="clock">The clock for the next look at the files.</param>
internal sealed class TlsFiles(Config config, string section, TimeProvider clock)
{
    /// <summary>The path of the section.</summary>
    public string Section => section;

    /// <summary>Whether the section names a certificate or a key.</summary>
    public bool HasIdentity => Has("certificate") || Has("key");

    /// <summary>Whether a key of the section names a file.</summary>
    public bool Has(string name) => PathOf(name).Length > 0;

    /// <summary>The file of a key; empty for none.</summary>
    public string PathOf(string name) => config.GetString($"{section}.{name}", "");

    /// <summary>Creates the exception for a problem with the file of a key.</summary>
    public RaftConfigException Bad(string name, string problem, bool canPass = false) =>
        new($"{section}.{name}", PathOf(name), problem) { CanPass = canPass };

    /// <summary>Reads the certificate and its key.</summary>
    public PemIdentity ReadIdentity() => Has("certificate") && Has("key")
        ? PemFiles.Identity(PathOf("certificate"), PathOf("key"), Wrong("certificate"), Wrong("key"))
        : throw Bad(Has("certificate") ? "key" : "certificate", "names no file: a certificate and its key must both "
            + "be set");

    /// <summary>Follows the certificate and its key.</summary>
    /// <param name="accept">Makes a value of them, or throws the reason why they cannot be used.</param>
    public IReloaded<T> FollowIdentity<T>(Func<PemIdentity, T> accept)
        where T : class => Follow(["certificate", "key"], () => accept(ReadIdentity()));

    /// <summary>Follows the CAs and their revocation lists.</summary>
    /// <param name="authority">The key with the file of the CAs.</param>
    public IReloaded<Trust> FollowTrust(string authority) =>
        new ReloadedPair<X509Certificate2Collection, RevocationList, Trust>(
            Follow([authority], () => PemFiles.Certificates(PathOf(authority), Wrong(authority))),
            Follow(["revoked"], ReadRevoked),
            (authorities, list) => new Trust(authorities, list));

    /// <summary>What it means that a revocation list in use is cut off, in a sentence; null if all are whole.</summary>
    public string? CutListOf(Trust trust) => trust.Revoked.IsWhole ? null
        : $"{PathOf("revoked")} ({section}.revoked) has a revocation list that is cut off or damaged, so "
            + (trust.FailsClosed
                ? "the node refuses every client certificate that the missing part could cover"
                : "some revoked certificates get in");

    private RevocationList ReadRevoked() =>
        Has("revoked") ? RevocationList.Read(PathOf("revoked"), Wrong("revoked")) : RevocationList.Empty;

    private ReloadedFiles<T> Follow<T>(string[] names, Func<T> read)
        where T : class =>
        new(section, [.. names.Where(Has).Select(PathOf)], read, clock) { Damage = PemFiles.Damage };

    private Func<string, Exception> Wrong(string name) => problem => Bad(name, problem);
}
