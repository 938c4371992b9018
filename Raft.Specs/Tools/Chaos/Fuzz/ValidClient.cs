using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>The valid client. It writes during the whole run.</summary>
internal sealed class ValidClient(FuzzCluster cluster) : IDisposable
{
    private const string Prefix = "kept-";
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(15);

    private readonly HttpClient _http = NewHttp();

    public void Dispose() => _http.Dispose();

    /// <summary>Begins to write one new key after another.</summary>
    public Writer Start() => new(
        async (_, number) => $"{Prefix}{number}" is var key && await TryWrite(key, 1 + (number % FuzzCluster.Size))
            ? Attempt.Wrote(key)
            : Attempt.Failed("it is not acknowledged"),
        pause: Pause);

    /// <summary>Writes through each node and reads all keys from it. Returns the missing ones.</summary>
    public async Task<IReadOnlyList<string>> Missing(Writer writer)
    {
        var missing = new List<string>();
        for (var node = 1; node <= FuzzCluster.Size; node++)
        {
            var through = node;
            await cluster.Processes.Until($"node-{node} serves a write", () => TryWrite($"after-{through}", through));
            foreach (var (prefix, keys) in new[]
                { (Prefix, writer.Owed.Select(write => write.Key)), ("after-", [$"after-{node}"]) })
            {
                var there = await cluster.Processes.Items(
                    node, prefix, isLocal: false, ("Authorization", $"Bearer {FuzzCluster.Token}"));
                missing.AddRange(keys.Where(key => there.GetValueOrDefault(key)?.Value != key)
                    .Select(key => $"{key} on node-{through}"));
            }
        }
        return missing;
    }

    /// <summary>
    /// The wait of a new client for a write through each node, at the slowest one. The best of a few attempts counts,
    /// because the machine may be busy.
    /// </summary>
    public async Task<TimeSpan> ServesNewClient()
    {
        var slowest = TimeSpan.Zero;
        for (var node = 1; node <= FuzzCluster.Size; node++)
        {
            var best = TimeSpan.MaxValue;
            for (var tries = 0; tries < 5; tries++)
            {
                using var another = new ValidClient(cluster);
                var clock = Stopwatch.StartNew();
                if (await another.TryWrite($"another-{node}", node) && clock.Elapsed < best)
                    best = clock.Elapsed;
            }
            slowest = best > slowest ? best : slowest;
        }
        return slowest;
    }

    private static HttpClient NewHttp()
    {
        var http = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {FuzzCluster.Token}");
        return http;
    }

    private async Task<bool> TryWrite(string key, int node)
    {
        try
        {
            using var answer = await _http.PutAsync(
                new Uri(cluster.Processes.AddressOf(node), $"/v1/kv/{key}"),
                new ByteArrayContent(Encoding.ASCII.GetBytes(key)));
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException or SocketException)
        {
            return false;
        }
    }
}
