using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Raft.AspNetCore;

/// <summary>A status of an error, with its meaning for the caller and for OpenAPI.</summary>
/// <param name="Status">The status.</param>
/// <param name="Meaning">The sentence that a caller gets in place of a reason that the library has written.</param>
/// <param name="Codes">The codes of the failures that have this status.</param>
internal sealed record FailureStatus(int Status, string Meaning, params string[] Codes)
{
    public static readonly FailureStatus
        Invalid = new(Status400BadRequest, "The request is invalid.", FailureCodes.Invalid),
        Rejected = new(Status409Conflict, "The request is rejected, and has changed nothing."),
        NotApplied = new(Status503ServiceUnavailable, "This try was not applied. Repeat it with the same id."),
        NotAnswered = new(Status503ServiceUnavailable, "The query was not answered. Repeat it."),
        InDoubt = new(Status504GatewayTimeout, "The command may be applied. Repeat it with the same id.");

    /// <summary>All that a handler can cause, in a command or in a query.</summary>
    public static readonly FailureStatus[] OfHandlers =
    [
        Invalid,
        new(Status403Forbidden, "The request is not allowed.", FailureCodes.Forbidden),
        new(Status404NotFound, "The request has found nothing.", FailureCodes.NotFound),
        Rejected,
        new(Status422UnprocessableEntity, "The request breaks a rule.", FailureCodes.Unprocessable),
        new(Status500InternalServerError, "The server has failed on this request.", FailureCodes.TooLarge,
            FailureCodes.Bug),
    ];

    public static FailureStatus Of(FailureDetails? kind) =>
        Array.Find(OfHandlers, one => one.Codes.Contains(kind?.Code)) ?? Rejected;
}

/// <summary>
/// An error whose reason the application has not written, so it can quote stored values or name nodes. The reason goes
/// to the log, and the caller gets a fixed sentence and the id of that line.
/// </summary>
internal sealed class FailureResult : IResult, IStatusCodeHttpResult, IValueHttpResult, INestedHttpResult
{
    private const string Line = "{Route} has responded with {Status} and the errorId {ErrorId}: {Outcome}";

    private static readonly Action<ILogger, string, int, string, string, Exception?>
        LogWarning = LoggerMessage.Define<string, int, string, string>(LogLevel.Warning, default, Line),
        LogError = LoggerMessage.Define<string, int, string, string>(LogLevel.Error, default, Line);

    private readonly string _id = RandomNumberGenerator.GetHexString(16, lowercase: true);
    private readonly ProblemHttpResult _problem;
    private readonly ClientAnswer _outcome;

    private FailureResult(ProblemHttpResult problem, ClientAnswer outcome)
    {
        (_problem, _outcome) = (problem, outcome);
        problem.ProblemDetails.Extensions["errorId"] = _id;
    }

    public int? StatusCode => _problem.StatusCode;

    public object Value => _problem.ProblemDetails;

    public IResult Result => _problem;

    /// <summary>The response to a command that is not committed.</summary>
    public static IResult Of(CommandAnswer outcome) => outcome switch
    {
        CommandAnswer.Failed failed => Of(failed, failed.Reason),
        CommandAnswer.Refused => Hidden(FailureStatus.Invalid, outcome),
        _ => Hidden(RaftRequestException.MayApply(outcome) ? FailureStatus.InDoubt : FailureStatus.NotApplied, outcome),
    };

    /// <summary>The response to a query without a value.</summary>
    public static IResult Of(ReadAnswer outcome) =>
        outcome is ReadAnswer.Unavailable { FailureDetails: not null } failed
            ? Of(failed, failed.Reason)
            : Hidden(FailureStatus.NotAnswered, outcome);

    public static IResult OfPageToken() =>
        Problem(Status400BadRequest, InvalidPageTokenException.Reason, FailureDetails.Invalid);

    public Task ExecuteAsync(HttpContext httpContext)
    {
        if (httpContext.RequestServices.GetService<ILoggerFactory>()?.CreateLogger("Raft.AspNetCore") is { } log)
        {
            var route = httpContext.GetEndpoint()?.DisplayName ?? "A request";
            (StatusCode == Status500InternalServerError ? LogError : LogWarning)(
                log, route, _problem.StatusCode, _id, PlainText.Of($"{_outcome}"), null);
        }

        return _problem.ExecuteAsync(httpContext);
    }

    private static IResult Of(ClientAnswer failed, string reason) =>
        failed.FailureDetails is { IsFromLibrary: false } own
            ? Problem(FailureStatus.Of(own).Status, reason, own)
            : Hidden(FailureStatus.Of(failed.FailureDetails), failed);

    private static FailureResult Hidden(FailureStatus status, ClientAnswer outcome) =>
        new(Problem(status.Status, status.Meaning, outcome.FailureDetails), outcome);

    private static ProblemHttpResult Problem(int status, string detail, FailureDetails? kind)
    {
        var problem = new ProblemDetails { Status = status, Detail = detail };
        if (kind?.Code is { } code)
            problem.Extensions["code"] = code;
        if (kind?.IndexName is { } index)
            problem.Extensions["index"] = index;
        return TypedResults.Problem(problem);
    }
}
