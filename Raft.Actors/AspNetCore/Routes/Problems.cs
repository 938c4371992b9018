using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>A service of a server that writes its errors itself.</summary>
internal interface IProblemWriter
{
    Task Write(HttpContext context, ProblemBody problem);
}

/// <summary>The error answers of all servers, each with its status and a sentence.</summary>
internal static class Problems
{
    public const string ContentType = "application/problem+json";

    public static Task BadRequest(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Bad request", StatusCodes.Status400BadRequest, Sentence(detail)));

    /// <summary>The answer for every result of an order except success.</summary>
    public static Task Of(HttpContext context, CommandAnswer answer) => Write(context, BodyOf(answer));

    /// <summary>The problem of <see cref="Of"/>.</summary>
    public static ProblemBody BodyOf(CommandAnswer answer) => answer switch
    {
        CommandAnswer.Refused refused => new("Refused", StatusCodes.Status409Conflict, Sentence(refused.Reason)),
        CommandAnswer.MembersChanged =>
            BodyOf(new KeyValueReply.Busy("Another membership change was committed first. Try again.")),
        _ => BodyOf(KeyValueStore.Failure(answer)),
    };

    /// <summary>The problem for a reply that the commands of any group can get.</summary>
    public static ProblemBody BodyOf(KeyValueReply reply) => reply switch
    {
        KeyValueReply.Refused refused => new ProblemBody("Refused", StatusCodes.Status400BadRequest, refused.Reason),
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

    public static Task Conflict(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Refused", StatusCodes.Status409Conflict, detail));

    public static Task NotFound(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Not found", StatusCodes.Status404NotFound, detail));

    /// <summary>The node cannot answer, and nothing was changed.</summary>
    public static Task NoAnswer(HttpContext context, string reason) =>
        Write(context, Unavailable("Unavailable", Sentence(reason), "notCommitted"));

    public static Task Forbidden(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Forbidden", StatusCodes.Status403Forbidden, detail));

    public static Task Misdirected(HttpContext context, string detail) =>
        Write(context, new ProblemBody("Misdirected", StatusCodes.Status421MisdirectedRequest, detail));

    public static Task NotReady(HttpContext context, string reason) =>
        Write(context, Unavailable("Not ready", reason, outcome: null));

    public static bool IsTemporary(ProblemBody problem) =>
        problem.Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests;

    // A node's name keeps its first letter, also at the beginning of a sentence.
    private static string Sentence(string reason)
    {
        if (reason.Length == 0 || reason.EndsWith('.'))
            return reason;
        var isWord = reason.TakeWhile(letter => letter != ' ').All(char.IsLetter);
        return $"{(isWord ? char.ToUpperInvariant(reason[0]) : reason[0])}{reason[1..]}.";
    }

    public static ProblemBody Unavailable(string title, string reason, string? outcome) =>
        new(title, StatusCodes.Status503ServiceUnavailable, reason, outcome);

    public static Task Write(HttpContext context, ProblemBody problem)
    {
        problem = problem with { Detail = ErrorText.Short(problem.Detail) };
        if (context.RequestServices?.GetService<IProblemWriter>() is { } own)
            return own.Write(context, problem);
        Begin(context, problem);
        return context.Response.WriteAsJsonAsync(problem, AdminJson.Bodies.ProblemBody, ContentType);
    }

    /// <summary>Sets the status and the headers of a problem.</summary>
    public static void Begin(HttpContext context, ProblemBody problem)
    {
        context.Response.StatusCode = problem.Status;
        if (IsTemporary(problem))
            context.Response.Headers.TryAdd("Retry-After", "1");
    }
}
