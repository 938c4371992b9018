using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Actors.Tls;
using Raft.Host.Configuration;

namespace Raft.Host.Client;

/// <summary>A client's token and certificates, and the authority that signs the nodes' certificates.</summary>
internal sealed class ClientAccess
{
    private Trust? _nodes;
    private PemIdentity? _identity;
    private string? _token;

    private ClientAccess()
    {
    }

    /// <summary>No token. Nodes with HTTPS need a certificate of an authority that this machine trusts.</summary>
    public static ClientAccess Open { get; } = new();

    /// <summary>Reads the files.</summary>
    /// <param name="token">The bearer token, or null.</param>
    /// <param name="tokenFile">A file with the token, in place of it.</param>
    /// <param name="authority">A PEM file with the authorities that signed the nodes' certificates, or null.</param>
    /// <param name="certificate">A PEM file with the client's own certificate, or null.</param>
    /// <param name="key">A PEM file with its key.</param>
    /// <exception cref="UsageException">A file is missing or cannot be used.</exception>
    public static ClientAccess Create(
        string? token, string? tokenFile, string? authority, string? certificate, string? key)
    {
        var access = new ClientAccess
        {
            _token = Empty(tokenFile) is { } file ? FirstToken(file) : Empty(token),
            _nodes = Empty(authority) is { } ca
                ? new Trust(PemFiles.Certificates(ca, Wrong("--ca", ca)), RevocationList.Empty)
                : null,
        };
        if (access._token?.Any(c => c is <= ' ' or > '~') == true)
            throw new UsageException("the token has spaces or characters that are not ASCII");
        if (Empty(certificate) is null && Empty(key) is null)
            return access;
        if (Empty(certificate) is not { } shown || Empty(key) is not { } secret)
            throw new UsageException("--cert and --key: use both or none");
        access._identity = PemFiles.Identity(shown, secret, Wrong("--cert", shown), Wrong("--key", secret));
        return access;
    }

    /// <summary>An HTTP client for one or more nodes.</summary>
    /// <param name="handler">How it connects.</param>
    public HttpClient Http(SocketsHttpHandler handler)
    {
        handler.SslOptions.RemoteCertificateValidationCallback = IsNode;
        if (_identity is { } identity)
            handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(
                identity.Certificate, identity.Between, offline: true);
        var http = new HttpClient(new BalancerRetries(new EarlyResets(handler)));
        if (_token is not null)
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _token);
        return http;
    }

    private static string? Empty(string? text) => string.IsNullOrWhiteSpace(text) ? null : text;

    private static Func<string, Exception> Wrong(string option, string file) =>
        problem => new UsageException($"{option} {file}: {problem}");

    // A node's file of tokens works too: the token is the last word of the first line with text.
    private static string FirstToken(string file) =>
        TextFile.Lines(file, Wrong("--token-file", file)).FirstOrDefault(
            line => line.Length > 0 && !line.StartsWith('#')) is { } line
            ? line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[^1]
            : throw new UsageException($"--token-file {file}: holds no token");

    private bool IsNode(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 shown)
            return false;
        var isTrusted = _nodes is null
            ? (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None
            : PemFiles.IsSignedBy(certificate, chain, _nodes, forServers: true, forClients: false);
        // The library's own message has neither the date nor the names.
        if (!isTrusted)
            throw PemFiles.Lapse(shown) is { } lapse
                ? new InvalidDataException($"the node's certificate {lapse}")
                : new UntrustedException(PeerHandshake.NameOf(shown));
        var host = HostNames.InCertificate(((SslStream)sender).TargetHostName);
        var names = shown.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(all => all.EnumerateDnsNames().Concat(all.EnumerateIPAddresses().Select(one => $"{one}")));
        // On some systems the library takes a final dot as a part of the name.
        return !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            || (Uri.CheckHostName(host) == UriHostNameType.Dns && shown.MatchesHostname(host, allowCommonName: false))
            ? true
            : throw new InvalidDataException(
                $"the node's certificate is only for {string.Join(", ", names.DefaultIfEmpty(shown.Subject))}. Use "
                + "such a host, or add this one to raft.host.http.names and run raft init --renew");
    }

    /// <summary>No known authority has signed a node's certificate.</summary>
    /// <param name="name">Its subject and issuer.</param>
    public sealed class UntrustedException(string name) : Exception(name);
}
