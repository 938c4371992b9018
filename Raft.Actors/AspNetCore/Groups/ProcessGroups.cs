using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;

namespace Raft.AspNetCore;

/// <summary>The groups of a host: those of its actor system, and those of <c>AddRaftGroup</c>.</summary>
internal sealed class ProcessGroups(IServiceProvider services)
{
    /// <summary>Is cancelled when the host begins to stop.</summary>
    public CancellationToken Stopping { get; } =
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    private IEnumerable<RaftGroupsExtension> Systems => services.GetServices<HostedGroup>()
        .Select(node => node.Group?.System).Append(services.GetService<ActorSystem>()).OfType<ActorSystem>().Distinct()
        .Where(system => system.HasExtension<RaftGroupsExtension>()).Select(RaftGroups.Get);

    /// <summary>All groups, also those whose node has stopped.</summary>
    public IEnumerable<RaftGroup> All() => Systems.SelectMany(groups => groups.All);

    public RaftGroup? Find(string name) =>
        Systems.Select(groups => groups.Latest(name)).OfType<RaftGroup>().FirstOrDefault();
}
