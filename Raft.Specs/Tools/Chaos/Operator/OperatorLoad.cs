using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Host.Api;
using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>
/// The clients during an operator's work, and the writes that the cluster owes them. One client writes new keys in
/// turn, and its positions must always ascend. The store also has concurrent clients, whose history must be
/// linearizable. A restore or a recovery ends a history: only these commands say that they lose writes.
/// </summary>
internal sealed class OperatorLoad(OperatedCluster cluster, int seed) : IAsyncDisposable
{
    // The large values make a state whose images have files, and that is worth an archive.
    private const int Clients = 3, LargeKeys = 10, LargeBytes = 128 << 10;
    private const string SteadyPrefix = $"{ChaosClientState.OwnPrefix}steady-";

    private static readonly TimeSpan SteadyPause = TimeSpan.FromMilliseconds(200);

    private readonly List<long> _positions = [];
    private ChaosClientState _desk = new();
    private ConcurrentDictionary<string, string> _written = [];
    private Writer? _steady, _concurrent;
    private int _names;

    public HistoryLog History => _desk.History;

    /// <summary>The number of the concurrent clients' successful requests in each history that was checked.</summary>
    public List<int> Checked { get; } = [];

    /// <summary>The acknowledged values of the keys that are written only once.</summary>
    public Dictionary<string, string> Owed() => _written.ToArray().Concat(
        History.Acknowledged(ChaosClientState.OwnPrefix).Select(put => KeyValuePair.Create(put.Key, put.Value)))
        .ToDictionary();

    public async Task WriteLargeValues()
    {
        for (var number = 0; number < LargeKeys; number++)
            await Write(cluster.Members.Min, new string((char)('a' + number), LargeBytes));
    }

    /// <summary>Writes a new key, which the cluster owes from then on. Returns it.</summary>
    public async Task<string> Write(int node, string value)
    {
        var key = $"{ChaosClientState.OwnPrefix}operator-{Interlocked.Increment(ref _names)}";
        await cluster.Request(node, HttpMethod.Put, $"/v1/kv/{key}", value);
        _written[key] = value;
        return key;
    }

    /// <summary>Fails if a node acknowledges a write.</summary>
    public async Task AssertRefuses(int node) => Assert.False(
        (await cluster.Send(node, HttpMethod.Put, "/v1/kv/too-early")).IsDone, $"node-{node} has accepted a write");

    /// <summary>From now on the clients use these nodes.</summary>
    public async Task Use(params IEnumerable<int> nodes)
    {
        await Pause();
        var used = nodes.ToArray();
        _steady = new Writer((_, number) => WriteSteadily(used[number % used.Length]), pause: SteadyPause);
        if (cluster.Nodes.Use != ClusterUse.Store)
            return;
        var addresses = used.Select(cluster.Nodes.AddressOf).ToList();
        _concurrent = ChaosClient.Start([.. Enumerable.Range(0, Clients).Select(_ => Interlocked.Increment(ref _names))
            .Select(name => new ChaosClient($"client-{name}", _desk, addresses, new Random(seed ^ (name << 20))))]);
    }

    /// <summary>Waits until the cluster has acknowledged some more writes, and served the concurrent clients.</summary>
    public Task Continues(int writes)
    {
        var enough = _steady!.Acknowledged.Length + writes;
        var served = _concurrent is null ? 0 : History.Count(Outcome.Ok) + (25 * writes);
        return cluster.Until(
            "the clients are served",
            () => Task.FromResult(_steady.Acknowledged.Length >= enough && History.Count(Outcome.Ok) >= served),
            () => $"{_steady.Failed.LastOrDefault()}");
    }

    /// <summary>Fails unless a node has all writes that were acknowledged until now. Returns them.</summary>
    public async Task<Dictionary<string, string>> AssertOwedOn(int node)
    {
        var owed = Owed();
        await AssertHas(node, owed);
        return owed;
    }

    /// <summary>Fails unless a node has these writes, and has applied none of the steady client's twice.</summary>
    public async Task AssertHas(int node, Dictionary<string, string> writes)
    {
        var stored = await StoredKeys.Read(Page, ChaosClientState.OwnPrefix);
        var lost = writes.Keys.Where(key => stored.GetValueOrDefault(key)?.Value != writes[key]).ToList();
        Assert.True(
            lost.Count == 0,
            $"node-{node} lacks {lost.Count} of {writes.Count} acknowledged writes, such as {lost.FirstOrDefault()}");

        async Task<ListBody> Page(string path)
        {
            var page = JsonSerializer.Deserialize(
                await cluster.Request(node, HttpMethod.Get, path), ApiJson.Bodies.ListBody)!;
            Assert.Distinct(page.Items.Select(item => item.Key)
                .Where(key => key.StartsWith(SteadyPrefix, StringComparison.Ordinal)));
            return page;
        }
    }

    /// <summary>Stops the clients, and checks that no position has repeated or gone back.</summary>
    public async Task Pause()
    {
        await Stop();
        foreach (var (before, after) in _positions.Zip(_positions.Skip(1)))
            Assert.True(before < after, $"a write has got the position {after}, and an earlier one {before}");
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
        await EndHistory();
        _desk.Dispose();
        (_desk, _written) = (new ChaosClientState(), new(kept));
        if (cluster.Nodes.Use == ClusterUse.Store)
            await cluster.Request(
                cluster.Members.Min, HttpMethod.Post, "/v1/txn",
                $$"""{"then":[{"deletePrefix":"key-"},{"deletePrefix":"{{ChaosTransactions.Prefix}}"}]}""");
    }

    public async ValueTask DisposeAsync()
    {
        using var desk = _desk;
        await Stop();
    }

    private async Task Stop()
    {
        await using Writer? steady = _steady, concurrent = _concurrent;
        (_steady, _concurrent) = (null, null);
    }

    private async Task<Attempt> WriteSteadily(int node)
    {
        var key = $"{SteadyPrefix}{Interlocked.Increment(ref _names)}";
        var response = await cluster.Send(node, HttpMethod.Put, $"/v1/kv/{key}", "steady");
        if (!response.IsDone)
            return Attempt.Failed(response.Text);
        _written[key] = "steady";
        _positions.Add((long)JsonNode.Parse(response.Text)!["index"]!);
        return Attempt.Wrote(key);
    }
}
