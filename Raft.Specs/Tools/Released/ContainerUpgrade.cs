using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Released.RollingUpgrade;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// Programs with containers in an upgrade: three processes of <see cref="ContainerNode"/>, each with the present
/// library or a released one. <see cref="ContainerLoad"/> runs in each of them, and over Akka.Remote in a client of
/// each version.
/// </summary>
internal sealed class ContainerUpgrade : IUpgradeCluster
{
    private readonly TempFolder _folder = TempFolder.Create("containers");
    private readonly int[] _ports = [.. MixedCluster.Members.Select(_ => FreePort.Next())];
    private readonly Dictionary<string, HostProcess> _programs = [];
    private readonly ContainerReports _reports = new();
    private readonly CancellationTokenSource _end = new();
    private readonly List<string> _appended = [];
    private readonly string _released;
    private readonly UpgradePace _pace;
    private readonly RemoteClients _remote;
    private Task _remoteLoad = Task.CompletedTask;

    private ContainerUpgrade(Release release, UpgradePace pace, ProductBuild released)
    {
        (Release, _pace) = (release, pace);
        _released = released.Compile(Path.Combine(_folder, "released"), typeof(ContainerNode), typeof(ContainerLoad));
        _remote = new RemoteClients(ContainerNode.Group, Addresses);
    }

    public Release Release { get; }

    public RequestTally Seen => _reports.Seen;

    private IEnumerable<Address> Addresses => _ports.Select(port => new Address("akka.tcp", "shop", "127.0.0.1", port));

    /// <summary>Starts three programs with the released library, and the clients.</summary>
    public static async Task<IUpgradeCluster> Start(Release release, UpgradePace pace)
    {
        var cluster = new ContainerUpgrade(release, pace, await release.Build());
        await Task.WhenAll(MixedCluster.Members.Select(node => cluster.Return(node, isReleased: true)));
        var nodes = string.Join(", ", cluster.Addresses.Select(address => $"\"{address}\""));
        await cluster.Run("released-client", port: 0, isReleased: true, $"nodes = [{nodes}]");
        var containers = new ReplicatedContainers(cluster._remote.OfAll, Patience);
        cluster._remoteLoad = new ContainerLoad(containers, pace.Rest, cluster._reports.Add)
            .Run("present-client", cluster._end.Token);
        return cluster;
    }

    public async Task<int> Leader()
    {
        await _remote.OfAll.Barrier(Patience);
        var leader = (await _remote.OfAll.Status(Patience)).Leader;
        return MixedCluster.Members.Single(node => NameOf(node) == leader);
    }

    public async Task Stop(int node)
    {
        if (await Leader() == node)
        {
            var transfer = await _remote.OfAll.Order(new TransferLeadership(null), Patience);
            Assert.IsType<CommandAnswer.Committed>(transfer);
        }

        Assert.True(_programs.Remove($"{NameOf(node)}", out var program));
        await using (program)
        {
            program.CloseInput();
            Assert.Equal(0, await program.Exit(ProcessCluster.MaxWait));
        }
    }

    public Task Return(int node, bool isReleased) => Run(
        $"{NameOf(node)}", _ports[node - 1], isReleased,
        $"{EmbeddedNode.Configure(_folder, node - 1, _ports)}\n{_pace.Elections}");

    public async Task UseFeatures(int asked)
    {
        var client = _remote.Of(asked);
        await client.Status(Patience);          // the node may have started just now
        var containers = new ReplicatedContainers(client, Patience);
        var list = containers.List<string>("list");
        _appended.Add($"item {_appended.Count}");
        Assert.True((await Seen.Time(() => list.Append(_appended[^1]))).IsCommitted);
        Assert.Equal(_appended, (await Seen.Time(() => list.Items())).Value);
        Assert.Equal(_appended.Count, (await Seen.Time(() => containers.Counter("steps").Add())).Value);

        var learner = new Member(NameOf(4), "127.0.0.1:9");        // no process has this address
        Assert.IsType<CommandAnswer.Committed>(await Seen.Time(() => client.Members.AddLearner(learner, Patience)));
        Assert.IsType<CommandAnswer.Committed>(await Seen.Time(() => client.Members.Remove(learner.Node, Patience)));
    }

    public Task AssertSameState() => Wait.Until("for a hash of each node at the same index", async () =>
    {
        var clients = MixedCluster.Members.Select(_remote.Of).ToList();
        var applied = await Task.WhenAll(clients.Select(client => client.Status(Patience)));
        var index = applied.Min(status => status.AppliedIndex);
        var hashes = await Task.WhenAll(clients.Select(client => client.Hash(index, Patience)));
        if (index == 0 || hashes.Any(hash => hash.Hash is null))
            return false;
        Assert.Single(hashes.Select(hash => hash.Hash).Distinct());
        return true;
    });

    public async Task AssertNothingIsLost()
    {
        await _end.CancelAsync();
        await _remoteLoad;
        foreach (var process in _programs.Values)
        {
            process.Type("");
            await process.WaitForOutput(ContainerNode.Idle);
        }

        var numbers = new ReplicatedContainers(_remote.OfAll, Patience).Dictionary<string, int>(ContainerLoad.Numbers);
        _reports.AssertLeadTo((await numbers.Items()).Value!);
        await AssertSameState();
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _remote.DisposeAsync();
        await _remoteLoad;
        _end.Dispose();
        foreach (var process in _programs.Values)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    private static NodeId NameOf(int node) => new($"node-{node}");

    /// <summary>Starts a program, and waits until its callers write.</summary>
    private async Task Run(string name, int port, bool isReleased, string settings)
    {
        var file = Path.Combine(_folder, $"{name}.conf");
        File.WriteAllText(file, $$"""
            akka {
              loglevel = WARNING
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            }
            name = {{name}}
            rest = {{_pace.Rest.TotalMilliseconds}}ms
            {{settings}}
            """);
        var program = _programs[name] = isReleased
            ? HostProcess.StartVersion(_released, _pace.Variables, file)
            : HostProcess.StartSpecs(_pace.Variables, ContainerNode.Verb, file);
        program.Follow(_reports.Add);
        await program.WaitForOutput("wrote ", times: 4);
    }
}
