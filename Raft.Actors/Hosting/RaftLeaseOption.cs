using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Raft.Actors.Leases;

namespace Raft.Actors.Hosting;

/// <summary>
/// A lease that a Raft group stores, for the options of Akka.Cluster.Hosting: <c>LeaseMajorityOption</c>,
/// <c>ClusterSingletonOptions</c> and <c>ShardOptions</c>. If a property is not the default, also call <see
/// cref="RaftAkkaHosting.WithRaftLease"/>: Akka.Cluster.Hosting reads only the path of the settings.
/// </summary>
public sealed class RaftLeaseOption : LeaseOptionBase
{
    /// <summary>The name of the group, whose state machine is a <c>ContainerMachine</c>.</summary>
    public string Group { get; set; } = "leases";

    /// <summary>
    /// The addresses of the group's nodes, <c>akka.tcp://shop@10.0.0.1:9101</c>. Empty if a node of the group runs in
    /// this actor system.
    /// </summary>
    public IList<string> Nodes { get; } = [];

    /// <summary>
    /// The time for which a lease stays with a crashed owner. At least ten times <c>raft.election-timeout.max</c>,
    /// otherwise an owner loses its lease during an election.
    /// </summary>
    public TimeSpan HeartbeatTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>The interval at which a process renews its leases, all with one command.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The time limit of a request to acquire or release a lease. After a network partition, the split brain resolver
    /// shuts down a side that gets no answer within it.
    /// </summary>
    public TimeSpan OperationTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public override string ConfigPath => "akka.coordination.lease.raft";

    /// <inheritdoc/>
    public override Type Class => typeof(RaftLease);

    /// <inheritdoc/>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null) =>
        builder.AddHocon(ToConfig(), HoconAddMode.Prepend);

    /// <summary>The settings of the lease.</summary>
    internal Config ToConfig() => ConfigurationFactory.ParseString(
        $$"""
        {{ConfigPath}} {
          lease-class = "{{Class.FullName}}, {{Class.Assembly.GetName().Name}}"
          group = {{HoconText.Quote(Group)}}
          nodes = [{{string.Join(", ", Nodes.Select(HoconText.Quote))}}]
          heartbeat-timeout = {{HoconText.Of(HeartbeatTimeout)}}
          heartbeat-interval = {{HoconText.Of(HeartbeatInterval)}}
          lease-operation-timeout = {{HoconText.Of(OperationTimeout)}}
        }
        """);
}
