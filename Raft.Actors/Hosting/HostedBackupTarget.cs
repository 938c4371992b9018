using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;

namespace Raft.Actors.Hosting;

/// <summary>The host's <see cref="IRaftBackupTarget"/>, which is resolved in a new scope for each backup.</summary>
internal sealed class HostedBackupTarget(IServiceProvider services) : IRaftBackupTarget
{
    /// <summary>Returns null if the host has none.</summary>
    /// <param name="services">The host's services, or null for those of the actor system, if it has any.</param>
    /// <param name="system">The actor system.</param>
    public static HostedBackupTarget? Of(IServiceProvider? services, ActorSystem system)
    {
        if (services is null && system.Settings.Setup.Get<DependencyResolverSetup>().HasValue)
            services = RaftAkkaHosting.ServicesOf(system);
        return services?.GetService<IServiceProviderIsService>()?.IsService(typeof(IRaftBackupTarget)) == true
            ? new HostedBackupTarget(services)
            : null;
    }

    public async Task Save(string name, Stream backup, CancellationToken cancel)
    {
        var scope = services.CreateAsyncScope();
        await using var ends = scope.ConfigureAwait(false);
        await scope.ServiceProvider.GetRequiredService<IRaftBackupTarget>().Save(name, backup, cancel)
            .ConfigureAwait(false);
    }
}
