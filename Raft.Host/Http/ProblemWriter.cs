using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Writes an error in the protocol of its request, and notes its outcome for the audit log.</summary>
internal sealed class ProblemWriter : IProblemWriter
{
    private const string EventStream = "text/event-stream";

    public async Task Write(HttpContext context, ProblemBody problem)
    {
        if (problem.Outcome is { } outcome)
            Callers.NoteOf(context)?.Outcome = outcome;
        if (Callers.IsGrpc(context))
        {
            Callers.OtherApiOf(context)!.Refuse(context, problem.Status, problem.Detail);
            return;
        }
        if (Problems.IsTemporary(problem) && Accepted.Prefers(context, EventStream))
        {
            await ConnectLater(context, problem);
            return;
        }
        Problems.Begin(context, problem);
        await JsonAnswer.Send(context, problem, ApiJson.Bodies.ProblemBody, Problems.ContentType);
        // Send it now: the rest of a refused body may take long.
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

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
}
