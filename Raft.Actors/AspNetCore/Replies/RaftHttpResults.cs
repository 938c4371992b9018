using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;

namespace Microsoft.AspNetCore.Http;

/// <summary>
/// Turns the outcome of a command or a query into an HTTP response whose status tells the caller whether to retry. An
/// error is a problem details object with the failure's <c>code</c>. Its <c>detail</c> is the message of your
/// <see cref="CommandFailedException"/>. Any other reason goes to the log, and the caller gets that line's
/// <c>errorId</c>.
/// </summary>
public static class RaftHttpResults
{
    /// <summary>Responds to a command: <c>client.TrySend(command).ToHttpResult()</c>.</summary>
    /// <param name="sending">The result of <c>TrySend</c>.</param>
    /// <param name="onReply">
    /// Creates the response to a committed command. By default that is 200 with the reply as JSON, or 204 if the
    /// command has no reply or the reply is null.
    /// </param>
    /// <returns>
    /// That response; or the status of a failure's <see cref="FailureCodes">code</see>, which is 409 by default, 400 if
    /// the command is invalid, 503 if this try was not applied and can be repeated, and 504 if it may be applied.
    /// </returns>
    public static async Task<IResult> ToHttpResult<TReply>(
        this Task<TypedAnswer<TReply>> sending, Func<TReply, IResult>? onReply = null)
    {
        ArgumentNullException.ThrowIfNull(sending);
        var (outcome, reply) = await sending.ConfigureAwait(false);
        return outcome switch
        {
            CommandAnswer.Committed when onReply is not null => onReply(reply!),
            CommandAnswer.Committed => OfCommand(reply),
            _ => FailureResult.Of(outcome),
        };
    }

    /// <summary>Responds to a query: <c>client.TryRead(query).ToHttpResult()</c>.</summary>
    /// <param name="reading">The result of <c>TryRead</c>.</param>
    /// <param name="onReply">
    /// Creates the response from the reply, even if that is null. By default it is 200 with the reply as JSON, or 404
    /// if the reply is null.
    /// </param>
    /// <returns>That response; or the status of a failure's code, and 503 if the group could not answer.</returns>
    public static async Task<IResult> ToHttpResult<TReply>(
        this Task<TypedReadAnswer<TReply>> reading, Func<TReply, IResult>? onReply = null)
    {
        ArgumentNullException.ThrowIfNull(reading);
        var answer = await reading.ConfigureAwait(false);
        return answer switch
        {
            { HasInvalidPageToken: true } => FailureResult.OfPageToken(),
            { IsAnswered: false } => FailureResult.Of(answer.Outcome),
            _ when onReply is not null => onReply(answer.Value!),
            _ => OfQuery(answer.Value),
        };
    }

    /// <summary>Responds to a command like <c>ToHttpResult</c>, and describes the route to OpenAPI.</summary>
    /// <param name="sending">The result of <c>TrySend</c>.</param>
    public static Task<RaftCommandResult<TReply>> ToTypedResult<TReply>(this Task<TypedAnswer<TReply>> sending) =>
        sending.ToTypedResult(reply => reply);

    /// <summary>Responds to a command like <c>ToHttpResult</c>, and describes the route to OpenAPI.</summary>
    /// <param name="sending">The result of <c>TrySend</c>.</param>
    /// <param name="toBody">Creates the body from the reply, even if that is null. Null gives 204.</param>
    public static async Task<RaftCommandResult<TBody>> ToTypedResult<TReply, TBody>(
        this Task<TypedAnswer<TReply>> sending, Func<TReply, TBody> toBody)
    {
        ArgumentNullException.ThrowIfNull(toBody);
        return new(await sending.ToHttpResult(reply => OfCommand(toBody(reply))).ConfigureAwait(false));
    }

    /// <summary>Responds to a query like <c>ToHttpResult</c>, and describes the route to OpenAPI.</summary>
    /// <param name="reading">The result of <c>TryRead</c>.</param>
    public static Task<RaftQueryResult<TReply>> ToTypedResult<TReply>(this Task<TypedReadAnswer<TReply>> reading) =>
        reading.ToTypedResult(reply => reply);

    /// <summary>Responds to a query like <c>ToHttpResult</c>, and describes the route to OpenAPI.</summary>
    /// <param name="reading">The result of <c>TryRead</c>.</param>
    /// <param name="toBody">Creates the body from the reply, even if that is null. Null gives 404.</param>
    public static async Task<RaftQueryResult<TBody>> ToTypedResult<TReply, TBody>(
        this Task<TypedReadAnswer<TReply>> reading, Func<TReply, TBody> toBody)
    {
        ArgumentNullException.ThrowIfNull(toBody);
        return new(await reading.ToHttpResult(reply => OfQuery(toBody(reply))).ConfigureAwait(false));
    }

    private static IResult OfCommand<T>(T? body) =>
        body is null or RaftDone ? Results.NoContent() : WholeReply.Of(body);

    private static IResult OfQuery<T>(T? body) => body is null ? Results.NotFound() : WholeReply.Of(body);
}
