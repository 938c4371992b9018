using System.Net.Sockets;

namespace Raft.Host.Client;

/// <summary>
/// Reports a connection that is reset right after it was made like any other that fails. It happens when a node ends
/// at that moment, and <see cref="SocketsHttpHandler"/> then throws a bare <see cref="SocketException"/>.
/// </summary>
internal sealed class EarlyResets(SocketsHttpHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (SocketException reset)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, reset.Message, reset);
        }
    }
}
