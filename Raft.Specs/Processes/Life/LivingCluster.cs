using System.Collections.Concurrent;
using Raft.Specs.Host;

namespace Raft.Specs.Processes.Life;

/// <summary>What a node or a command responds: its result, or the reason for its refusal.</summary>
internal sealed record Response(bool IsDone, string Text);

/// <summary>Four machines for one of the three uses, and what an operator can do with them.</summary>
internal abstract class LivingCluster : IAsyncDisposable
{
    private readonly (int Peers, int Clients)[] _ports =
        [.. Enumerable.Range(0, 4).Select(_ => (FreePort.Next(), FreePort.Next()))];

    private readonly HttpClient _http = new() { Timeout = Wait.Limit };
    private readonly ConcurrentDictionary<int, HostProcess> _running = [];

    public TempFolder Folder { get; } = TempFolder.Create("life");

    public int[] Running => [.. _running.Keys.Order()];

    /// <summary>Writes the file of a node. It never says to join, unless the node is no first member.</summary>
    public abstract void Configure(int node, int[] members, bool joins = false);

    /// <summary>Stores a text. The result is its position: a number that clients rely on to ascend.</summary>
    public abstract Task<Response> Write(int node, string text);

    /// <summary>Reads all texts. The result is a list with commas.</summary>
    public abstract Task<Response> Content(int node);

    public abstract Task<Response> Ready(int node);

    public abstract Task<Response> Add(int asked, int node);

    public abstract Task<Response> Remove(int asked, int node);

    public abstract Task<Response> Backup(int asked, string file);

    public abstract Task Restore(int node, string file);

    public abstract Task Recover(int node);

    public void Start(params int[] nodes) => Array.ForEach(nodes, node => _running[node] = Launch(node));

    public async Task Kill(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            Assert.True(_running.TryRemove(node, out var process));
            await process.Kill();
            await process.DisposeAsync();
        }
    }

    public void Wipe(params int[] nodes) => Array.ForEach(nodes, node => Directory.Delete(DataOf(node), true));

    /// <summary>Repeats a request until its response is the expected one.</summary>
    public async Task<Response> Until(string what, Func<Task<Response>> ask, Predicate<Response> isExpected)
    {
        Response? last = null;
        await Wait.Until(
            what,
            async () => _running.Values.Any(process => process.HasExited)
                ? throw new InvalidOperationException($"A node ended by itself.\n{Logs()}")
                : isExpected(last = await ask()),
            () => $"{last}\n{Logs()}");
        return last!;
    }

    public string Logs() =>
        string.Join('\n', _running.Select(one => $"node-{one.Key}:\n{one.Value.Output}{one.Value.Error}"));

    public async ValueTask DisposeAsync()
    {
        await Kill(Running);
        _http.Dispose();
        Folder.Dispose();
    }

    protected abstract HostProcess Launch(int node);

    protected string DataOf(int node) => Path.Combine(Folder, $"node-{node}");

    protected string PeerAddressOf(int node) => $"127.0.0.1:{_ports[node - 1].Peers}";

    protected Uri AddressOf(int node) => new($"http://127.0.0.1:{_ports[node - 1].Clients}");

    protected async Task<Response> Send(int node, HttpMethod method, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(method, new Uri(AddressOf(node), path));
            using var response = await _http.SendAsync(request);
            return new(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception down) when (down is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return new(IsDone: false, down.Message);
        }
    }
}
