using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;
using Raft.Actors.Protocol;
using Raft.Actors.Tls;

namespace Raft.Actors.Remoting;

/// <summary>TLS with the settings of Akka's own transport: a <see cref="DotNettySslSetup"/>, or else HOCON.</summary>
internal static class AkkaTls
{
    public const string Section = "akka.remote.dot-netty.tcp.ssl";

    /// <exception cref="ConfigurationException">The settings name no file with a certificate and its key.</exception>
    public static PeerHandshake Handshake(ActorSystem system, Config ssl, ILoggingAdapter log)
    {
        X509Certificate2Collection? between = null;
        var setup = system.Settings.Setup.Get<DotNettySslSetup>().GetOrElse(null!) ?? new DotNettySslSetup(
            Load(ssl.GetConfig("certificate"), out between), ssl.GetBoolean("suppress-validation"),
            ssl.GetBoolean("require-mutual-authentication", true), ssl.GetBoolean("validate-certificate-hostname"));
        return new PeerHandshake(
            () => (setup.Certificate, between), ProblemOf, Section, setup.RequireMutualAuthentication);

        string? ProblemOf(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, Address remote)
        {
            if (certificate is null)
                return "that is missing";
            if (setup.CustomValidator is { } accepts)
                return accepts(certificate, chain, $"{remote}", errors, log) ? null : "that the validator refuses";
            if (setup.ValidateCertificateHostname && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
                return PeerHandshake.OtherHost;
            var problems = chain?.ChainStatus.Select(one => one.Status) ?? [];
            return !setup.SuppressValidation && errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
                ? $"that this machine does not trust ({string.Join(", ", problems)})"
                : null;
        }
    }

    /// <summary>The certificate that a system shows its peers, and its CA; none if only Akka finds it.</summary>
    public static IReadOnlyList<NodeCertificate> CertificatesOf(ActorSystem system)
    {
        var tcp = system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp");
        if (tcp?.GetBoolean("enable-ssl") != true || system.Settings.Setup.Get<PeerHandshake>().HasValue)
            return [];
        try
        {
            if (system.Settings.Setup.Get<DotNettySslSetup>() is { HasValue: true } setup)
                return ChainOf(setup.Value.Certificate, []);
            using var own = Load(tcp.GetConfig("ssl.certificate"), out var between);
            return ChainOf(own, between);
        }
        catch (Exception unknown) when (unknown is ConfigurationException or CryptographicException or IOException)
        {
            return [];
        }
    }

    /// <summary>Whether the application itself decides which certificates are those of its peers.</summary>
    public static bool HasValidator(ActorSystem system) =>
        system.Settings.Setup.Get<DotNettySslSetup>() is { HasValue: true, Value.CustomValidator: not null };

    /// <summary>Whether the settings search a store or a folder for the certificate, which only Akka can do.</summary>
    public static bool Searches(Config? certificate) => certificate is not null
        && (certificate.GetBoolean("use-thumbprint-over-file") || certificate.GetString("common-name", "").Length > 0);

    /// <summary>A certificate, and the one that expires first among the known CAs above it.</summary>
    private static List<NodeCertificate> ChainOf(X509Certificate2 own, X509Certificate2Collection between)
    {
        var above = CertificateChains.Above(own, between, trusted: null).MinBy(one => one.NotAfter);
        return above is null ? [Describe("peers", own)] : [Describe("peers", own), Describe("authority", above)];

        static NodeCertificate Describe(string use, X509Certificate2 one) => CertificateChains.Describe(use, one) with
        {
            Advice = $"Replace the certificate of {Section}, and restart one process at a time.",
        };
    }

    private static X509Certificate2 Load(Config certificate, out X509Certificate2Collection between)
    {
        var path = certificate.GetString("path", "");
        if (!File.Exists(path) || Searches(certificate))
            throw new ConfigurationException(
                $"{nameof(RaftTcpTransport)} needs a PKCS#12 file in {Section}.certificate.path. For a certificate "
                + $"from a store or a folder, give the actor system a {nameof(DotNettySslSetup)}");
        var flags = certificate.GetStringList("flags", []).Aggregate(
            X509KeyStorageFlags.DefaultKeySet,
            (all, one) => all | Enum.Parse<X509KeyStorageFlags>(one.Replace("-", ""), ignoreCase: true));
        between = X509CertificateLoader.LoadPkcs12CollectionFromFile(path, certificate.GetString("password"), flags);
        return between.FirstOrDefault(one => one.HasPrivateKey)
            ?? throw new ConfigurationException($"{path} in {Section}.certificate.path has no private key");
    }
}
