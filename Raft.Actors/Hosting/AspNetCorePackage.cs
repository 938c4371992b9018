using Microsoft.Extensions.DependencyInjection;

namespace Raft.Actors.Hosting;

/// <summary>The library does not depend on RaftAkka.AspNetCore, so it finds that package's checks by name.</summary>
internal static class AspNetCorePackage
{
    /// <summary>Adds them to a host, if the application has the package.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (Type.GetType("Raft.AspNetCore.JsonGuard, Raft.AspNetCore") is { } guard
            && services.All(one => one.IsKeyedService || one.ImplementationType != guard))
            services.ConfigureOptions(guard);
    }
}
