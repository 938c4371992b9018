using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary><c>MapRaft</c> beside the middleware of a real application.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class MiddlewareSpecs
{
    private const string Orders = "/groups/orders/v1", ShopFront = "http://www.shop.example";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_all_the_usual_middleware_each_response_is_fresh_private_and_true(bool routesFirst)
    {
        await using var shop = await new ShopCluster
        {
            Services = AddUsualServices,
            Map = app =>
            {
                UseUsualMiddleware(app, routesFirst);
                app.MapRaft("/raft", adminPolicy: "key").AllowAnonymous();
            },
        }.Start();
        var key = ("X-Api-Key", "right");

        foreach (var order in (string[])["first", "second"])
        {
            await shop.Orders().Send(new PlaceOrder(order, 1));
            foreach (var path in (string[])["/state?path=/ById&timeout=60s", "/backup?timeout=60s"])
            {
                Assert.Contains(order, (await Get(path, key)).Text, StringComparison.Ordinal);
                Assert.Equal(403, (await Get(path)).Status);
                Assert.Equal(403, (await Get(path, key, ("Origin", ShopFront))).Status);
            }
        }

        // The new member never starts, so this request lasts until its own timeout.
        using var added = await shop.Post(
            $"{Orders}/members?timeout=9s", $$"""{"node":"n9","address":"127.0.0.1:{{FreePort.Next()}}"}""");
        var problem = await added.Content.ReadAsStringAsync();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, added.StatusCode);
        Assert.DoesNotContain("cancelled", problem, StringComparison.Ordinal);
        using var events = await shop.Send("GET", $"{Orders}/events", null, 0, ("Accept-Encoding", "gzip"));
        using var lines = new StreamReader(await events.Content.ReadAsStreamAsync());
        Assert.Equal("retry: 1000", await lines.ReadLineAsync());

        async Task<(int Status, string Text)> Get(string path, params (string, string)[] headers)
        {
            using var answer = await shop.Send("GET", Orders + path, null, 0, headers);
            return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }
    }

    [Theory]
    [InlineData("POST", "/snapshot", "unknown")]
    [InlineData("DELETE", "/members/n0", "unknown")]
    [InlineData("GET", "/backup", "notCommitted")]
    public async Task A_cancelled_request_is_never_a_success(string method, string path, string outcome)
    {
        await using var shop = await new ShopCluster { Map = CancelEachRequest }.Start();

        var problem = await shop.Json($"/v1{path}", method: method);

        Assert.Equal((503, outcome), ((int?)problem["status"], (string?)problem["outcome"]));
        Assert.DoesNotContain(shop.Log.All, line => line.EndsWith("200", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_response_that_is_cancelled_while_it_is_written_breaks_its_connection()
    {
        await using var shop = await new ShopCluster { Map = CancelEachRequest }.Start();

        await Assert.ThrowsAsync<HttpRequestException>(() => shop.Send("GET", $"{Orders}/dashboard"));
    }

    [Fact]
    public async Task A_CORS_policy_of_MapRaft_itself_lets_another_origin_read_but_change_nothing()
    {
        await using var shop = await new ShopCluster
        {
            Services = services => services.AddCors(),
            Map = app =>
            {
                app.UseCors();
                app.MapRaft("/ops/raft").AllowAnonymous().RequireCors(policy => policy.WithOrigins(ShopFront));
            },
        }.Start();

        using var read = await shop.Send("GET", $"{Orders}/dashboard", headers: ("Origin", ShopFront));
        using var change = await shop.Send("POST", $"{Orders}/snapshot", headers: ("Origin", ShopFront));

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Forbidden), (read.StatusCode, change.StatusCode));
        Assert.Equal([ShopFront], read.Headers.GetValues("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task The_page_uses_the_nonces_of_a_policy_that_replaces_its_own()
    {
        await using var shop = new ShopCluster
        {
            HasNodes = false,
            Map = app =>
            {
                app.Use((context, next) =>
                {
                    context.Response.OnStarting(() => Task.FromResult(context.Response.Headers.ContentSecurityPolicy =
                        "default-src 'self' 'nonce-all'; script-src 'nonce-a+b/c=' 'strict-dynamic'"));
                    return next(context);
                });
                app.MapRaft("/ops/raft").AllowAnonymous();
            },
        };
        await shop.Start(0);

        using var answer = await shop.Send("GET", "/groups/orders/");
        var page = await answer.Content.ReadAsStringAsync();

        Assert.Contains("<script nonce=\"a+b/c=\" type=\"module\"", page, StringComparison.Ordinal);
        Assert.Contains("<link nonce=\"all\" rel=\"stylesheet\"", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_redirect_to_HTTPS_is_not_taken_for_a_login()
    {
        await using var shop = new ShopCluster
        {
            HasNodes = false,
            Services = services => services.AddHttpsRedirection(https => https.HttpsPort = 8443),
            Map = app => app.UseHttpsRedirection(),
        };
        await shop.Start(0);

        var result = await CliRun.Run("status", "--nodes", shop.Root(), "--group", "orders", "--timeout", "60s");

        Assert.Equal(
            new CliRun(
                2, "", $"raft: {shop.Root()} redirects to HTTPS: use https://127.0.0.1:8443/ops/raft\n"), result);
    }

    [Fact]
    public async Task With_a_cookie_and_a_token_a_browser_reaches_the_login()
    {
        await using var shop = new ShopCluster
        {
            HasNodes = false,
            Services = services => services.AddAuthentication().AddCookie().Services.AddDataProtection()
                .UseEphemeralDataProtectionProvider(),
            Map = app => app.MapRaft("/ops/raft").RequireAuthorization(
                policy => policy.AddAuthenticationSchemes("Cookies", "token").RequireRole("admin")),
        };
        await shop.Start(0);

        using var page = await shop.Send("GET", "/", role: null);
        using var api = await shop.Send("GET", "/v1/groups", role: null);

        Assert.Equal((HttpStatusCode.Found, HttpStatusCode.Unauthorized), (page.StatusCode, api.StatusCode));
    }

    private static void CancelEachRequest(WebApplication app)
    {
        app.Use((context, next) =>
        {
            context.RequestAborted = new CancellationToken(canceled: true);
            return next(context);
        });
        app.MapRaft("/ops/raft").AllowAnonymous();
    }

    private static void AddUsualServices(IServiceCollection services)
    {
        services.AddAuthorizationBuilder().AddPolicy("key", policy => policy.RequireAssertion(asked =>
            asked.User.IsInRole("admin") || ((HttpContext)asked.Resource!).Request.Headers["X-Api-Key"] == "right"));
        services.AddRequestTimeouts(all => all.DefaultPolicy = new RequestTimeoutPolicy { Timeout = new(0, 0, 8) });
        services.AddOutputCache(all => all.AddBasePolicy(policy => policy.Expire(TimeSpan.FromHours(1))));
        services.AddCors(all => all.AddDefaultPolicy(
            policy => policy.WithOrigins(ShopFront).AllowAnyHeader().AllowAnyMethod().AllowCredentials()));
        services.AddRateLimiter(all => all.AddConcurrencyLimiter("some", limit => limit.PermitLimit = 1));
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddProblemDetails().AddResponseCaching().AddResponseCompression().AddRequestDecompression()
            .AddAntiforgery().AddDistributedMemoryCache().AddSession().AddHttpLogging();
    }

    // In the order of ASP.NET Core's documentation. Before routing, middleware cannot see what an endpoint asks for.
    private static void UseUsualMiddleware(WebApplication app, bool routesFirst)
    {
        app.UseForwardedHeaders().UseHttpLogging().UseExceptionHandler().UseStatusCodePages().UseHsts()
            .UsePathBase("/ops").UseHttpMethodOverride().UseCookiePolicy();
        if (!routesFirst)
            app.UseRequestTimeouts().UseCors().UseOutputCache();
        app.UseRouting().UseRateLimiter().UseRequestLocalization();
        if (routesFirst)
            app.UseRequestTimeouts().UseCors();
        app.UseAuthentication().UseAuthorization().UseAntiforgery().UseSession().UseRequestDecompression()
            .UseResponseCompression().UseResponseCaching();
        if (routesFirst)
            app.UseOutputCache();
    }
}
