using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Raft.AspNetCore;

/// <summary>
/// Who may use the routes of <c>MapRaft</c>. ASP.NET Core checks the policy for looking, and this class the one for
/// administrators, because <c>AllowAnonymous</c> would turn that off too.
/// </summary>
internal sealed partial class OperatorAccess(IServiceProvider services, string path, string? adminPolicy)
{
    private readonly ILogger _log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Raft.AspNetCore");

    /// <summary>Marks a file of the page, which has no data, and must load before a user can sign in.</summary>
    public static T WithoutData<T>(T route)
        where T : IEndpointConventionBuilder => route.WithMetadata(new NoData());

    /// <summary>The user of a request, for the log.</summary>
    public static string UserOf(HttpContext context) =>
        string.Concat(context.User.Identity?.Name?.Where(letter => !char.IsControl(letter)) ?? [])
            is { Length: > 0 and <= 200 } name
            ? name
            : "an operator";

    /// <summary>Keeps the host from starting if the routes would be open, or could never be used.</summary>
    public void CheckAtStartup(IEndpointRouteBuilder parent, IEndpointConventionBuilder routes)
    {
        routes.Finally(Check);
        if (parent is IApplicationBuilder app)
        {
            // ASP.NET Core builds its pipeline before it listens, and the routes only for the first request.
            var ours = parent.DataSources.Last();
            app.Use(next =>
            {
                _ = ours.Endpoints;
                return next;
            });
            return;
        }

        var host = services.GetRequiredService<IHostApplicationLifetime>();
        host.ApplicationStarted.Register(() =>
        {
            try
            {
                _ = services.GetRequiredService<EndpointDataSource>().Endpoints;
            }
            catch (InvalidOperationException wrong)
            {
                LogStops(wrong.Message);
                Environment.ExitCode = 1;
                host.StopApplication();
            }
        });
    }

    /// <summary>Whether the user may change the groups, and see their data.</summary>
    public async Task<bool> IsAdmin(HttpContext context) => adminPolicy is null
        || (await Evaluate(context, await Policies(context).GetPolicyAsync(adminPolicy))).Succeeded;

    /// <summary>Answers a user who is no administrator.</summary>
    public Task Refuse(HttpContext context) => Problems.Forbidden(
        context, $"Changes, backups, the state and the commands need the policy '{adminPolicy}'.");

    /// <summary>
    /// Checks the policy for looking, for a page. Returns false if the application has answered, for example with its
    /// login page. After a plain 401 the page follows as the body, and asks for a token.
    /// </summary>
    public static async Task<bool> MayShowPage(HttpContext context)
    {
        var metadata = context.GetEndpoint()!.Metadata;
        if (metadata.OfType<IAllowAnonymous>().Any(one => one is not NoData))
            return true;
        var policy = await AuthorizationPolicy.CombineAsync(
            Policies(context), metadata.GetOrderedMetadata<IAuthorizeData>(),
            metadata.GetOrderedMetadata<AuthorizationPolicy>());
        if (await Evaluate(context, policy) is not { Succeeded: false } result)
            return true;
        foreach (var scheme in policy!.AuthenticationSchemes.DefaultIfEmpty())
            await (result.Challenged ? context.ChallengeAsync(scheme) : context.ForbidAsync(scheme));
        return context.Response is { HasStarted: false, StatusCode: StatusCodes.Status401Unauthorized };
    }

    [LoggerMessage(LogLevel.Information, "{User} has sent {Method} {Path}, with the result {Status}")]
    public partial void LogChange(string user, string method, PathString path, int status);

    private static IAuthorizationPolicyProvider Policies(HttpContext context) =>
        context.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>();

    private static async Task<PolicyAuthorizationResult> Evaluate(HttpContext context, AuthorizationPolicy? policy)
    {
        var evaluator = context.RequestServices.GetRequiredService<IPolicyEvaluator>();
        return policy is null
            ? PolicyAuthorizationResult.Success()
            : await evaluator.AuthorizeAsync(
                policy, await evaluator.AuthenticateAsync(policy, context), context, context);
    }

    [LoggerMessage(LogLevel.Critical, "The application stops: {Reason}")]
    private partial void LogStops(string reason);

    private void Check(EndpointBuilder route)
    {
        if (route.Metadata.OfType<NoData>().Any())
            return;
        var (call, isOpen) = ($"MapRaft(\"{path}\")", route.Metadata.OfType<IAllowAnonymous>().Any());
        var isClosed = route.Metadata.Any(one => one is IAuthorizeData or AuthorizationPolicy);
        if (!isOpen && !isClosed)
            throw new InvalidOperationException(
                $"{call} lets its users remove members and download all data, so it needs a policy. Add "
                + ".RequireAuthorization(\"operators\") to it, or .AllowAnonymous() if everyone may use it.");
        if (isOpen && isClosed)
            throw new InvalidOperationException(
                $"{call} has both RequireAuthorization and AllowAnonymous, and the second would open it to everyone. "
                + "Remove one of them, also from a MapGroup around it.");
        if (!isClosed && adminPolicy is null)
            return;
        var known = services.GetService<IAuthorizationPolicyProvider>() ?? throw new InvalidOperationException(
            $"{call} has a policy, so add services.AddAuthentication(…) and services.AddAuthorization(…).");
        var names = route.Metadata.OfType<IAuthorizeData>().Select(one => one.Policy).Append(adminPolicy);
        if (names.OfType<string>().FirstOrDefault(name => known.GetPolicyAsync(name).Result is null) is { } unknown)
            throw new InvalidOperationException(
                $"{call} names the policy '{unknown}', which does not exist. Add it in services.AddAuthorization(…).");
    }

    private sealed class NoData : IAllowAnonymous;
}
