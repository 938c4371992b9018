using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.AspNetCore;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>Who may use the routes of <c>MapRaft</c>.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OperatorAccessSpecs
{
    private const string Group = "/groups/{group}", Member = Group + "/nodes/{member}";

    /// <summary>Every route that is not here must refuse a user who may only look. So a new one is closed.</summary>
    private static readonly string[] ForViewers =
    [
        "GET /", "GET /dashboard/{file}", "GET /v1/groups", "GET /v1/status", $"GET {Group}",
        $"GET {Group}/v1/dashboard", $"GET {Group}/v1/events", $"GET {Group}/v1/activity", $"GET {Group}/v1/tables",
        "GET /v1/sets", "GET /sets/{set}/v1/status", "GET /sets/{set}/v1/placement",
        .. ((string[])["status", "members", "hash", "version"]).SelectMany(
            path => (string[])[$"GET {Group}/v1/{path}", $"GET {Member}/v1/{path}"]),
    ];

    [Fact]
    public async Task Every_route_needs_a_login_and_all_but_a_few_need_an_administrator()
    {
        await using var shop = await new ShopCluster().Start();
        var routes = shop[0].GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .SelectMany(route => route.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods
                .Select(method => (Method: method, Path: route.RoutePattern.RawText!["/ops/raft".Length..]))).ToList();

        Assert.True(routes.Count > 30, $"only {routes.Count} routes were found");
        Assert.Empty(ForViewers.Except(routes.Select(route => $"{route.Method} {route.Path}")));
        foreach (var (method, pattern) in routes)
        {
            var path = (pattern == Group ? $"{pattern}/" : pattern).Replace("{group}", "orders")
                .Replace("{member}", "n0").Replace("{file}", "dom.js").Replace("{node}", "n9").Replace("{id}", "x")
                .Replace("{index}", "1").Replace("{version}", "1").Replace("{set}", "orders");
            var (isFile, mayLook) = (pattern == "/dashboard/{file}", ForViewers.Contains($"{method} {pattern}"));
            var needsOptIn = pattern == $"{Group}/v1/corrections";
            Assert.Equal(
                (pattern, isFile ? 0 : 401, isFile ? 0 : 403, mayLook ? 0 : 403, needsOptIn ? 403 : 0),
                (pattern, await Refusal(null), await Refusal("guest"), await Refusal("viewer"),
                    await Refusal("admin")));

            async Task<int> Refusal(string? role)
            {
                using var answer = await shop.Send(method, path, role);
                return (int)answer.StatusCode is 401 or 403 ? (int)answer.StatusCode : 0;
            }
        }
    }

    [Fact]
    public async Task The_two_policies_of_the_manual_let_a_viewer_look_and_only_an_administrator_see_the_state()
    {
        await using var shop = await new ShopCluster
        {
            Services = services =>
            {
                services.AddAuthorizationBuilder()
                    .AddPolicy("operators", policy => policy.RequireRole("viewer", "admin"))
                    .AddPolicy("admins", policy => policy.RequireRole("admin"));
            },
            Map = outer =>
            {
                var app = outer.MapGroup("/ops");
                app.MapRaft("/raft", adminPolicy: "admins").RequireAuthorization("operators");
            },
        }.Start();

        Assert.Equal((true, true), (await IsRefused("guest", "status"), await IsRefused("guest", "state")));
        Assert.Equal((false, true), (await IsRefused("viewer", "status"), await IsRefused("viewer", "state")));
        Assert.Equal((false, false), (await IsRefused("admin", "status"), await IsRefused("admin", "state")));

        async Task<bool> IsRefused(string role, string route)
        {
            using var answer = await shop.Send("GET", $"/groups/orders/v1/{route}", role);
            return answer.StatusCode == HttpStatusCode.Forbidden;
        }
    }

    [Fact]
    public async Task A_user_who_may_only_look_sees_no_command_and_no_error_of_an_effect()
    {
        await using var shop = await new ShopCluster().Start();
        await shop.Orders().Send(new PlaceOrder("secret", 1, Ships: true));
        await Wait.Until("the effect has failed", () => shop.Group(0).Link.Health.Effects is not null);

        Assert.Contains("secret", await FirstLine("/groups/orders/v1/events", "admin"), StringComparison.Ordinal);
        Assert.Contains("is closed", await FirstLine("/v1/groups", "admin"), StringComparison.Ordinal);
        Assert.DoesNotContain(
            "secret", await FirstLine("/groups/orders/v1/events", "viewer"), StringComparison.Ordinal);
        Assert.DoesNotContain("is closed", await FirstLine("/v1/groups", "viewer"), StringComparison.Ordinal);

        async Task<string> FirstLine(string path, string role) => await Wait.For($"{path} has data", async () =>
        {
            using var answer = await shop.Send("GET", path, role);
            using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync());
            var line = "";
            while (line?.Contains('{', StringComparison.Ordinal) == false)
                line = await lines.ReadLineAsync();
            return line ?? "";
        }, line => line.Contains("\"term\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("POST", "cross-site", "https://evil.example", 403)]
    [InlineData("POST", "same-site", "https://blog.shop.example", 403)]
    [InlineData("POST", null, "http://evil.example", 403)]
    [InlineData("POST", null, "null", 403)]
    [InlineData("GET", "cross-site", null, 403)]
    [InlineData("GET", "same-site", "https://blog.shop.example", 403)]
    [InlineData("GET", null, "http://evil.example", 403)]
    [InlineData("POST", "same-origin", "https://proxy.example", 200)]
    public async Task Another_site_cannot_use_the_login(string method, string? site, string? origin, int status)
    {
        await using var shop = await new ShopCluster().Start();
        (string, string?)[] headers = [("Sec-Fetch-Site", site), ("Origin", origin)];

        using var answer = await shop.Send(
            method, $"/groups/orders/v1/{(method == "GET" ? "backup" : "snapshot")}?timeout=60s",
            headers: [.. headers.Where(one => one.Item2 is not null).Select(one => (one.Item1, one.Item2!))]);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Theory]
    [InlineData("shop", "http://shop:8080", true, true)]
    [InlineData("shop", "http://shop:8080", false, false)]
    [InlineData("shop:80", "http://shop:8080", true, false)]
    [InlineData("shop", "http://shop.example:8080", true, false)]
    public void The_page_can_make_changes_behind_a_proxy_that_drops_the_port(
        string host, string origin, bool isOurPage, bool isAllowed)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Scheme, request.Host, request.Headers.Origin) = ("POST", "http", new(host), origin);
        if (isOurPage)
            request.Headers["X-Raft-Page"] = "1";

        Assert.Equal(isAllowed, OtherSites.Refusal(request, hasData: true) is null);
    }

    [Theory]
    [InlineData("ana", ClaimTypes.Name, "ana", "preferred_username", "other")]
    [InlineData("ana", "sub", "17", "name", "Ana Lee", "preferred_username", "ana")]
    [InlineData("Ana Lee", ClaimTypes.NameIdentifier, "17", "name", "Ana\n \u202eLee")]
    [InlineData("17", ClaimTypes.NameIdentifier, "17", "name", "")]
    [InlineData("17", "sub", "17")]
    [InlineData("an operator", "role", "admin")]
    public void A_user_is_named_by_the_claims_of_OpenID_Connect(string name, params string[] claims)
    {
        var identity = new ClaimsIdentity(claims.Chunk(2).Select(pair => new Claim(pair[0], pair[1])), "token");

        Assert.Equal(name, OperatorAccess.UserOf(new DefaultHttpContext { User = new(identity) }));
    }

    [Fact]
    public async Task The_host_starts_if_the_routes_are_open_on_purpose_or_changes_need_a_role()
    {
        await Starts(app => app.MapRaft().AllowAnonymous());
        await Starts(app => app.MapRaft(adminPolicy: "admins").RequireAuthorization());
        await Starts(app => app.MapGroup("/ops").RequireAuthorization("admins").MapRaft().RequireAuthorization());

        static async Task Starts(Action<WebApplication> map)
        {
            await using var shop = new ShopCluster { Map = map, HasNodes = false };
            await shop.Start(0);
            Assert.Empty(shop.Log.All);
        }
    }

    [Fact]
    public async Task The_host_does_not_start_without_a_policy_that_exists()
    {
        await Refused("RequireAuthorization(\"operators\")", app => app.MapRaft());
        await Refused("needs a policy", app => app.MapGroup("/ops").MapRaft(adminPolicy: "admins"));
        await Refused("'operators', which does not exist", app => app.MapRaft().RequireAuthorization("operators"));
        await Refused("'admin', which does not exist", app => app.MapRaft(adminPolicy: "admin").AllowAnonymous());
        await Refused("has both", app => app.MapRaft().RequireAuthorization("viewers").AllowAnonymous());
        await Refused("every signed-in user", app => app.MapRaft().RequireAuthorization());
        await Refused("signed-in", app => app.MapRaft().RequireAuthorization(all => all.RequireAuthenticatedUser()));
        await Refused("would let everyone", app => app.MapGroup("/ops").AllowAnonymous().MapRaft());

        static async Task Refused(string remedy, Action<WebApplication> map)
        {
            await using var shop = new ShopCluster { Map = map };
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Start(0));
            Assert.Contains(remedy, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_host_without_any_authorization_does_not_serve_the_routes_either()
    {
        await using WebApplication direct = Bare(), nested = Bare();
        direct.MapRaft();
        nested.MapGroup("/ops").MapRaft();

        var exitCode = Environment.ExitCode;
        await Assert.ThrowsAsync<InvalidOperationException>(() => direct.StartAsync());
        await nested.StartAsync();
        Environment.ExitCode = exitCode;

        Assert.True(nested.Lifetime.ApplicationStopping.IsCancellationRequested);

        static WebApplication Bare()
        {
            var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
            builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
            builder.Services.AddRouting();
            return builder.Build();
        }
    }

    [Fact]
    public async Task Open_routes_still_need_the_policy_for_administrators()
    {
        await using var shop = new ShopCluster { Map = app => app.MapRaft("/ops/raft", "admins").AllowAnonymous() };
        await shop.Start();

        using var members = await shop.Send("GET", "/groups/orders/v1/members?timeout=60s", role: null);
        using var backup = await shop.Send("GET", "/groups/orders/v1/backup", role: null);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Forbidden), (members.StatusCode, backup.StatusCode));
    }
}
