using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The routes of <c>MapRaft</c>. A group has those of the store below <c>groups/NAME</c>, for the node of this process,
/// and again below <c>groups/NAME/nodes/MEMBER</c> for each member. A set of shards has its own below
/// <c>sets/NAME</c>.
/// </summary>
internal sealed class GroupRoutes(IServiceProvider services, OperatorAccess access)
{
    private const string Group = "/groups/{group}", Member = Group + "/nodes/{member}", Set = "/sets/{set}";

    private readonly ProcessGroups _groups = new(services);
    private readonly ContentsApi _contents = new();

    public void Map(IEndpointRouteBuilder routes)
    {
        OperatorAccess.WithoutData(routes.MapGet("/", context => Page(context, "groups.html", "")));
        OperatorAccess.WithoutData(routes.MapGet(Group, context => Page(context, "index.html", "../../")));
        OperatorAccess.WithoutData(routes.MapGet("/dashboard/{file}", async context => await HostMiddleware.Serve(
            context, _ => DashboardFiles.Send(context, (string)context.Request.RouteValues["file"]!, []))));
        Add(routes, "GET", "/v1/groups", onlyLooks: true, Overview);
        Add(routes, "POST", BootstrapApi.Route, onlyLooks: false, (context, _) =>
            _groups.All().FirstOrDefault() is { } any ? BootstrapApi.Serve(any, context) : NoNode(context));
        // The first request of each command for the store.
        Add(routes, "GET", "/v1/status", onlyLooks: true, (context, _) => Problems.Write(context, new(
            "Not the store", StatusCodes.Status421MisdirectedRequest,
            "This is an application with embedded groups, and not the key-value store. Name one with --group.")));
        AddForGroup(routes, Group, "GET", "/v1/dashboard", onlyLooks: true, Describe);
        AddForGroup(routes, Group, "GET", "/v1/activity", onlyLooks: true, ActivityApi.Serve);
        AddForGroup(routes, Group, "GET", AdminRoute.Backup.Path, onlyLooks: false, (site, context) =>
            site.Group is { Placed: null, Own.State: ReplicaState.Elsewhere }
                ? SetsApi.NoReplica(context, site.Group.Name)
                : AdminRoute.Backup.Serve(site, context));
        AddForGroup(routes, Group, "POST", RestoreApi.Route, onlyLooks: false, RestoreApi.Serve);
        foreach (var route in AdminRoute.OfAnyNode.Append(AdminRoute.Events))
            AddForGroup(routes, Group, route.Method, route.Path, route.OnlyLooks, ServerOf(route));
        foreach (var route in AdminRoute.OfAnyNode)
            AddForGroup(routes, Member, route.Method, route.Path, route.OnlyLooks, ServerOf(route));
        var versions = new VersionApi(_groups);
        foreach (var prefix in (string[])[Group, Member])
        {
            AddForGroup(routes, prefix, "GET", VersionApi.Path, onlyLooks: true, versions.Get);
            AddForGroup(routes, prefix, "POST", VersionApi.ActivationPath, onlyLooks: false, versions.Activate);
        }

        AddForGroup(routes, Group, "GET", "/v1/tables", onlyLooks: true, OnlyWithReplica(TablesApi.List));
        AddForGroup(routes, Group, "DELETE", "/v1/indexes/{name}", onlyLooks: false, TablesApi.DropIndex);
        AddForGroup(routes, Group, "POST", "/v1/indexes/{name}/rebuild", onlyLooks: false, TablesApi.RebuildIndex);
        AddForGroup(routes, Group, "POST", "/v1/fills/{name}/accept", onlyLooks: false, TablesApi.AcceptFill);
        AddForGroup(routes, Group, "DELETE", "/v1/jobs/{name}", onlyLooks: false, TablesApi.CancelJob);
        AddForGroup(routes, Group, "POST", CorrectionsApi.Route, onlyLooks: false, new CorrectionsApi(access).Serve);
        foreach (var (method, path, serve) in _contents.Routes)
            AddForGroup(routes, Group, method, path, onlyLooks: false, OnlyWithReplica(serve));
        Add(routes, "GET", "/v1/sets", onlyLooks: true, (context, _) => _groups.All().Any()
            ? context.Response.WriteAsJsonAsync(_groups.Names(), SetJson.Bodies.SetsBody)
            : NoNode(context));
        foreach (var (method, path, onlyLooks, serve) in SetsApi.All)
            AddForSet(routes, method, path, onlyLooks, serve);
    }

    private static Func<GroupSite, HttpContext, Task> ServerOf(AdminRoute route) => route != AdminRoute.Remove
        ? route.Serve
        : (site, context) =>
            site.Group.Placed is null ? route.Serve(site, context) : PlacementApi.RemoveReplica(site.Group, context);

    /// <summary>The empty node of a placed shard would show no state, no timers and no failures.</summary>
    private static Func<GroupSite, HttpContext, Task> OnlyWithReplica(Func<GroupSite, HttpContext, Task> serve) =>
        (site, context) => site.Group.Own.Location is { IsElsewhere: true }
            ? SetsApi.NoReplica(context, $"{site.Group.Name}, whose hosts are {string.Join(", ", site.Members)}")
            : serve(site, context);

    private static Task Describe(GroupSite site, HttpContext context) => context.Response.WriteAsJsonAsync(
        new DashboardBody(site.Self.Value, site.Members.ToDictionary(name => name.Value, _ => ""), null)
        {
            Group = site.Group.Name,
            Kind = GroupSite.KindOf(site.Group),
            IsAdmin = site.IsAdmin,
            HasTables = site.Group.Link.Tables is null ? null : true,
        },
        AdminJson.Bodies.DashboardBody);

    /// <summary>A group's row in the overview. Only an administrator gets text that may quote the state.</summary>
    private static async Task<JsonObject> Summary(RaftGroup group, bool isAdmin)
    {
        var (role, own) = (group.Link.Role.Now, group.Facts(asShard: group.Link.Shard is not null));
        var problems = own.IsElsewhere ? own.Problems : await MemberProblems.Of(group, group.KnownStatus());
        var heard = problems.Where(one => one.Member != own.Node || !one.Code.StopsServing());
        var health = HostHealth.Of(
            HealthProbe.Ready,
            own with { Shard = null, OthersServe = true, Problems = [.. heard.Union(own.Problems)] });
        var placed = own.IsElsewhere ? group.PlacedShard : null;
        return new JsonObject
        {
            ["name"] = group.Name,
            ["set"] = group.Link.Shard?.Name,
            ["kind"] = GroupSite.KindOf(group),
            ["node"] = group.Settings.Node.Value,
            ["role"] = placed is not null ? "no voter"
                : group.Stopped.IsCompleted ? "stopped" : role?.Role.ToString().ToLowerInvariant(),
            ["term"] = placed?.Entry?.Term ?? role?.Term,
            ["leader"] = (placed?.Leader ?? role?.Leader)?.Value,
            ["members"] = (placed?.Members ?? group.Link.Members)?.Members.Count ?? 0,
            ["health"] = health.Status.ToString().ToLowerInvariant(),
            ["problem"] = isAdmin && health.Status != HealthLevel.Healthy ? health.Description : null,
            ["problems"] = JsonSerializer.SerializeToNode(
                GroupProblemBody.Of(problems, isAdmin), AdminJson.Bodies.IReadOnlyListGroupProblemBody),
        };
    }

    private async Task Overview(HttpContext context, bool isAdmin)
    {
        if (await ContentsApi.Read(context, "shards") is not { } asked)
            return;
        var shards = RequestReader.Target(context)["shards"];
        if (shards is not (null or "true" or "false"))
        {
            await Problems.BadRequest(context, "shards must be true or false.");
            return;
        }

        // Shards in the order of their numbers.
        var all = _groups.All().OrderBy(group => group.Link.Shard?.Name ?? group.Name, StringComparer.Ordinal)
            .ThenBy(group => group.Link.Shard?.Index).ToList();
        if (all.Count == 0)
        {
            await NoNode(context);
            return;
        }

        all.RemoveAll(group => shards == "false" && group.Link.Shard is not null);
        var shown = await Task.WhenAll(all.Skip((int)Math.Min(asked.From, all.Count)).Take(asked.Count)
            .Select(group => Summary(group, isAdmin)));
        await ContentsApi.Send(
            context, new ListPart([.. shown], ListPart.NextOf(all.Count, asked.From, asked.Count), all.Count));
    }

    private static async Task Page(HttpContext context, string file, string root) =>
        await HostMiddleware.Serve(context, _ => SendPage(context, file, root));

    private static async Task SendPage(HttpContext context, string file, string root)
    {
        // The links of a page are relative to its folder. So is this one, because a proxy can change the beginning.
        if ((context.Request.PathBase + context.Request.Path).ToUriComponent() is [_, ..] path && path[^1] != '/')
            context.Response.Redirect($"./{path[(path.LastIndexOf('/') + 1)..]}/");
        else if (await OperatorAccess.MayShowPage(context))
            await DashboardFiles.SendPage(context, file, root);
    }

    private void AddForGroup(
        IEndpointRouteBuilder routes, string prefix, string method, string path, bool onlyLooks,
        Func<GroupSite, HttpContext, Task> serve) => Add(routes, method, prefix + path, onlyLooks, (context, isAdmin) =>
    {
        var name = (string)context.Request.RouteValues["group"]!;
        if (_groups.Find(name) is not { } group)
            return NoGroup(context, name);
        var member = context.Request.RouteValues["member"] is string other ? new NodeId(other) : group.Settings.Node;
        return MemberClients.Of(group).Find(member) is { } client
            ? serve(new GroupSite(group, client, isAdmin, _groups.Stopping), context)
            : Problems.NoAnswer(context, $"{group.Settings.Node} knows no member {member} of the group {name}.");
    });

    private void AddForSet(
        IEndpointRouteBuilder routes, string method, string path, bool onlyLooks,
        Func<SetsApi, HttpContext, Task> serve) => Add(routes, method, Set + path, onlyLooks, (context, isAdmin) =>
    {
        var name = (string)context.Request.RouteValues["set"]!;
        return _groups.Names().Items.FirstOrDefault(set => set.Name == name) is { } found
            ? serve(new SetsApi(_groups, found, isAdmin), context)
            : NoGroup(context, name, "set");
    });

    // Behind a load balancer, the next request may reach a process that has a node.
    private static Task NoNode(HttpContext context)
    {
        context.Response.Headers.RetryAfter = "0";
        return Problems.NoAnswer(context, "This process has no node of any group. Ask one that has a data folder.");
    }

    private Task NoGroup(HttpContext context, string name, string kind = "group")
    {
        var (sets, groups) = _groups.Names();
        List<string> others = [.. groups, .. sets.Select(set => $"the set {set.Name} of {set.Shards} shards")];
        return others.Count > 0
            ? Problems.NotFound(context, $"This process has no {kind} '{name}'. It has {string.Join(", ", others)}.")
            : NoNode(context);
    }

    /// <summary>Each route passes here, so none can lack a check.</summary>
    private void Add(
        IEndpointRouteBuilder routes, string method, string path, bool onlyLooks, Func<HttpContext, bool, Task> serve)
    {
        routes.MapMethods(path, [method], async context =>
        {
            var status = StatusCodes.Status500InternalServerError;
            try
            {
                status = await HostMiddleware.Serve(
                    context, _ => RequestReader.Take(context, $"/{context.Request.QueryString}", Serve));
            }
            finally
            {
                if (!OtherSites.IsReadOnly(method) || path.EndsWith(AdminRoute.Backup.Path, StringComparison.Ordinal))
                {
                    var kind = context.Request.Query["dryRun"] == "true" ? $"{method} (dry run)" : method;
                    access.LogChange(OperatorAccess.UserOf(context), kind, context.Request.Path, status);
                }
            }
        });

        async Task Serve(HttpContext context)
        {
            var isAdmin = await access.IsAdmin(context);
            var refusal = OtherSites.Refusal(context.Request, hasData: true, HostMiddleware.HasOwnCors(context));
            await (refusal is not null ? Problems.Forbidden(context, refusal)
                : onlyLooks || isAdmin ? serve(context, isAdmin)
                : access.Refuse(context));
        }
    }
}
