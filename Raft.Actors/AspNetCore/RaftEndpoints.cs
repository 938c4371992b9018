using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Routing;
using Raft.AspNetCore;

namespace Microsoft.AspNetCore.Builder;

/// <summary>The dashboard and the admin API of the Raft groups in an application.</summary>
public static class RaftEndpoints
{
    /// <summary>
    /// Serves a dashboard and an admin API for all groups, shards and journals of this process:
    /// <c>app.MapRaft("/raft").RequireAuthorization("operators")</c>. The <c>raft</c> command uses this API too.
    /// </summary>
    /// <remarks>
    /// The API can remove members and download all data. So the host does not start unless you call
    /// <c>RequireAuthorization</c> on the result, with a policy that requires more than a login, or
    /// <c>AllowAnonymous</c> to open it to everyone. One process is enough to reach all members, so it can be behind a
    /// load balancer. The routes do not inherit the application's request timeouts, output cache and CORS policy.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="path">The path of the dashboard. The API is below it.</param>
    /// <param name="adminPolicy">
    /// The name of a second authorization policy, for administrators. Users who pass only <c>RequireAuthorization</c>
    /// can then see the status and nothing else. Changes, backups, the state and the commands need both policies. With
    /// null, every authorized user may do everything.
    /// </param>
    public static IEndpointConventionBuilder MapRaft(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string path = "/raft", string? adminPolicy = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var routes = endpoints.MapGroup(path);
        var access = new OperatorAccess(endpoints.ServiceProvider, path, adminPolicy);
        HostMiddleware.OptOut(routes);
        access.CheckAtStartup(endpoints, routes);
        new GroupRoutes(endpoints.ServiceProvider, access).Map(routes);
        return routes;
    }

    /// <summary>
    /// Lets <c>raft correct</c> change the rows of tables, which bypasses your handlers:
    /// <c>app.MapRaft("/raft").RequireAuthorization("operators").AllowCorrections("data-fixers")</c>. Without this
    /// call nobody can.
    /// </summary>
    /// <param name="routes">The result of <see cref="MapRaft"/>.</param>
    /// <param name="policy">
    /// The name of an authorization policy. A user needs it in addition to those of an administrator. The host does not
    /// start if it does not exist.
    /// </param>
    public static IEndpointConventionBuilder AllowCorrections(this IEndpointConventionBuilder routes, string policy)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentException.ThrowIfNullOrEmpty(policy);
        return routes.WithMetadata(new CorrectionPolicy(policy));
    }
}
