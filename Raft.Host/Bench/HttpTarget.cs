using System.Net;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Host.Bench;

/// <summary>
/// A cluster of this project over its HTTP API. Each client uses one node, and all nodes have clients. The clients of a
/// node share its connections with HTTP/2, which needs less CPU than a connection for each client.
/// </summary>
internal sealed class HttpTarget : IBenchTarget
{
    private readonly IReadOnlyList<Uri> _nodes;
    private readonly string[] _keys;
    private readonly HttpClient _http;
    private string? _foreign;

    /// <param name="nodes">The nodes' HTTP addresses.</param>
    /// <param name="timeout">For how long to try each request.</param>
    /// <param name="access">The clients' identity, and the authority that they trust.</param>
    public HttpTarget(IReadOnlyList<Uri> nodes, TimeSpan timeout, ClientAccess? access = null)
    {
        _nodes = nodes;
        _keys = [.. nodes.Select(node => NodeRoutes.RootOfStore(node) + "/v1/kv/")];
        _http = (access ?? ClientAccess.Open).Http(new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            EnableMultipleHttp2Connections = true,
        });
        _http.Timeout = timeout;
    }

    /// <summary>Reads the metrics of the nodes around a load.</summary>
    internal BreakdownWatch Watch => new(_http, _nodes);

    /// <inheritdoc/>
    public string Name => $"http {string.Join(", ", _nodes.Select(n => n.Authority))}";

    /// <inheritdoc/>
    public async Task<BenchResult> Put(int client, string key, byte[] value, CancellationToken cancel)
    {
        using var request = Request(HttpMethod.Put, client, key);
        request.Content = new ByteArrayContent(value);
        return await Send(request, cancel);
    }

    /// <inheritdoc/>
    public async Task<BenchResult> Get(int client, string key, CancellationToken cancel)
    {
        using var request = Request(HttpMethod.Get, client, key);
        return await Send(request, cancel);
    }

    /// <inheritdoc/>
    public async Task<BenchResult> Delete(int client, string key, CancellationToken cancel)
    {
        using var request = Request(HttpMethod.Delete, client, key);
        return await Send(request, cancel);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private HttpRequestMessage Request(HttpMethod method, int client, string key) =>
        new(method, new Uri(_keys[client % _keys.Length] + key))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

    private async Task<BenchResult> Send(HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseContentRead, cancel);
            // To parse each body would slow the load down. Errors are counted by their text, so one quote serves all.
            if (response.Content.Headers.ContentType?.MediaType is not ("application/json" or Problems.ContentType))
                return new BenchResult(false, _foreign ??= HttpAnswer.Foreign(
                    response, await response.Content.ReadAsByteArrayAsync(cancel)).Problem.Detail);
            return response.IsSuccessStatusCode
                || (request.Method == HttpMethod.Get && response.StatusCode == HttpStatusCode.NotFound)
                ? new BenchResult(true)
                : new BenchResult(false, ErrorOf(response.StatusCode));
        }
        catch (HttpRequestException broken)
        {
            return new BenchResult(false, broken.HttpRequestError.ToString());
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new BenchResult(false, "timeout");
        }
    }

    /// <summary>The key under which a report counts the responses with a status.</summary>
    internal static string ErrorOf(HttpStatusCode status) => $"status {(int)status}";
}
