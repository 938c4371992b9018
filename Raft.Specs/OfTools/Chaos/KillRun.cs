using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>
/// Kills a single node with <c>kill -9</c> again and again, while clients write. Its state rests on the disk, and it
/// takes a snapshot every few hundred writes, so the process ends at any step of a snapshot. Each client writes its own
/// keys, each time over its last write. So a lost or a doubled write is found.
/// </summary>
/// <param name="kills">How often the process is killed.</param>
/// <param name="seed">Selects the times and the sizes.</param>
/// <param name="say">Gets a line every ten kills.</param>
internal sealed class KillRun(int kills, int seed, Action<string> say) : IDisposable
{
    private const int Clients = 8;
    private const int KeysOfClient = 40;

    private const string OnDisk = """
        raft { state-memory = 100kB, snapshot { every-entries = 150, retain-entries = 50 } }

        """;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = ProcessCluster.MaxWait,
    };

    private readonly Random _random = new(seed);
    private long _writes;
    private long _unknown;

    public void Dispose() => _http.Dispose();

    /// <summary>Runs all kills. Returns a sentence with the numbers.</summary>
    /// <exception cref="KillException">A write was lost or doubled, or the node did not start.</exception>
    public async Task<string> Run(CancellationToken stop)
    {
        await using var cluster = ProcessCluster.Prepare(1);
        File.AppendAllText(cluster.ConfigOf(1), OnDisk);
        var clients = Enumerable.Range(0, Clients)
            .Select(number => new Owner(this, cluster.AddressOf(1), number, _random.Next())).ToList();
        for (var kill = 1; kill <= kills; kill++)
        {
            await Start(cluster);
            foreach (var client in clients)
                await client.Check(stop);
            await using var writer = new Writer((client, _) => clients[client].Write(), Clients, until: stop);
            await Task.Delay(_random.Next(50, 1500), stop);
            await cluster[1].Kill();
            await writer.Stop();
            if (kill % 10 == 0)
                say($"{kill} kills, {_writes:N0} writes");
        }

        await Start(cluster);
        foreach (var client in clients)
            await client.Check(stop);
        var hasState = Directory.Exists(Path.Combine(cluster.Data, "node-1", "snapshots.db-state"));
        return hasState
            ? $"{kills} kills, {_writes:N0} writes, {_unknown:N0} of them without an answer: none is lost or doubled"
            : throw new KillException("the state was never on the disk");
    }

    private static async Task Start(ProcessCluster cluster)
    {
        cluster.Start(1);
        await cluster.Leader();
    }

    /// <summary>The keys of one client, and its last write of each.</summary>
    private sealed class Owner(KillRun run, Uri node, int number, int seed)
    {
        private readonly Random _random = new(seed);
        private readonly (long Index, string Value)[] _last = new (long, string)[KeysOfClient];
        private (int Key, string Value)? _inDoubt;

        /// <summary>Writes a key over its last write. After a write without an answer it waits for the check.</summary>
        public async Task<Attempt> Write()
        {
            if (_inDoubt is not null)
            {
                await Task.Delay(10);
                return Attempt.Other;
            }

            var key = _random.Next(KeysOfClient);
            var value = $"{_random.Next()} {new string((char)('a' + number), _random.Next(3000))}";
            Interlocked.Increment(ref run._writes);
            try
            {
                using var request = new HttpRequestMessage(
                    HttpMethod.Put, new Uri(node, $"{PathOf(key)}?ifIndex={_last[key].Index}"))
                {
                    Content = new StringContent(value, new MediaTypeHeaderValue("text/plain")),
                };
                using var answer = await run._http.SendAsync(request, CancellationToken.None);
                var body = await answer.Content.ReadAsByteArrayAsync(CancellationToken.None);
                if (!answer.IsSuccessStatusCode)
                    throw new KillException(
                        $"{PathOf(key)} was refused: {System.Text.Encoding.UTF8.GetString(body)}");
                var index = JsonDocument.Parse(body).RootElement.GetProperty("index").GetInt64();
                _last[key] = (index, value);
            }
            catch (Exception killed) when (killed is HttpRequestException or IOException or SocketException)
            {
                _inDoubt = (key, value);
                Interlocked.Increment(ref run._unknown);
            }

            return Attempt.Other;
        }

        /// <summary>Checks that the node has exactly the last write of each key.</summary>
        public async Task Check(CancellationToken stop)
        {
            var bytes = await run._http.GetByteArrayAsync(new Uri(node, $"/v1/kv?prefix=c{number}/&limit=1000"), stop);
            var found = JsonSerializer.Deserialize(bytes, ApiJson.Bodies.ListBody)!.Items
                .ToDictionary(item => item.Key, item => (item.Index, item.Value!));
            for (var key = 0; key < KeysOfClient; key++)
            {
                var has = found.GetValueOrDefault($"c{number}/{key}");
                if (has != _last[key] && _inDoubt is var (doubtful, value) && doubtful == key && has.Item2 == value)
                    _last[key] = has;                       // the write before the kill was applied
                if (has != _last[key])
                    throw new KillException(
                        $"c{number}/{key} has the write {has.Index}, and the last one was {_last[key].Index}");
            }

            _inDoubt = null;
        }

        private string PathOf(int key) => $"/v1/kv/c{number}/{key}";
    }
}

/// <summary>A write was lost or doubled.</summary>
internal sealed class KillException(string problem) : Exception(problem);
