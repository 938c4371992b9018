using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>All error answers, each with its status and a sentence.</summary>
internal static class Problems
{
    public const string ContentType = "application/problem+json";

    private const string EventStream = "text/event-stream";

    public static Task BadRequest(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Bad request", StatusCodes.Status400BadRequest, Sentence(detail)));

    public static Task TooLarge(HttpContext context, Limit limit) =>
        Over(context, limit, "Value too large", StatusCodes.Status413PayloadTooLarge);

    public static Task NoSuchKey(HttpContext context, string key) =>
        Write(context, new ProblemBody("No such key", StatusCodes.Status404NotFound, $"There is no key '{key}'."));

    /// <summary>
    /// The client asked for an answer of this node only, and another node leads. Clients print the sentence.
    /// </summary>
    public static Task NotLeader(HttpContext context, string? leader) => Write(context, new ProblemBody(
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
            KeyValueReply.Refused refused =>
                new ProblemBody("Refused", StatusCodes.Status400BadRequest, refused.Reason),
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
            KeyValueReply.NoSession lost => new ProblemBody(
                "No such session", StatusCodes.Status410Gone, Sentence(lost.Reason), "notApplied"),
            KeyValueReply.Full full => new ProblemBody(
                "Store full", StatusCodes.Status507InsufficientStorage, Sentence(full.Reason), "notCommitted"),
            KeyValueReply.NeedsUpgrade old => new ProblemBody(
                "Needs an upgrade", StatusCodes.Status501NotImplemented, Sentence(old.Reason), "notCommitted"),
            KeyValueReply.Unknown unknown => Unavailable("Outcome unknown", Sentence(unknown.Reason), "unknown"),
            KeyValueReply.NotCommitted not => Unavailable("Not committed", Sentence(not.Reason), "notCommitted"),
            KeyValueReply.Busy busy => Unavailable("Busy", Sentence(busy.Reason), "notCommitted"),
            KeyValueReply.Unavailable none => Unavailable("Unavailable", Sentence(none.Reason), "notCommitted"),
            // The cluster answers a number of a session as it did the first time.
            _ => new ProblemBody(
                "Refused", StatusCodes.Status409Conflict,
                "The session has used this sequence number for another kind of request.", "notApplied"),
        };
        return Write(context, problem);
    }

    /// <summary>The response to a request that the service refused.</summary>
    public static Task Of(HttpContext context, RefusalException refusal) => refusal.Kind switch
    {
        Refusal.ByStore => Of(context, refusal.Reply!),
        Refusal.NoToken or Refusal.InvalidToken => Unauthorized(context, refusal.Message),
        Refusal.Forbidden => Forbidden(context, refusal.Message),
        Refusal.OverLimit when refusal.Limit == Limit.ResponseSize =>
            Over(context, Limit.ResponseSize, "Over a limit", StatusCodes.Status400BadRequest),
        Refusal.OverLimit => Busy(context, refusal.Limit!),
        _ when refusal.IsOfThisNode => NoAnswer(context, refusal.Message),
        _ => NotReady(context, refusal.Message),
    };

    /// <summary>The key's last write is not at the <c>ifIndex</c> of a write.</summary>
    public static Task IndexMismatch(HttpContext context, KeyValueReply.Mismatch mismatch) =>
        Write(context, new ProblemBody(
            "Conflict", StatusCodes.Status409Conflict, Present(mismatch), CurrentIndex: mismatch.CurrentIndex));

    /// <summary>The answer for every result of an order except success.</summary>
    public static Task Of(HttpContext context, CommandAnswer answer) => answer switch
    {
        CommandAnswer.Refused refused => Conflict(context, Sentence(refused.Reason)),
        CommandAnswer.MembersChanged => Of(
            context, new KeyValueReply.Busy("Another membership change was committed first. Try again.")),
        _ => Of(context, KeyValueStore.Failure(answer)),
    };

    public static Task Conflict(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Refused", StatusCodes.Status409Conflict, detail));

    public static Task NotFound(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Not found", StatusCodes.Status404NotFound, detail));

    /// <summary>The node cannot answer, and nothing was changed.</summary>
    public static Task NoAnswer(HttpContext context, string reason) =>
        Write(context, Unavailable("Unavailable", Sentence(reason), "notCommitted"));

    /// <summary>No token, or an invalid one.</summary>
    private static Task Unauthorized(HttpContext context, string detail)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"raft\"";
        return Write(context, new ProblemBody("Unauthorized", StatusCodes.Status401Unauthorized, detail));
    }

    public static Task Forbidden(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Forbidden", StatusCodes.Status403Forbidden, detail));

    public static Task Misdirected(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Misdirected", StatusCodes.Status421MisdirectedRequest, detail));

    public static Task HeadTooLarge(HttpContext context, int maxBytes) =>
        Over(context, Limit.HeadSize(maxBytes), "Head too large", StatusCodes.Status431RequestHeaderFieldsTooLarge);

    public static Task TooManyRequests(HttpContext context, int most) =>
        Over(context, Limit.RequestRate(most), "Too many requests", StatusCodes.Status429TooManyRequests);

    /// <summary>A limit of connections is reached: this one closes after the answer.</summary>
    public static Task TooManyConnections(HttpContext context, Limit limit)
    {
        context.Response.Headers.Connection = "close";
        return Busy(context, limit);
    }

    /// <summary>A limit is reached for now: this request had no effect.</summary>
    public static Task Busy(HttpContext context, Limit limit) =>
        Over(context, limit, "Busy", StatusCodes.Status503ServiceUnavailable, "notCommitted");

    /// <summary>The heap of the process is full: the request may have had an effect.</summary>
    public static Task NoMemory(HttpContext context) => Write(context, Unavailable(
        "Busy", "The node had no memory for this request. Try again.", "unknown"));

    public static Task NotReady(HttpContext context, string reason) =>
        Write(context, Unavailable("Not ready", reason, outcome: null));

    /// <summary>Adds a body to an error of routing.</summary>
    public static Task OfStatus(HttpContext context) => Write(context, context.Response.StatusCode switch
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

    // Routing does not know that HEAD is served like GET.
    private static string Allowed(HttpContext context)
    {
        var allowed = context.Response.Headers.Allow.ToString();
        if (allowed.Contains(HttpMethods.Get, StringComparison.Ordinal))
            context.Response.Headers.Allow = allowed = $"{allowed}, {HttpMethods.Head}";
        return allowed;
    }

    /// <summary>An unexpected fault. The answer has its type, so that a report can name it.</summary>
    public static Task Broken(HttpContext context, Exception fault) => Write(context, new ProblemBody(
        "Failed",
        StatusCodes.Status500InternalServerError,
        $"This is a bug, please report it: {context.Request.Method} ended with {fault.GetType().Name}.",
        "unknown"));

    private static Task Over(HttpContext context, Limit limit, string title, int status, string? outcome = null) =>
        Write(context, new ProblemBody(title, status, Log(context, limit), outcome));

    /// <summary>Logs a refusal by a limit, and returns its text. The port for probes has no such log.</summary>
    private static string Log(HttpContext context, Limit? limit)
    {
        if (limit is not null)
            context.RequestServices?.GetService<LimitLog>()?.Refused(limit);
        return limit?.Text ?? "";
    }

    private static bool IsTemporary(ProblemBody problem) =>
        problem.Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests;

    // After any other status than 200, the EventSource of a browser never connects again. After the end of a stream it
    // does.
    private static Task ConnectLater(HttpContext context, ProblemBody problem)
    {
        Callers.NoteOf(context)?.Outcome ??= AuditOutcome.Failed;
        context.Response.ContentType = EventStream;
        return context.Response.WriteAsync(
            $"retry: 1000\nevent: problem\ndata: {JsonSerializer.Serialize(problem, ApiJson.Bodies.ProblemBody)}\n\n",
            context.RequestAborted);
    }

    private static string Present(KeyValueReply.Mismatch mismatch) =>
        mismatch.CurrentIndex == 0 ? "There is no such key." : $"The key was last written at {mismatch.CurrentIndex}.";

    // A node's name keeps its first letter, also at the beginning of a sentence.
    private static string Sentence(string reason)
    {
        if (reason.Length == 0 || reason.EndsWith('.'))
            return reason;
        var isWord = reason.TakeWhile(letter => letter != ' ').All(char.IsLetter);
        return $"{(isWord ? char.ToUpperInvariant(reason[0]) : reason[0])}{reason[1..]}.";
    }

    private static ProblemBody Unavailable(string title, string reason, string? outcome) =>
        new(title, StatusCodes.Status503ServiceUnavailable, reason, outcome);

    private static async Task Write(HttpContext context, ProblemBody problem)
    {
        problem = problem with { Detail = ErrorText.Short(problem.Detail) };
        if (problem.Outcome is { } outcome)
            Callers.NoteOf(context)?.Outcome = outcome;
        if (Callers.IsGrpc(context))
        {
            Callers.OtherApiOf(context)!.Refuse(context, problem.Status, problem.Detail);
            return;
        }
        if (IsTemporary(problem) && Accepted.Prefers(context, EventStream))
        {
            await ConnectLater(context, problem);
            return;
        }
        context.Response.StatusCode = problem.Status;
        if (IsTemporary(problem))
            context.Response.Headers.RetryAfter = "1";
        await JsonAnswer.Send(context, problem, ApiJson.Bodies.ProblemBody, ContentType);
        // Send it now: the rest of a refused body may take long.
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }
}
