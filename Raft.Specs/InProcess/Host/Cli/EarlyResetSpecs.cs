using System.Net;
using System.Net.Sockets;
using Raft.Host.Client;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>A node that ends while a client connects to it.</summary>
public sealed class EarlyResetSpecs
{
    [UnixFact]
    public async Task A_connection_that_is_reset_before_its_first_byte_has_sent_nothing()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        using var http = ClientAccess.Open.Http(new SocketsHttpHandler { UseProxy = false, ConnectCallback = Reset });

        var failure = await Assert.ThrowsAsync<HttpRequestException>(
            () => http.PutAsync(new Uri($"http://{node.LocalEndpoint}/v1/kv/ana"), new StringContent("4")));

        Assert.Equal(HttpRequestError.ConnectionError, failure.HttpRequestError);

        async ValueTask<Stream> Reset(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(context.DnsEndPoint, cancel);
            var stream = new NetworkStream(client, ownsSocket: true);
            (await node.AcceptSocketAsync(cancel)).Close(timeout: 0);
            Assert.True(client.Poll(Wait.Limit, SelectMode.SelectRead));
            return stream;
        }
    }
}
