using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Chaos.Operator;

/// <summary>
/// The clients during an operator's work, and the writes that the cluster owes them. A restore or a recovery ends a
/// history: only these commands say that they lose writes.
/// </summary>
internal sealed class OperatorLoad(OperatedCluster cluster, int seed) : IAsyncDisposable
{
    // The large values make a state whose images have files, and that is worth an archive.
    private const int Clients = 3, LargeKeys = 10, LargeBytes = 128 << 10;

    private ChaosClientState _desk = new();
    private Dictionary<string, string> _inherited = [];
    private Writer? _writer;
    private int _clients;

    public HistoryLog History => _desk.History;

    /// <summary>The number of successful requests in each history that was checked.</summary>
    public List<int> Checked { get; } = [];

    /// <summary>The acknowledged values of the keys that are written only once.</summary>
    public Dictionary<string, string> Owed() => _inherited.Concat(
        History.Acknowledged(ChaosClientState.OwnPrefix).Select(put => KeyValuePair.Create(put.Key, put.Value)))
        .ToDictionary();

    public async Task WriteLargeValues()
    {
        for (var number = 0; number < LargeKeys; number++)
            await Write(cluster.Members.Min, new string((char)('a' + number), LargeBytes));
    }

    /// <summary>Writes a new key, which the cluster owes from then on. Returns it, and its position.</summary>
    public async Task<(string Key, long Position)> Write(int node, string value)
    {
        var key = $"{ChaosClientState.OwnPrefix}operator-{++_clients}";
        var written = await cluster.Request(node, HttpMethod.Put, $"/v1/kv/{key}", value);
        _inherited[key] = value;
        return (key, written.GetProperty("index").GetInt64());
    }

    /// <summary>From now on the clients use these nodes.</summary>
    public async Task Use(params IEnumerable<int> nodes)
    {
        await Pause();
        var addresses = nodes.Select(cluster.Processes.AddressOf).ToList();
        _writer = ChaosClient.Start([.. Enumerable.Range(0, Clients).Select(_ =>
            new ChaosClient($"client-{++_clients}", _desk, addresses, new Random(seed ^ (_clients << 20))))]);
    }

    /// <summary>Waits until the cluster has served some more requests.</summary>
    public Task Continues(int requests)
    {
        var enough = History.Count(Outcome.Ok) + requests;
        return cluster.Until("the clients are served", () => Task.FromResult(History.Count(Outcome.Ok) >= enough));
    }

    /// <summary>Fails unless a node has all writes that were acknowledged until now. Returns them.</summary>
    public async Task<Dictionary<string, string>> AssertOwedOn(int node)
    {
        var owed = Owed();
        var stored = await StoredKeys.Read(
            async path => (await cluster.Request(node, HttpMethod.Get, path)).Deserialize(ApiJson.Bodies.ListBody)!,
            ChaosClientState.OwnPrefix);
        var lost = owed.Keys.Where(key => stored.GetValueOrDefault(key)?.Value != owed[key]).ToList();
        Assert.True(
            lost.Count == 0,
            $"node-{node} lacks {lost.Count} of {owed.Count} acknowledged writes, such as {lost.FirstOrDefault()}");
        return owed;
    }

    /// <summary>Stops the clients, and checks what they saw.</summary>
    public async Task EndHistory()
    {
        await Pause();
        Assert.True(_desk.Surprises.IsEmpty, _desk.Surprises.FirstOrDefault());
        var verdict = Checker.Check(KeyValueModel.Model, History.ToCheck()).Verdict;
        Assert.True(verdict == Verdict.Ok, $"the check of linearizability says: {verdict}");
        Checked.Add(History.Count(Outcome.Ok));
    }

    /// <summary>Begins the history after a restore or a recovery. As in the model, no shared key exists.</summary>
    /// <param name="kept">The writes that the command must have kept.</param>
    public async Task BeginHistory(Dictionary<string, string> kept)
    {
        _desk.Dispose();
        (_desk, _inherited) = (new ChaosClientState(), new(kept));
        await cluster.Request(
            cluster.Members.Min, HttpMethod.Post, "/v1/txn",
            $$"""{"then":[{"deletePrefix":"key-"},{"deletePrefix":"{{ChaosTransactions.Prefix}}"}]}""");
    }

    public async ValueTask DisposeAsync()
    {
        await Pause();
        _desk.Dispose();
    }

    private async Task Pause()
    {
        await using var ended = _writer;
        _writer = null;
    }
}
