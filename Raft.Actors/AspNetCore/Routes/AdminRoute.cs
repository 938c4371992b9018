using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>A route for operators that the store and every embedded group have.</summary>
/// <param name="Method">Its HTTP method.</param>
/// <param name="Path">Its path below that of the group.</param>
/// <param name="Serve">Answers a request.</param>
/// <param name="OnlyLooks">Whether it changes nothing, and shows neither the state nor commands.</param>
internal sealed record AdminRoute(
    string Method, string Path, Func<AdminSite, HttpContext, Task> Serve, bool OnlyLooks = false)
{
    /// <summary>The stream of events, which needs a node with a feed.</summary>
    public static readonly AdminRoute Events =
        new("GET", "/v1/events", (site, context) => new EventsApi(site).Serve(context), OnlyLooks: true);

    /// <summary>The backup.</summary>
    public static readonly AdminRoute Backup =
        new("GET", "/v1/backup", (site, context) => new InspectionApi(site).Backup(context));

    /// <summary>The removal of a member.</summary>
    public static readonly AdminRoute Remove =
        new("DELETE", "/v1/members/{node}", (site, context) => new MembersApi(site).Remove(context));

    /// <summary>The routes that also work through a client of a node in another process.</summary>
    public static readonly IReadOnlyList<AdminRoute> OfAnyNode =
    [
        new("GET", "/v1/status", StatusApi.Serve, OnlyLooks: true),
        new("GET", "/v1/members", (site, context) => new MembersApi(site).Get(context), OnlyLooks: true),
        new("POST", "/v1/members", (site, context) => new MembersApi(site).Add(context)),
        new("PUT", "/v1/members", (site, context) => new MembersApi(site).Replace(context)),
        Remove,
        new("POST", "/v1/leader/transfer", (site, context) => new MembersApi(site).Transfer(context)),
        new("GET", "/v1/log", (site, context) => new InspectionApi(site).Log(context)),
        new("GET", "/v1/hash", (site, context) => new InspectionApi(site).Hash(context), OnlyLooks: true),
        new("POST", "/v1/snapshot", (site, context) => new InspectionApi(site).Snapshot(context)),
        new("POST", "/v1/reset", (site, context) => new InspectionApi(site).Reset(context)),
        new("PUT", "/v1/hold", (site, context) => new InspectionApi(site).Hold(context, isOn: true)),
        new("DELETE", "/v1/hold", (site, context) => new InspectionApi(site).Hold(context, isOn: false)),
    ];
}
