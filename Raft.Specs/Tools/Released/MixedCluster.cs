using System.Text.Json;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>Three nodes of which each runs the present version or a released one, with the same files.</summary>
internal sealed class MixedCluster : IAsyncDisposable
{
    /// <summary>The token of an administrator. Without tokens there are no users.</summary>
    public const string Token = "the-token-of-an-administrator";

    private readonly string _released;

    private MixedCluster(string released, UpgradePace pace)
    {
        _released = released;
        Nodes.Show(Token);
        foreach (var (name, value) in pace.Variables)
            Nodes.Variables[name] = value;
        File.WriteAllText(Path.Combine(Nodes.Folder, "members.conf"), $$"""
            raft.members { {{string.Join(", ", Members.Select(n => $"node-{n} = \"{Nodes.PeerAddressOf(n)}\""))}} }
            raft.host.http.tokens.admin = ["{{Token}}"]
            {{pace.Elections}}
            """);
    }

    public static IEnumerable<int> Members => Enumerable.Range(1, 3);

    public ProcessCluster Nodes { get; } = ProcessCluster.Prepare(3);

    /// <summary>Starts three nodes of the released version.</summary>
    public static async Task<MixedCluster> Start(Release release, UpgradePace pace)
    {
        var cluster = new MixedCluster(await release.Program(), pace);
        foreach (var node in Members)
            cluster.Run(node, isReleased: true);
        await cluster.Nodes.Leader();
        return cluster;
    }

    /// <summary>Starts clients of all nodes, which repeat a request for up to this time.</summary>
    public RestartClients StartClients(TimeSpan patience) => new([.. Members.Select(Nodes.AddressOf)], Token, patience);

    /// <summary>Stops a node as a service manager does.</summary>
    public async Task Stop(int node)
    {
        Nodes[node].Signal("TERM");
        Assert.Equal(0, await Nodes[node].Exit(ProcessCluster.MaxWait));
        AssertNoAlarm(node);
    }

    /// <summary>Starts a stopped node with a version, and waits until all nodes know the leader.</summary>
    public async Task Return(int node, bool isReleased)
    {
        Run(node, isReleased);
        await Nodes.Leader();
    }

    /// <summary>All nodes have the same hash at an index that all of them have applied.</summary>
    public Task AssertSameState() => Nodes.Until("all nodes have the same state", async () =>
    {
        var applied = await Task.WhenAll(Members.Select(Nodes.Status));
        if (applied.Any(status => status is not { AppliedIndex: > 0 }))
            return false;                       // 0 means the last entry of each node
        var index = applied.Min(status => status!.AppliedIndex);
        var (hashes, states) = (new List<string>(), new HashSet<string>());
        foreach (var node in Members)
        {
            var (status, body) = await Nodes.Send(node, HttpMethod.Get, $"/v1/hash?index={index}");
            if (status != 200 || !body.TryGetProperty("hash", out var hash) || hash.ValueKind == JsonValueKind.Null)
                return false;
            hashes.Add(hash.ToString());
            if (body.TryGetProperty("state", out var state))
                states.Add(state.ToString());
            AssertNoAlarm(node);
        }

        Assert.Single(hashes.Distinct());
        Assert.InRange(states.Count, 0, 1);
        return true;
    });

    /// <summary>Each of these nodes has the last acknowledged value of each key.</summary>
    public async Task AssertHas(IReadOnlyDictionary<string, string> acknowledged, params IEnumerable<int> nodes)
    {
        Assert.NotEmpty(acknowledged);
        var lost = new List<string>();
        foreach (var node in nodes)
        {
            foreach (var (key, value) in acknowledged)
            {
                if (await Nodes.Get(node, key) is var stored && stored != value)
                    lost.Add($"{key} is {stored} on node-{node}, and {value} was acknowledged");
            }
        }

        Assert.Empty(lost);
    }

    public ValueTask DisposeAsync() => Nodes.DisposeAsync();

    private void AssertNoAlarm(int node) =>
        Assert.DoesNotContain("have diverged", Nodes[node].Output + Nodes[node].Error, StringComparison.Ordinal);

    private void Run(int node, bool isReleased) => Nodes.StartProgram(node, isReleased ? _released : null);
}
