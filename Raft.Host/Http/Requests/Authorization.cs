using Microsoft.AspNetCore.Http;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Security;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>
/// Checks each request before its body is read, and translates what the service refuses. The right that a path needs
/// follows from its method and its place, so a forgotten path is not open: an unknown one needs the right to
/// administer. The service checks the keys of a request once more when it knows them.
/// </summary>
/// <param name="service">The service.</param>
/// <param name="bodies">Has the memory for the bodies of all requests.</param>
internal sealed class Authorization(StoreService service, BodyReader bodies)
{
    private const string Scheme = "Bearer ";

    public Task Serve(HttpContext context, RequestDelegate next)
    {
        if (Callers.OtherApiOf(context) is not { } other)
            return Callers.Serve(service, context, TokenOf(context.Request), PathOf, own => Check(own, next));
        other.CountBody(context, bodies.Memory);
        return Callers.Serve(service, context, other.TokenOf(context.Request), own => own.Request.Path.Value!, next);
    }

    private static async Task Check(HttpContext context, RequestDelegate next)
    {
        var caller = Callers.Of(context);
        try
        {
            if (DemandOf(context) is { } demand)
                caller.Require(demand);
            await next(context);
        }
        catch (RefusalException refusal)
        {
            await End(context, refusal);
        }
        catch (OperationCanceledException) when (caller.Ending is { } refusal)
        {
            await End(context, refusal);
        }
    }

    // A stream just ends. Its client learns the reason when it connects again.
    private static Task End(HttpContext context, RefusalException refusal)
    {
        Callers.NoteOf(context)?.Outcome = AuditOutcome.Of(refusal);
        return context.Response.HasStarted ? Task.CompletedTask : Problems.Of(context, refusal);
    }

    /// <summary>What a request needs at least; null if it needs no token.</summary>
    private static AccessRequest? DemandOf(HttpContext context)
    {
        var (path, method) = (context.Request.Path, context.Request.Method);
        var reads = HttpMethods.IsGet(method) || HttpMethods.IsHead(method);
        if (KeyValueApi.KeyOf(context) is { } key)
            return reads
                ? AccessRequest.Of("read", Right.Read, KeyRange.Of(key))
                : AccessRequest.Of(HttpMethods.IsDelete(method) ? "delete" : "put", Right.Write, KeyRange.Of(key));
        if (HttpMethods.IsOptions(method) && ProbePaths.Has(path))
            return null;
        if (!reads)
            return path == "/v1/txn" ? AccessRequest.AnyKeys
                : path == "/v1/kv" || path == "/v1/sessions" ? AccessRequest.WriteSome
                : AccessRequest.Admin;
        if (path == "/" || path == "/version" || path.StartsWithSegments("/dashboard") || ProbePaths.Has(path))
            return null;
        if (path.StartsWithSegments("/v1/backup") || path.StartsWithSegments("/v1/users"))
            return AccessRequest.Admin;
        // Lists and watches show each client only what it may read, and clients need the status to find the leader.
        return path == "/v1/kv" || path == "/v1/watch" ? AccessRequest.ReadSome
            : path == "/v1/status" ? AccessRequest.Token
            : AccessRequest.ReadAll;
    }

    private static string? TokenOf(HttpRequest request) =>
        request.Headers.Authorization is [{ } header] && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? header[Scheme.Length..].Trim()
            : null;

    private static string PathOf(HttpContext context)
    {
        if (KeyValueApi.KeyOf(context) is { } key)
            return "/v1/kv/" + key;
        var prefix = RequestReader.Target(context)["prefix"];
        return prefix is null ? context.Request.Path.Value ?? "" : $"{context.Request.Path}?prefix={prefix}";
    }
}
