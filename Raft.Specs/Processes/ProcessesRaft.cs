using System.Diagnostics;
using System.Text;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Specs.Processes.Scenarios;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Processes;

/// <summary>
/// Real processes for scenarios. It sends HTTP requests, kills processes, and isolates nodes with the relay between
/// them. Time is real, so each wait has a condition and a limit. At the end the linearizability checker checks the
/// history of the client.
/// </summary>
internal sealed class ProcessesRaft : IScenarioCluster
{
    private static readonly TimeSpan MaxWait = ProcessCluster.MaxWait;

    // A write with a majority takes milliseconds. The rest is for an election.
    private static readonly TimeSpan MaxWaitWithMajority = TimeSpan.FromSeconds(60);

    // Without a majority there is no result to wait for. This is longer than a leader needs to detect it and to answer.
    private static readonly TimeSpan MaxWaitWithout = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ChaosCluster _cluster;
    private readonly HistoryLog _history = new();
    private readonly HashSet<int> _isolated = [];

    public ProcessesRaft(int nodes)
    {
        _cluster = new ChaosCluster(nodes, _http, ProcessCluster.PatientElections);
        _cluster.RestartEnded();
    }

    public int Size => _cluster.Size;

    private List<int> Connected => [.. _cluster.Nodes.Where(n => _cluster.IsUp(n) && !_isolated.Contains(n))];

    private bool HaveMajority => Connected.Count * 2 > Size;

    public int Elect()
    {
        var leader = Wait("a leader of all connected nodes with a committed log", async () =>
        {
            var views = await Views();
            var known = views.Select(v => v?.Leader).Distinct().ToList();
            return known is [{ } name] && views.Find(v => v!.Node == name) is { Role: "leader" } view
                && view.CommitIndex == view.LastIndex ? name : null;
        });
        return _cluster.Nodes.Single(n => ChaosCluster.NameOf(n) == leader);
    }

    public Written Set(string key, string value, int via = 0)
    {
        var put = new KeyValueOperation.Put(key, value);
        var call = _history.NowNs;
        var answer = Ask(via, client =>
            client.Write(HttpMethod.Put, $"/v1/kv/{key}", Encoding.UTF8.GetBytes(value), null, CancellationToken.None));
        if (answer.Ok)
        {
            var index = answer.Read(ApiJson.Bodies.WrittenBody).Index;
            _history.Add("scenario", put with { Index = index }, call, Outcome.Ok);
            return Written.Yes;
        }

        var isCertain = answer.Problem.Outcome == "notCommitted";
        _history.Add("scenario", put, call, isCertain ? Outcome.Fail : Outcome.Unknown);
        return isCertain ? Written.No : Written.Perhaps;
    }

    public string? Get(string key, int via = 0)
    {
        var call = _history.NowNs;
        var answer = Ask(via, client => client.Get($"/v1/kv/{key}", CancellationToken.None));
        var isThere = answer.Ok;
        if (!isThere && answer.Status != System.Net.HttpStatusCode.NotFound)
            throw new UnansweredException(answer.Problem.Detail);
        var item = isThere ? answer.Read(ApiJson.Bodies.ItemBody) : null;
        _history.Add("scenario", new KeyValueOperation.Get(key, item?.Value, item?.Index), call, Outcome.Ok);
        return item?.Value;
    }

    public IReadOnlyDictionary<string, string> Content(int node)
    {
        var list = Wait($"what {ChaosCluster.NameOf(node)} holds", () =>
            _cluster.Get(node, "/v1/kv?consistency=stale&limit=1000", ApiJson.Bodies.ListBody));
        return list.Items.ToDictionary(item => item.Key, item => item.Value!, StringComparer.Ordinal);
    }

    public void Isolate(int node)
    {
        _isolated.Add(node);
        _cluster.Network.Cut(_cluster.Nodes.Where(n => n != node).SelectMany(n => new[] { (n, node), (node, n) }));
    }

    public void Heal()
    {
        _isolated.Clear();
        _cluster.Network.Heal();
    }

    public void Crash(int node) => Task.Run(() => _cluster.Kill(node)).GetAwaiter().GetResult();

    public void Restart(int node) => _cluster.Start(node);

    public void HangDisk(int node) => throw new NotSupportedException(OnProcessesSpecs.HangingDisk);

    /// <summary>
    /// With a majority it waits until the connected nodes have applied the same entries, which takes less time.
    /// Without one it waits for the whole time.
    /// </summary>
    public void Run(TimeSpan time)
    {
        if (HaveMajority)
            Wait("the connected nodes to have applied the same entries", Settled);
        else
            Thread.Sleep(time);
    }

    public void Dispose()
    {
        Task.Run(async () => await _cluster.DisposeAsync()).GetAwaiter().GetResult();
        _http.Dispose();
        Assert.Empty(_cluster.Ended);
        Assert.Equal(Verdict.Ok, Checker.Check(KeyValueModel.Model, _history.ToCheck()).Verdict);
    }

    private async Task<List<StatusBody?>?> Settled() => await Views() is var views && HaveSettled(views) ? views : null;

    private static bool HaveSettled(List<StatusBody?> views) =>
        views.TrueForAll(v => v is { Leader: not null })
        && views.Select(v => (v!.Leader, v.LastIndex, v.CommitIndex, v.AppliedIndex)).Distinct().Count() == 1
        && views[0]!.AppliedIndex == views[0]!.LastIndex;

    private async Task<List<StatusBody?>> Views() => [.. await Task.WhenAll(Connected.Select(_cluster.Status))];

    private HttpAnswer Ask(int via, Func<ClusterClient, Task<HttpAnswer>> question)
    {
        var node = via == 0 ? Connected[0] : via;
        var patience = HaveMajority && Connected.Contains(node) ? MaxWaitWithMajority : MaxWaitWithout;
        using var client = new ClusterClient([_cluster.AddressOf(node)], patience);
        return Task.Run(() => question(client)).GetAwaiter().GetResult();
    }

    // Outside the context of the test runner, whose few threads a waiting spec would use.
    private T Wait<T>(string what, Func<Task<T?>> look)
        where T : class => Task.Run(async () =>
        {
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < MaxWait; await Task.Delay(20))
            {
                if (await look() is { } seen)
                    return seen;
            }

            throw new TimeoutException(
                $"No result after {MaxWait.TotalSeconds} s of waiting for {what}.\n{await _cluster.Describe()}");
        }).GetAwaiter().GetResult();
}
