using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Raft.Actors.Client;
using Raft.Actors.Configuration;

namespace Raft.Actors.Leases;

/// <summary>The group that stores a lease, from the lease's configuration.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Nodes">The addresses of its nodes; empty if a node of the group runs in this actor system.</param>
/// <param name="MaxClockDrift">The largest difference between the speeds of two nodes' clocks, as a fraction.</param>
internal sealed record LeaseSource(string Group, IReadOnlyList<Address> Nodes, double MaxClockDrift)
{
    private const string NodesKey = "nodes";

    /// <summary>Reads the settings of a lease, such as <c>akka.coordination.lease.raft</c>.</summary>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static LeaseSource Create(Config lease)
    {
        var read = new SettingsReader(lease, "akka.coordination.lease.raft");
        return new LeaseSource(
            read.Text("group"),
            lease.HasPath(NodesKey) ? [.. lease.GetStringList(NodesKey).Select(node => AddressOf(node, read))] : [],
            lease.HasPath("max-clock-drift") ? read.Share("max-clock-drift", 0, 0.5) : 0.1);
    }

    /// <summary>
    /// The client of the group. All leases of the actor system use the same one, so that they are renewed together.
    /// </summary>
    /// <exception cref="LeaseException">
    /// The group has never run in this actor system, and the configuration has no addresses of its nodes.
    /// </exception>
    public RaftClient Client(ActorSystem system)
    {
        if (Nodes.Count > 0)
            return Clients.Get(system).Connect(this);
        return RaftGroups.Get(system).Latest(Group)?.Client
            ?? throw new LeaseException(
                $"the group {Group} does not run in this actor system: start it with RaftGroups.Get(system).Start, or "
                + $"set the addresses of its nodes in {NodesKey}");
    }

    private static Address AddressOf(string node, SettingsReader read)
    {
        try
        {
            return Address.Parse(node);
        }
        catch (Exception e) when (e is FormatException or UriFormatException)
        {
            throw read.Bad(NodesKey, $"{node} is not an address such as akka.tcp://shop@10.0.0.1:9101");
        }
    }

    /// <summary>An actor system's clients of groups in other systems.</summary>
    private sealed class Clients(ActorSystem system) : IExtension
    {
        private readonly ConcurrentDictionary<string, Lazy<RaftClient>> _clients = new(StringComparer.Ordinal);

        public static Clients Get(ActorSystem system) => Id.Instance.Apply(system);

        public RaftClient Connect(LeaseSource source) => _clients.GetOrAdd(
            $"{source.Group} {string.Join(' ', source.Nodes)}",
            _ => new Lazy<RaftClient>(() => RaftClient.Connect(system, source.Group, source.Nodes))).Value;
    }

    private sealed class Id : ExtensionIdProvider<Clients>
    {
        public static readonly Id Instance = new();

        public override Clients CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
