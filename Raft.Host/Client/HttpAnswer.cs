using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Host.Api;

namespace Raft.Host.Client;

/// <summary>The answer of a cluster, or the reason why there is none.</summary>
/// <param name="Status">The HTTP status; 503 when no node answered.</param>
/// <param name="Body">The body's bytes.</param>
/// <param name="Problem">The problem; empty if the request was served.</param>
public sealed record HttpAnswer(HttpStatusCode Status, byte[] Body, ProblemBody Problem)
{
    /// <summary>The title of the problem if no node answered.</summary>
    public const string NoNode = "No answer";

    private static readonly ProblemBody None = new("", 0, "");

    /// <summary>The node that answered, if one did.</summary>
    public NodeView? From { get; init; }

    /// <summary>Whether the request was served.</summary>
    public bool Ok => (int)Status is >= 200 and < 300;

    /// <summary>Reads the body.</summary>
    public T Read<T>(JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(Body, type) ?? throw new JsonException("The body is null.");

    /// <summary>The answer of a node.</summary>
    public static HttpAnswer Of(HttpStatusCode status, byte[] body) => (int)status < 300
        ? new HttpAnswer(status, body, None)
        : new HttpAnswer(status, body, ReadProblem(status, body));

    /// <summary>The answer if no node answered and nothing was committed.</summary>
    public static HttpAnswer Unavailable(string detail) => NoAnswer(detail, "notCommitted");

    /// <summary>The answer if a write was sent and no node answered.</summary>
    public static HttpAnswer Unknown(string detail) => NoAnswer(detail, "unknown");

    private static HttpAnswer NoAnswer(string detail, string outcome) => new(
        HttpStatusCode.ServiceUnavailable, [],
        new ProblemBody(NoNode, (int)HttpStatusCode.ServiceUnavailable, detail, outcome));

    // A proxy in between may answer in another format.
    private static ProblemBody ReadProblem(HttpStatusCode status, byte[] body)
    {
        try
        {
            if (JsonSerializer.Deserialize(body, ApiJson.Bodies.ProblemBody) is { Detail: not null } problem)
                return problem;
        }
        catch (JsonException)
        {
        }
        return new ProblemBody(status.ToString(), (int)status, $"The node returned {(int)status} ({status}).");
    }
}
