using System.Diagnostics;
using System.Net;
using Raft.Actors.Machines;
using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// Sends corrections through any process of an application. A line has a receipt, so it is safe to send it again after
/// an unknown outcome.
/// </summary>
/// <param name="client">A client for the paths of an application.</param>
/// <param name="roots">The addresses of <c>MapRaft</c>.</param>
/// <param name="timeout">The time after which a request is not repeated, once each process has had its turn.</param>
internal sealed class CorrectionClient(ClusterClient client, IReadOnlyList<Uri> roots, TimeSpan timeout)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private int _root;

    /// <summary>Returns the leader's answer, or why there is none.</summary>
    public async Task<HttpAnswer> Send(string group, CorrectionRequest request, CancellationToken cancel)
    {
        var (clock, body, failure) = (Stopwatch.StartNew(), request.Write(), default(HttpAnswer));
        for (var tries = 1; ; tries++, _root = (_root + 1) % roots.Count)
        {
            var answer = await client.Ask(
                roots[_root], HttpMethod.Post, $"/groups/{group}{CorrectionsApi.Route}",
                new ReadOnlyMemoryContent(body) { Headers = { ContentType = new("application/json") } }, cancel);
            if (answer.Ok)
                return answer;

            // During a rollout, or in a set, another process may have what this one lacks.
            failure = failure is null || WeightOf(answer) >= WeightOf(failure) ? answer : failure;
            var mayPass = failure.Status is >= HttpStatusCode.BadGateway and <= HttpStatusCode.GatewayTimeout;
            if (tries >= roots.Count && (!mayPass || clock.Elapsed >= timeout))
                return failure;
            if (tries % roots.Count == 0)
                await Task.Delay(RetryDelay, cancel);
        }
    }

    /// <summary>How much a failure says about the line. A process that is down or too old says little.</summary>
    private static int WeightOf(HttpAnswer failure) => failure switch
    {
        { Problem.Outcome: "unknown" } => 3,
        { IsUnanswered: true } => 0,
        { IsForeign: true } or { Status: HttpStatusCode.NotFound } => 1,
        _ => 2,
    };
}
