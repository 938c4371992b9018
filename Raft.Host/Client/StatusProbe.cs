using System.Net;
using Raft.Actors.Remoting;
using Raft.Host.Api;

namespace Raft.Host.Client;

/// <summary>Asks a node for its status, and says why there is none.</summary>
internal static class StatusProbe
{
    /// <summary>The error of a node that has not answered in time.</summary>
    public const string NoAnswer = "no answer";

    public static async Task<NodeView> Ask(
        HttpClient http, Uri node, Uri status, bool isRelayed, TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(timeout);
        try
        {
            using var response = await http.GetAsync(status, limit.Token);
            var answer = HttpAnswer.Of(
                response, await response.Content.ReadAsByteArrayAsync(limit.Token),
                NodeRoutes.BodyOf(HttpMethod.Get, "/v1/status"));
            if (answer.Ok)
                return new NodeView(node, answer.Read(ApiJson.Bodies.StatusBody), null, false);
            if (answer.Status == HttpStatusCode.BadRequest && await SchemeProbe.Problem(node, cancel) is { } scheme)
                return PermanentFailure(node, scheme);
            if (IsDenial(answer.Status))
                return new NodeView(node, null, answer.Problem.Detail, false, answer);
            if (answer is { Status: HttpStatusCode.TooManyRequests, IsForeign: true })
                return new NodeView(node, null, "a rate limit refuses the request (429)", false);
            // The process has asked that member over Akka.Remote, and cannot tell why it is silent.
            if (isRelayed && answer is { Problem: { Status: 503, Outcome: null }, IsForeign: false })
                return Silent(node) with { IsRelayed = true };
            // Every node has this route, so a 404 means a wrong path, and not a missing key.
            return answer.IsForeign || answer.Status == HttpStatusCode.NotFound
                ? new NodeView(node, null, "not a Raft node", false)
                {
                    Foreign = HttpAnswer.Foreign(response, answer.Body),
                }
                : new NodeView(node, null, answer.Problem.Detail, false);
        }
        catch (HttpRequestException broken)
        {
            var refused = broken.InnerException is ConnectException { Cause: ConnectCause.Refused };
            if (!refused && await SchemeProbe.Problem(node, cancel) is { } scheme)
                return PermanentFailure(node, scheme);
            return broken.HttpRequestError == HttpRequestError.SecureConnectionError
                ? TlsFailure(node, broken)
                : new NodeView(node, null, refused ? "not running" : broken.Message, refused);
        }
        catch (OperationCanceledException)
        {
            return Silent(node);
        }
    }

    private static NodeView Silent(Uri node) => new(node, null, NoAnswer, false) { IsSilent = true };

    // The node gives these answers to every attempt.
    private static bool IsDenial(HttpStatusCode status) =>
        status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
            or HttpStatusCode.MisdirectedRequest;

    private static NodeView TlsFailure(Uri node, HttpRequestException broken)
    {
        var why = broken.GetBaseException() switch
        {
            ClientAccess.UntrustedException untrusted =>
                $"the certificate of {node.Authority} is not trusted ({untrusted.Message}): "
                + "use --ca with the CA that signed it",
            InvalidDataException wrong => $"no secure connection to {node.Authority}: {wrong.Message}",
            _ => $"no secure connection to {node.Authority}: {(broken.InnerException ?? broken).Message}",
        };
        return PermanentFailure(node, why);
    }

    // Another attempt has the same result.
    private static NodeView PermanentFailure(Uri node, string why) =>
        new(node, null, why, false, HttpAnswer.Unavailable(why));
}
