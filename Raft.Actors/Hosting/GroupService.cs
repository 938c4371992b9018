using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Raft.Actors.Hosting;

/// <summary>
/// A group of <c>AddRaftGroup</c> as a hosted service. Its node starts with the host, and transfers
/// leadership before it stops.
/// </summary>
internal sealed class GroupService(IServiceProvider provider, HostedGroup node) : IHostedService
{
    /// <summary>The group. The first call starts the node.</summary>
    public RaftGroup Group =>
        node.Group ?? node.StartIn(provider.GetRequiredService<HostedSystem>().For(node.Options));

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = Group;
        return node.WhenRecovered().WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Stops the node. In an Akka.Cluster the actor system does this later: singletons and shards release their leases
    /// when the process leaves the cluster, and autopilot needs the node until then.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => node.Group switch
    {
        null => Task.CompletedTask,
        var group when group.System.HasExtension<Cluster>() =>
            group.TransferLeadership(node.Options.TransferTimeout, cancellationToken),
        var group => group.Stop(node.Options.TransferTimeout, cancellationToken),
    };
}
