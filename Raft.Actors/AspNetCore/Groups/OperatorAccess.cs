using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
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
    /// <summary>
    /// The claims that name a user in OpenID Connect, also as ASP.NET Core renames them. By default none of them
    /// becomes the name of the identity.
    /// </summary>
    private static readonly string[] NameClaims =
        ["preferred_username", "name", "email", ClaimTypes.Email, "sub", ClaimTypes.NameIdentifier];

    private readonly ILogger _log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Raft.AspNetCore");

    /// <summary>Marks a file of the page, which has no data, and must load before a user can sign in.</summary>
    public static T WithoutData<T>(T route)
        where T : IEndpointConventionBuilder => route.WithMetadata(new NoData());

    /// <summary>The user of a request, for the log.</summary>
    public static string UserOf(HttpContext context) =>
        NameClaims.Select(context.User.FindFirstValue).Prepend(context.User.Identity?.Name)
            .Select(name => string.Concat(name?.Where(letter => char.GetUnicodeCategory(letter)
                is not (UnicodeCategory.Control or UnicodeCategory.Format)) ?? []))
            .FirstOrDefault(name => name.Length is > 0 and <= 200) ?? "an operator";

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

    /// <summary>Why an administrator may not correct rows, or null.</summary>
    public async Task<string?> WhyNoCorrections(HttpContext context)
    {
        var policies = context.GetEndpoint()!.Metadata.GetOrderedMetadata<CorrectionPolicy>();
        if (policies.Count == 0)
            return $"The application allows no corrections. Add .AllowCorrections(policy) to its MapRaft(\"{path}\").";
        foreach (var name in policies.Select(policy => policy.Name))
        {
            if (await Policies(context).GetPolicyAsync(name) is not { } policy
                || !(await Evaluate(context, policy)).Succeeded)
                return $"Corrections need the policy '{name}'.";
        }

        return null;
    }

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
        {
            await (result.Challenged ? context.ChallengeAsync(scheme) : context.ForbidAsync(scheme));
            // A later scheme for tokens would replace the redirect to the login with its 401.
            if (context.Response is { HasStarted: true } or { StatusCode: >= 300 and < 400 })
                break;
        }

        return context.Response is { HasStarted: false, StatusCode: StatusCodes.Status401Unauthorized };
    }

    [LoggerMessage(LogLevel.Information, "{User} has sent {Method} {Path}, with the result {Status}")]
    public partial void LogChange(string user, string method, PathString path, int status);

    [LoggerMessage(
        LogLevel.Information,
        "{User} has sent a correction to {Group}, with the outcome {Outcome} and the reason: {Reason}")]
    public partial void LogCorrection(string user, string group, string reason, string outcome);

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

    private InvalidOperationException TooOpen(string who, string remedy) =>
        new($"MapRaft(\"{path}\") would let {who} remove members and download all data. {remedy}.");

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
        var forCorrections = route.Metadata.OfType<CorrectionPolicy>().Select(policy => policy.Name).ToList();
        if (!isClosed && adminPolicy is null)
        {
            if (!HostMiddleware.OwnOf(route.Metadata).OfType<IAllowAnonymous>().Any())
                throw TooOpen("everyone", "A MapGroup around it has AllowAnonymous. Move it out of that group and add "
                    + "RequireAuthorization, or call AllowAnonymous on MapRaft itself if that is intended");
            if (forCorrections.Count == 0)
                return;
        }

        var known = services.GetService<IAuthorizationPolicyProvider>() ?? throw new InvalidOperationException(
            $"{call} has a policy, so add services.AddAuthentication(…) and services.AddAuthorization(…).");
        var names = route.Metadata.OfType<IAuthorizeData>().Select(one => one.Policy).Append(adminPolicy)
            .Concat(forCorrections);
        if (names.OfType<string>().FirstOrDefault(name => known.GetPolicyAsync(name).Result is null) is { } unknown)
            throw new InvalidOperationException(
                $"{call} names the policy '{unknown}', which does not exist. Add it in services.AddAuthorization(…).");
        var required = route.Metadata.OfType<IAuthorizeData>()
            .Concat(adminPolicy is null ? [] : [new AuthorizeAttribute(adminPolicy)]);
        var forChanges =
            AuthorizationPolicy.CombineAsync(known, required, route.Metadata.OfType<AuthorizationPolicy>());
        if (forChanges.Result?.Requirements.All(one => one is DenyAnonymousAuthorizationRequirement) == true)
            throw TooOpen("every signed-in user", "Give it a policy that requires a role or a claim of your operators");
    }

    private sealed class NoData : IAllowAnonymous;
}
