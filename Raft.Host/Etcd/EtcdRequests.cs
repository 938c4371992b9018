using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Host.Security;

namespace Raft.Host.Http;

/// <summary>
/// Recognises the calls of etcd's API. They check their clients themselves, because their errors and their tokens have
/// another form.
/// </summary>
internal static class EtcdRequests
{
    /// <summary>Where the calls are served as JSON.</summary>
    public const string JsonPrefix = "/v3";

    /// <summary>The largest body of a call, as JSON or as a message. etcd accepts requests of 1.5 MiB.</summary>
    public const int MaxBodyBytes = 4 << 20;

    private const string Health = "/grpc.health.v1.";
    private const string Bearer = "Bearer ";
    private const string GrpcRoute = "gRPC - ";

    private static readonly string[] GrpcPaths = ["/etcdserverpb.", "/v3lockpb.", "/v3electionpb.", Health];

    private static readonly string[] Reads =
    [
        "Range", "Watch", "LeaseTimeToLive", "LeaseLeases", "MemberList", "Status", "HashKV", "Leader", "Observe",
        "AuthStatus", "TimeToLive", "Leases", "Member/List",
    ];

    private static readonly string[] Writes =
    [
        "Put", "DeleteRange", "Txn", "Compact", "LeaseGrant", "LeaseRevoke", "LeaseKeepAlive", "Lock", "Unlock",
        "Campaign", "Proclaim", "Resign",
    ];

    private static readonly string[] Streams = ["Watch", "LeaseKeepAlive", "Observe"];

    /// <summary>
    /// Whether a request is such a call. Only its path decides: a client chooses its headers, and the paths of the HTTP
    /// API must never skip the check of the token.
    /// </summary>
    public static bool Has(HttpRequest request) => IsGrpc(request.Path) || request.Path.StartsWithSegments(JsonPrefix);

    /// <summary>Whether a request is such a call over gRPC, which no page of a browser can send.</summary>
    public static bool IsGrpc(HttpRequest request) =>
        IsGrpc(request.Path) && request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;

    /// <summary>Whether a route serves such calls.</summary>
    public static bool Has(RouteEndpoint route) =>
        route.Metadata.GetMetadata<GrpcMethodMetadata>() is not null
            || route.DisplayName?.StartsWith(GrpcRoute, StringComparison.Ordinal) == true
            || route.RoutePattern.RawText!.StartsWith(JsonPrefix + "/", StringComparison.Ordinal);

    /// <summary>
    /// The token of a call, or null. Clients send it in one of two fields, with or without a word before it.
    /// </summary>
    public static string? TokenOf(HttpRequest request)
    {
        string? token = request.Headers["token"];
        token ??= request.Headers.Authorization;
        return token?.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) == true ? token[Bearer.Length..] : token;
    }

    /// <summary>The right that a call needs at least for some keys, for the audit log.</summary>
    public static Right Needed(PathString path) =>
        path.Value!.StartsWith(Health, StringComparison.Ordinal) ? Right.None
        : IsOneOf(Reads, path) ? Right.Read : IsOneOf(Writes, path) ? Right.Write : Right.Admin;

    /// <summary>Whether the answer to a call may last for days.</summary>
    public static bool IsStream(HttpRequest request) => Has(request) && IsOneOf(Streams, request.Path);

    // Each request asks these two several times, so they allocate nothing.
    private static bool IsGrpc(PathString path)
    {
        foreach (var service in GrpcPaths)
        {
            if (path.Value.AsSpan().StartsWith(service))
                return true;
        }

        return false;
    }

    // "/etcdserverpb.KV/Range" or "/v3/kv/range"
    private static bool IsOneOf(string[] methods, PathString path)
    {
        var text = path.Value.AsSpan();
        foreach (var method in methods)
        {
            if (text.EndsWith(method, StringComparison.OrdinalIgnoreCase) && text[..^method.Length].EndsWith('/'))
                return true;
        }

        return false;
    }
}
