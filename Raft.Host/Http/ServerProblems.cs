using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.AspNetCore;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>The error answers that only the store has: those about keys, rights and limits.</summary>
internal static class ServerProblems
{
    extension(Problems)
    {
        public static Task TooLarge(HttpContext context, Limit limit) =>
            Over(context, limit, "Value too large", StatusCodes.Status413PayloadTooLarge);

        public static Task NoSuchKey(HttpContext context, string key) =>
            Problems.Write(
                context, new ProblemBody("No such key", StatusCodes.Status404NotFound, $"There is no key '{key}'."));

        /// <summary>
        /// The client asked for an answer of this node only, and another node leads. Clients print the sentence.
        /// </summary>
        public static Task NotLeader(HttpContext context, string? leader) => Problems.Write(context, new ProblemBody(
            "Not the leader",
            StatusCodes.Status421MisdirectedRequest,
            $"Sorry, I am not the leader. Last leader I heard from is: {leader ?? "none"}",
            "notCommitted",
            Leader: leader));

        /// <summary>The answer for every reply except success.</summary>
        public static Task Of(HttpContext context, KeyValueReply reply)
        {
            Log(context, Limit.Of(reply));
            var problem = reply switch
            {
                KeyValueReply.Mismatch mismatch => new ProblemBody(
                    "Precondition failed",
                    StatusCodes.Status412PreconditionFailed,
                    Present(mismatch),
                    CurrentIndex: mismatch.CurrentIndex),
                KeyValueReply.OverQuota over => new ProblemBody(
                    "Over quota",
                    StatusCodes.Status507InsufficientStorage,
                    $"{(over.Prefix.Length == 0 ? "All keys" : $"The keys below '{over.Prefix}'")} may use "
                        + $"{over.Bytes} bytes together, and this write would exceed that. See raft quota.",
                    "notCommitted"),
                KeyValueReply.Rejected rejected => StoreProblems.Of(rejected),
                _ => Problems.BodyOf(reply),
            };
            return Problems.Write(context, problem);
        }

        /// <summary>The response to a request that the service refused.</summary>
        public static Task Of(HttpContext context, RefusalException refusal) => refusal.Kind switch
        {
            Refusal.ByStore => Problems.Of(context, refusal.Reply!),
            Refusal.NoToken or Refusal.InvalidToken => Unauthorized(context, refusal.Message),
            Refusal.Forbidden => Problems.Forbidden(context, refusal.Message),
            Refusal.OverLimit when refusal.Limit == Limit.ResponseSize =>
                Over(context, Limit.ResponseSize, "Over a limit", StatusCodes.Status400BadRequest),
            Refusal.OverLimit => Problems.Busy(context, refusal.Limit!),
            _ when refusal.IsOfThisNode => Problems.NoAnswer(context, refusal.Message),
            _ => Problems.NotReady(context, refusal.Message),
        };

        /// <summary>The key's last write is not at the <c>ifIndex</c> of a write.</summary>
        public static Task IndexMismatch(HttpContext context, KeyValueReply.Mismatch mismatch) =>
            Problems.Write(context, new ProblemBody(
                "Conflict", StatusCodes.Status409Conflict, Present(mismatch), CurrentIndex: mismatch.CurrentIndex));

        public static Task HeadTooLarge(HttpContext context, int maxBytes) =>
            Over(context, Limit.HeadSize(maxBytes), "Head too large", StatusCodes.Status431RequestHeaderFieldsTooLarge);

        public static Task TooManyRequests(HttpContext context, int most) =>
            Over(context, Limit.RequestRate(most), "Too many requests", StatusCodes.Status429TooManyRequests);

        /// <summary>A limit of connections is reached: this one closes after the answer.</summary>
        public static Task TooManyConnections(HttpContext context, Limit limit)
        {
            context.Response.Headers.Connection = "close";
            return Problems.Busy(context, limit);
        }

        /// <summary>A limit is reached for now: this request had no effect.</summary>
        public static Task Busy(HttpContext context, Limit limit) =>
            Over(context, limit, "Busy", StatusCodes.Status503ServiceUnavailable, "notCommitted");

        /// <summary>The heap of the process is full: the request may have had an effect.</summary>
        public static Task NoMemory(HttpContext context) => Problems.Write(context, Problems.Unavailable(
            "Busy", "The node had no memory for this request. Try again.", "unknown"));

        /// <summary>Adds a body to an error of routing.</summary>
        public static Task OfStatus(HttpContext context) => Problems.Write(context, context.Response.StatusCode switch
        {
            StatusCodes.Status404NotFound => new ProblemBody(
                "Not found", StatusCodes.Status404NotFound,
                $"There is no resource {context.Request.Path}. Try GET /v1/kv, /v1/status and /v1/members."),
            StatusCodes.Status405MethodNotAllowed => new ProblemBody(
                "Method not allowed",
                StatusCodes.Status405MethodNotAllowed,
                $"{context.Request.Method} is not allowed here. Allowed: {Allowed(context)}."),
            StatusCodes.Status413PayloadTooLarge => new ProblemBody(
                "Value too large", StatusCodes.Status413PayloadTooLarge, "The body is larger than the limit."),
            StatusCodes.Status408RequestTimeout => new ProblemBody(
                "Too slow", StatusCodes.Status408RequestTimeout, Log(context, Limit.BodyRate)),
            var status => new ProblemBody("Refused", status, "The request cannot be served."),
        });

        /// <summary>An unexpected fault. The answer has its type, so that a report can name it.</summary>
        public static Task Broken(HttpContext context, Exception fault) => Problems.Write(context, new ProblemBody(
            "Failed",
            StatusCodes.Status500InternalServerError,
            $"This is a bug, please report it: {context.Request.Method} ended with {fault.GetType().Name}.",
            "unknown"));
    }

    /// <summary>No token, or an invalid one.</summary>
    private static Task Unauthorized(HttpContext context, string detail)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"raft\"";
        return Problems.Write(context, new ProblemBody("Unauthorized", StatusCodes.Status401Unauthorized, detail));
    }

    // Routing does not know that HEAD is served like GET.
    private static string Allowed(HttpContext context)
    {
        var allowed = context.Response.Headers.Allow.ToString();
        if (allowed.Contains(HttpMethods.Get, StringComparison.Ordinal))
            context.Response.Headers.Allow = allowed = $"{allowed}, {HttpMethods.Head}";
        return allowed;
    }

    private static Task Over(HttpContext context, Limit limit, string title, int status, string? outcome = null) =>
        Problems.Write(context, new ProblemBody(title, status, Log(context, limit), outcome));

    /// <summary>Logs a refusal by a limit, and returns its text. The port for probes has no such log.</summary>
    private static string Log(HttpContext context, Limit? limit)
    {
        if (limit is not null)
            context.RequestServices?.GetService<LimitLog>()?.Refused(limit);
        return limit?.Text ?? "";
    }

    private static string Present(KeyValueReply.Mismatch mismatch) =>
        mismatch.CurrentIndex == 0 ? "There is no such key." : $"The key was last written at {mismatch.CurrentIndex}.";
}
