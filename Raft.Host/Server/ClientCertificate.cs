using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Raft.Actors.Tls;
using Raft.Host.Security;

namespace Raft.Host.Server;

/// <summary>
/// The checked certificate of a connection. A connection may stay open for months, so it is closed when the certificate
/// expires, is revoked, or loses its CA. Its client connects again, with a new certificate if it has one.
/// </summary>
internal sealed class ClientCertificate : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly X509Certificate2 _shown;
    private readonly X509Certificate2Collection _between;
    private readonly Timer _timer;
    private Trust _checkedBy;

    private ClientCertificate(
        ConnectionContext connection, Func<HttpTls> tls, Trust trust, X509Certificate shown, X509Chain? chain)
    {
        // The handshake disposes its own objects.
        _shown = Copy(shown);
        _between = [.. (chain?.ChainPolicy.ExtraStore ?? []).Select(Copy)];
        (Name, _checkedBy) = (CertificateRights.NameOf(_shown), trust);
        _timer = new Timer(_ => Check(connection, tls().Clients!), null, Interval, Interval);
    }

    /// <summary>Its common name, or null.</summary>
    public string? Name { get; }

    /// <summary>The options for the handshake of a connection. A valid certificate becomes a feature of it.</summary>
    public static SslServerAuthenticationOptions Handshake(ConnectionContext connection, Func<HttpTls> tls)
    {
        var now = tls();
        return now.Options((shown, chain) =>
        {
            if (connection.Features.Get<ClientCertificate>() is null)
                connection.Features.Set(new ClientCertificate(connection, tls, now.Clients!, shown, chain));
        });
    }

    /// <summary>Wraps each connection.</summary>
    public static ConnectionDelegate Keep(ConnectionDelegate next) => async connection =>
    {
        try
        {
            await next(connection);
        }
        finally
        {
            if (connection.Features.Get<ClientCertificate>() is { } certificate)
                await certificate.DisposeAsync();
        }
    };

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _shown.Dispose();
        foreach (var certificate in _between)
            certificate.Dispose();
    }

    private static X509Certificate2 Copy(X509Certificate certificate) =>
        X509CertificateLoader.LoadCertificate(certificate.GetRawCertData());

    private void Check(ConnectionContext connection, Trust trust)
    {
        lock (_between)
        {
            var problem = ReferenceEquals(trust, _checkedBy)
                ? PemFiles.Lapse(_shown)
                : PemFiles.Problem(_shown, _between, trust, forServers: false, forClients: true);
            _checkedBy = trust;
            if (problem is not null)
                connection.Abort(new ConnectionAbortedException($"the client's certificate {problem}"));
        }
    }
}
