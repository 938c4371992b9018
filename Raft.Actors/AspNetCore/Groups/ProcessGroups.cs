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

    private IEnumerable<RaftGroupsExtension> Systems => HostedSystem.AllIn(services);

    /// <summary>All groups, also those whose node has stopped.</summary>
    public IEnumerable<RaftGroup> All() => Systems.SelectMany(groups => groups.All);

    /// <summary>The sets of which this process has started a shard, and its other groups.</summary>
    public SetsBody Names() => new(
        [.. All().Select(group => group.Link.Shard).Where(shard => shard is not null)
            .Select(shard => new SetBody(shard!.Name, shard.Count)).Distinct()
            .OrderBy(set => set.Name, StringComparer.Ordinal)],
        [.. All().Where(group => group.Link.Shard is null).Select(group => group.Name).Order(StringComparer.Ordinal)]);

    public RaftGroup? Find(string name) =>
        Systems.Select(groups => groups.Latest(name)).OfType<RaftGroup>().FirstOrDefault();
}
