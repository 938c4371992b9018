using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Raft.Actors.Hosting;

/// <summary>A hosted service on the leader: <c>services.AddRaftLeaderService&lt;Billing&gt;("bank")</c>.</summary>
public static class RaftLeaderHosting
{
    /// <summary>
    /// Runs a service while this process leads a group. For a set, it runs once for each shard that the process leads.
    /// Each run has a scope of its own. While the service fails, the group has the problem <c>service-failing</c>.
    /// </summary>
    /// <typeparam name="TService">The service. It is scoped, unless you have registered it otherwise.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="group">The name of a group, a set of shards, or a journal.</param>
    public static IServiceCollection AddRaftLeaderService<TService>(this IServiceCollection services, string group)
        where TService : class, IRaftLeaderService
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        if (services.Any(one => one.ServiceType == typeof(LeaderServiceHost<TService>) && group.Equals(one.ServiceKey)))
            return services;
        services.TryAddScoped<TService>();
        return services
            .AddKeyedSingleton(group, (provider, _) => new LeaderServiceHost<TService>(provider, group))
            .AddSingleton<IHostedService>(
                provider => provider.GetRequiredKeyedService<LeaderServiceHost<TService>>(group));
    }
}
