using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Clients that read and write while nodes restart. They know the addresses of all nodes. They use no node that refuses
/// connections or announces that it closes them, until it is ready again. Each has a hundred keys of its own.
/// </summary>
internal sealed class RestartClients : IAsyncDisposable
{
    private const int Count = 16;
    private const int KeysOfEach = 100;

    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(5);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = TimeSpan.FromSeconds(10),
    };

    private readonly IReadOnlyList<Uri> _nodes;
    private readonly TimeSpan _patience;
    private readonly ConcurrentDictionary<Uri, bool> _stopping = new();
    private readonly Writer _writer;

    /// <param name="nodes">The addresses of the nodes.</param>
    /// <param name="token">The token for the requests, if the nodes need one.</param>
    /// <param name="patience">
    /// How long a client repeats a request after an error of a node. By default an error is a failed request.
    /// </param>
    public RestartClients(IReadOnlyList<Uri> nodes, string? token = null, TimeSpan patience = default)
    {
        (_nodes, _patience) = (nodes, patience);
        if (token is not null)
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        _writer = new Writer(Ask, Count, Think);
    }

    /// <summary>What the clients saw.</summary>
    public RequestTally Seen => _writer.Seen;

    /// <summary>How much longer each client pauses between two requests now.</summary>
    public TimeSpan Rest { get => _writer.Pause - Think; set => _writer.Pause = Think + value; }

    /// <summary>The last acknowledged value of each key.</summary>
    public IReadOnlyDictionary<string, string> Acknowledged =>
        _writer.Owed.GroupBy(write => write.Key).ToDictionary(same => same.Key, same => same.Last().Value);

    /// <summary>Waits until a node that restarts is ready, and uses it again.</summary>
    public async Task<bool> IsReady(Uri node)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(node, "/health/ready"));
            if (answer.IsSuccessStatusCode)
                _stopping.TryRemove(node, out _);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception closed) when (closed is HttpRequestException or SocketException)
        {
            return false;
        }
    }

    /// <summary>Ends the clients.</summary>
    public Task Stop() => _writer.Stop();

    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync();
        _http.Dispose();
    }

    /// <summary>Sends a write or a read, by turns.</summary>
    private async Task<Attempt> Ask(int client, int number)
    {
        var (key, value) = ($"client-{client + 1}-{number % KeysOfEach}", number % 2 == 0 ? $"{number}" : null);
        var (first, clock) = (Random.Shared.Next(_nodes.Count), Stopwatch.StartNew());
        var problem = await Try(key, value, first);
        for (var tries = 1; problem is not null && clock.Elapsed < _patience; tries++)
        {
            await Task.Delay(Think, CancellationToken.None);
            problem = await Try(key, value, first + tries);
        }

        return problem is not null ? Attempt.Failed(problem)
            : value is null ? Attempt.Other : Attempt.Wrote(key, value);
    }

    /// <summary>Sends one request, to the next node too if a node accepts no connection.</summary>
    private async Task<string?> Try(string key, string? value, int first)
    {
        var nodes = Enumerable.Range(first, _nodes.Count).Select(number => _nodes[number % _nodes.Count]);
        foreach (var node in nodes.Where(node => !_stopping.ContainsKey(node)))
        {
            try
            {
                using var request = Request(new Uri(node, $"/v1/kv/{key}"), value);
                using var answer = await _http.SendAsync(request);
                var body = await answer.Content.ReadAsStringAsync();
                if (answer.Headers.ConnectionClose == true)
                    _stopping[node] = true;
                return answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound
                    ? null
                    : $"{(int)answer.StatusCode}: {body}";
            }
            catch (HttpRequestException closed) when (closed.HttpRequestError == HttpRequestError.ConnectionError)
            {
                _stopping[node] = true;
                Seen.AddMove();
            }
            catch (Exception broken)
                when (broken is HttpRequestException or SocketException or OperationCanceledException)
            {
                return broken.GetBaseException().Message;
            }
        }

        return "no node accepts connections";
    }

    private static HttpRequestMessage Request(Uri key, string? value) => value is null
        ? new HttpRequestMessage(HttpMethod.Get, key)
        : new HttpRequestMessage(HttpMethod.Put, key) { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(value)) };
}
