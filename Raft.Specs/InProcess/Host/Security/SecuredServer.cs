using System.Net;
using System.Net.Sockets;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Host.Audit;
using Raft.Host.Http;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The HTTP API on a real socket with special settings.</summary>
internal sealed class SecuredServer : LocalServer
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    public static async Task<SecuredServer> Start(
        Func<HttpSettings, HttpSettings> adjust, UserAdministration? users = null, AuditLog? audit = null)
    {
        var server = new SecuredServer { Status = FakeStatus.Of("node-1") with { Role = NodeRole.Leader } };
        await server.Listen(adjust(Settings), users, audit);
        return server;
    }

    /// <summary>Sends one request. Returns the status and the body.</summary>
    public async Task<(int Status, string Body)> Send(
        string method, string path, string? token = null, params (string Name, string Value)[] headers)
    {
        using var http = new HttpClient { BaseAddress = Address, Timeout = MaxWait };
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (token is not null)
            request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        foreach (var (name, value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        using var response = await http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>A connection for raw data.</summary>
    public Task<RawConnection> Connect() => RawConnection.Connect(Address.Port);
}

/// <summary>Sends and reads raw bytes on a port.</summary>
internal sealed class RawConnection : IDisposable
{
    private const string EndOfChunks = "0\r\n\r\n";

    private readonly Socket _socket;

    private RawConnection(Socket socket) => _socket = socket;

    public static async Task<RawConnection> Connect(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        return new RawConnection(socket);
    }

    public async Task Say(string text) => await _socket.SendAsync(Encoding.Latin1.GetBytes(text));

    /// <summary>Waits for the start of an answer.</summary>
    public async Task<string> First()
    {
        using var patience = new CancellationTokenSource(SecuredServer.MaxWait);
        var buffer = new byte[4096];
        while (true)
        {
            var received = Encoding.Latin1.GetString(buffer, 0, await _socket.ReceiveAsync(buffer, patience.Token));
            // The end of the previous answer can arrive alone or together with this one.
            var rest = received.StartsWith(EndOfChunks, StringComparison.Ordinal)
                ? received[EndOfChunks.Length..]
                : received;
            if (rest.Length > 0 || received.Length == 0)
                return rest;
        }
    }

    /// <summary>Reads to the end of the connection.</summary>
    public async Task<string> Rest()
    {
        using var patience = new CancellationTokenSource(SecuredServer.MaxWait);
        var received = new StringBuilder();
        var buffer = new byte[4096];
        try
        {
            while (await _socket.ReceiveAsync(buffer, patience.Token) is > 0 and var count)
                received.Append(Encoding.Latin1.GetString(buffer, 0, count));
        }
        catch (SocketException)
        {
            // A reset is also an end.
        }
        return received.ToString();
    }

    public void Dispose() => _socket.Dispose();
}
