using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Output;

namespace Raft.Host.Client;

/// <summary>The answer of a cluster, or the reason why there is none.</summary>
/// <param name="Status">The HTTP status; 503 when no node answered.</param>
/// <param name="Body">The body's bytes.</param>
/// <param name="Problem">The problem; empty if the request was served.</param>
internal sealed record HttpAnswer(HttpStatusCode Status, byte[] Body, ProblemBody Problem)
{
    /// <summary>The title of the problem if no node answered.</summary>
    public const string NoNode = "No answer";

    /// <summary>How much of such an answer its error quotes.</summary>
    internal const int QuotedBytes = 160;

    private static readonly ProblemBody None = new("", 0, "");

    /// <summary>The node that answered, if one did.</summary>
    public NodeView? From { get; init; }

    /// <summary>Whether the request was served.</summary>
    public bool Ok => (int)Status is >= 200 and < 300 && !IsForeign;

    /// <summary>Whether the answer is not what a node returns. Then its status says nothing about the store.</summary>
    internal bool IsForeign { get; private init; }

    /// <summary>Whether no node has answered, so that the client has made up the problem.</summary>
    internal bool IsUnanswered { get; private init; }

    /// <summary>The target of a redirect, or null.</summary>
    internal Uri? Location { get; init; }

    /// <summary>Reads the body.</summary>
    public T Read<T>(JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(Body, type) ?? throw new JsonException("The body is null.");

    /// <summary>Judges a response: it is a result, a problem of a node, or not understood.</summary>
    /// <param name="response">Its status and headers.</param>
    /// <param name="body">Its body.</param>
    /// <param name="isResult">Whether a body is the result of the request.</param>
    internal static HttpAnswer Of(HttpResponseMessage response, byte[] body, Func<byte[], bool> isResult) =>
        (response.IsSuccessStatusCode ? (isResult(body) ? None : null) : ProblemIn(body)) is { } problem
            ? new HttpAnswer(response.StatusCode, body, problem)
            : Foreign(response, body);

    /// <summary>The answer if a stream has arrived whole. Its reader checks the content.</summary>
    internal static HttpAnswer Streamed() => new(HttpStatusCode.OK, [], None);

    /// <summary>The error for a response that is not understood. It quotes the beginning of the body.</summary>
    internal static HttpAnswer Foreign(HttpResponseMessage response, byte[] body)
    {
        var (request, status) = (response.RequestMessage!, (int)response.StatusCode);
        var asked = request.RequestUri!.OriginalString.Split('?')[0];
        var location = status is >= 300 and < 400 && response.Headers.Location is { } given
            && Uri.TryCreate(new Uri(asked), given, out var to)
            ? to
            : null;
        var detail = $"{asked} returned {status} ({response.StatusCode}) " + (location is not null
            ? $"and redirects to {location.GetLeftPart(UriPartial.Path)}"
            : status is 401 or 403 ? $"with {Quote(body)}"
            : $"with {Quote(body)}, which is not the response of a node");
        // Only a redirect or a refusal shows that a write has not reached a node. 408 and 499 report a timeout.
        var isRefused = status is >= 300 and < 500 and not (408 or 499);
        var outcome = request.Method == HttpMethod.Get || isRefused ? null : "unknown";
        return new(response.StatusCode, body, new ProblemBody("Unexpected response", status, detail, outcome))
        {
            IsForeign = true,
            Location = location,
        };
    }

    /// <summary>The beginning of a body, as a part of a line.</summary>
    internal static string Quote(byte[] body)
    {
        var words = Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, QuotedBytes))
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return body.Length == 0
            ? "an empty body"
            : $"'{TerminalText.Plain(string.Join(' ', words))}{(body.Length > QuotedBytes ? "…" : "")}'";
    }

    /// <summary>The answer if no node answered and nothing was committed.</summary>
    public static HttpAnswer Unavailable(string detail) => NoAnswer(detail, "notCommitted");

    /// <summary>The answer if a write was sent and no node answered.</summary>
    public static HttpAnswer Unknown(string detail) => NoAnswer(detail, "unknown");

    private static HttpAnswer NoAnswer(string detail, string outcome) => new(
        HttpStatusCode.ServiceUnavailable, [],
        new ProblemBody(NoNode, (int)HttpStatusCode.ServiceUnavailable, detail, outcome))
    {
        IsUnanswered = true,
    };

    // Other servers use the same format (RFC 9457), with other types. The first two releases send no type.
    private static ProblemBody? ProblemIn(byte[] body)
    {
        if (NodeRoutes.Read(body, ApiJson.Bodies.ProblemBody) is not { } problem)
            return null;
        using var json = JsonDocument.Parse(body);
        return !json.RootElement.TryGetProperty("type", out var type) || $"{type}" == problem.Type ? problem : null;
    }
}
