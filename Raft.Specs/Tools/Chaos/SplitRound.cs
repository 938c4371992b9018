using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// An Akka.Cluster of five processes. The relay between them cuts it into two sides. The side with the lease must
/// continue, and the other one must end.
/// </summary>
internal sealed class SplitRound : IAsyncDisposable
{
    public const int Size = 5;

    private readonly TempFolder _folder = TempFolder.Create("split");
    private readonly HostProcess?[] _members = new HostProcess?[Size];
    private readonly Network _network;
    private readonly IEnumerable<HostProcess> _leaseNodes;

    /// <param name="leases">The group with the lease. If it is null, the members have a node of it each.</param>
    /// <param name="name">The name of the cluster and of its lease.</param>
    /// <param name="more">More settings of each member, as HOCON.</param>
    /// <param name="work">The class that the settings name as the work of a member, or null.</param>
    public SplitRound(LeaseGroup? leases, string name, string more = "", Type? work = null)
    {
        var ports = Members.Select(_ => FreePort.Next()).ToArray();
        _network = new Network(ports, node => _members[node - 1] is { HasExited: false } member ? member.Id : null);
        _leaseNodes = leases?.Processes ?? Members.Select(Of);
        foreach (var node in Members)
        {
            var file = Path.Combine(_folder, $"{node}.conf");
            File.WriteAllText(file, $$"""
                include "{{LeaseGroup.Example}}"
                system = {{name}}
                akka {
                  actor.provider = cluster
                  stdout-loglevel = OFF
                  loglevel = INFO
                  # So each message passes the relay of its receiver.
                  remote.use-passive-connections = off
                  remote.dot-netty.tcp {
                    hostname = "127.0.0.1"
                    port = {{ports[node - 1]}}
                    public-hostname = "127.0.0.1"
                    public-port = {{_network.PortOf(node)}}
                  }
                  # Five processes start and end on a few processors, so an election can take longer than in production.
                  coordination.lease.raft.lease-operation-timeout = 15s
                  cluster {
                    seed-nodes = ["akka.tcp://{{name}}@127.0.0.1:{{_network.PortOf(1)}}"]
                    # A member that waits for a processor is not taken for lost, nor a cluster that waits for its lease.
                    failure-detector.acceptable-heartbeat-pause = 8s
                    split-brain-resolver { stable-after = 5s, down-all-when-unstable = 60s }
                  }
                }
                {{(leases is null
                    ? LeaseGroup.NodeOf(_folder, node - 1, [.. Members.Select(_network.PortOf)])
                    : $"akka.coordination.lease.raft.nodes = [{leases.Addresses}]")}}
                {{more}}
                """);
            // A member runs in the program that contains its work.
            _members[node - 1] =
                HostProcess.StartVersion((work ?? typeof(SplitMember)).Assembly.Location, SplitMember.Verb, file);
        }
    }

    private static IEnumerable<int> Members => Enumerable.Range(1, Size);

    /// <summary>
    /// Waits until all processes are members in the view of each one, and the leases are served. A new group waits for
    /// all its nodes, so it would never begin after an earlier fault.
    /// </summary>
    public async Task Form(CancellationToken stop)
    {
        await Until("all members reach each other", () => AreCluster(Members), stop);
        await Task.WhenAll(_leaseNodes.Select(node => node.WaitForOutput(SplitMember.Serves))).WaitAsync(stop);
    }

    /// <summary>Cuts all links between the two sides. Waits until one has ended and the other one continues.</summary>
    /// <param name="side">The members of one side.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <returns>The members that continue.</returns>
    public async Task<IReadOnlyList<int>> Split(IReadOnlyList<int> side, CancellationToken stop)
    {
        var other = Cut(side);
        await Until(
            "one side has ended and the other continues", () => Continues(side, other) || Continues(other, side), stop);
        return Continues(side, other) ? side : other;
    }

    /// <summary>Cuts all links between the two sides. Waits until each side is a cluster without the other.</summary>
    public Task SplitIntoTwo(IReadOnlyList<int> side, CancellationToken stop)
    {
        var other = Cut(side);
        return Until("both sides continue", () => AreCluster(side) && AreCluster(other), stop);
    }

    /// <summary>Kills the member with this port.</summary>
    public Task Kill(int port) => Of(Members.Single(node => _network.PortOf(node) == port)).Kill();

    /// <summary>Waits until a condition holds.</summary>
    /// <exception cref="SplitException">It does not hold in time. The message has the members' output.</exception>
    public async Task Until(string what, Func<Task<bool>> holds, CancellationToken stop)
    {
        try
        {
            await Wait.Until(what, async () =>
            {
                stop.ThrowIfCancellationRequested();
                var isTrue = await holds();
                return isTrue || _members.Any(member => !member!.HasExited) ? isTrue : throw new TimeoutException();
            });
        }
        catch (TimeoutException)
        {
            var output = Members.Select(node =>
                $"member {node}, port {_network.PortOf(node)}, {(Of(node).HasExited ? "ended" : "running")}:\n"
                + Of(node).Output + Of(node).Error);
            throw new SplitException($"timeout while waiting until {what}\n{string.Join('\n', output)}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            if (member is not null)
                await member.DisposeAsync();
        }

        await _network.DisposeAsync();
        _folder.Dispose();
    }

    private bool Continues(IReadOnlyList<int> side, IReadOnlyList<int> other) =>
        other.All(node => Of(node).HasExited) && AreCluster(side);

    private bool AreCluster(IEnumerable<int> members) => members.All(node => SeesExactly(node, members));

    private List<int> Cut(IReadOnlyList<int> side)
    {
        var other = Members.Except(side).ToList();
        _network.Cut(side.SelectMany(one => other.SelectMany(two => new[] { (one, two), (two, one) })));
        return other;
    }

    private HostProcess Of(int node) => _members[node - 1]!;

    /// <summary>Whether a member runs and has exactly these members, all of them Up.</summary>
    private bool SeesExactly(int node, IEnumerable<int> members)
    {
        var ports = members.Select(_network.PortOf).Order();
        var last = Of(node).Output.Split('\n')
            .LastOrDefault(line => line.StartsWith(SplitMember.Mark, StringComparison.Ordinal));
        return !Of(node).HasExited && last == SplitMember.Mark + string.Join(", ", ports);
    }

    private Task Until(string what, Func<bool> holds, CancellationToken stop) =>
        Until(what, () => Task.FromResult(holds()), stop);
}

/// <summary>Not exactly one side continued, or there was no cluster to split.</summary>
internal sealed class SplitException(string message) : Exception(message);
