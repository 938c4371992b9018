using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Raft.Actors.Machines;
using Raft.AspNetCore;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Microsoft.AspNetCore.Http;

/// <summary>The response to a command. A route that returns it describes its body and statuses to OpenAPI.</summary>
/// <typeparam name="TBody">The body of a successful response.</typeparam>
public sealed class RaftCommandResult<TBody> : IResult, INestedHttpResult, IEndpointMetadataProvider
{
    internal RaftCommandResult(IResult result) => Result = result;

    /// <summary>The response itself.</summary>
    public IResult Result { get; }

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext) => Result.ExecuteAsync(httpContext);

    static void IEndpointMetadataProvider.PopulateMetadata(MethodInfo method, EndpointBuilder builder)
    {
        if (typeof(TBody) != typeof(RaftDone))
            builder.DescribeReply<TBody>("The command is applied.");
        if (typeof(TBody) == typeof(RaftDone) || default(TBody) is null)
            builder.DescribeEmpty(Status204NoContent, "The command is applied, and has no reply.");
        builder.DescribeProblems([.. FailureStatus.OfHandlers, FailureStatus.NotApplied, FailureStatus.InDoubt]);
    }
}

/// <summary>The response to a query. A route that returns it describes its body and statuses to OpenAPI.</summary>
/// <typeparam name="TBody">The body of a successful response.</typeparam>
public sealed class RaftQueryResult<TBody> : IResult, INestedHttpResult, IEndpointMetadataProvider
{
    internal RaftQueryResult(IResult result) => Result = result;

    /// <summary>The response itself.</summary>
    public IResult Result { get; }

    /// <inheritdoc/>
    public Task ExecuteAsync(HttpContext httpContext) => Result.ExecuteAsync(httpContext);

    static void IEndpointMetadataProvider.PopulateMetadata(MethodInfo method, EndpointBuilder builder)
    {
        builder.DescribeReply<TBody>("The reply.");
        var isNullable = default(TBody) is null;
        if (isNullable)
            builder.DescribeEmpty(Status404NotFound, "The query has found nothing.");
        builder.DescribeProblems(FailureStatus.OfHandlers.Append(FailureStatus.NotAnswered)
            .Where(failure => !isNullable || failure.Status != Status404NotFound));
    }
}

/// <summary>The metadata of responses. A type argument does not show whether a reference is nullable.</summary>
internal static class DescribedResponses
{
    public static void DescribeReply<TBody>(this EndpointBuilder route, string meaning) => route.Describe(
        new(Nullable.GetUnderlyingType(typeof(TBody)) ?? typeof(TBody), Status200OK, "application/json"), meaning);

    public static void DescribeEmpty(this EndpointBuilder route, int status, string meaning) =>
        route.Describe(new(typeof(void), status), meaning);

    public static void DescribeProblems(this EndpointBuilder route, IEnumerable<FailureStatus> all)
    {
        foreach (var failure in all)
            route.Describe(new(typeof(ProblemDetails), failure.Status, "application/problem+json"), failure.Meaning);
    }

    /// <summary>ASP.NET Core takes a description from this attribute, but not from the plain metadata.</summary>
    private static void Describe(this EndpointBuilder route, ProducesResponseTypeAttribute response, string meaning)
    {
        response.Description = meaning;
        route.Metadata.Add(response);
    }
}
