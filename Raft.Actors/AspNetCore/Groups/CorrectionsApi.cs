using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>Marks the routes of an application that has called <c>AllowCorrections</c>.</summary>
internal sealed record CorrectionPolicy(string Name);

/// <summary>Reads and writes answers without reflection.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(CorrectionAnswer))]
internal sealed partial class CorrectionAnswers : JsonSerializerContext;

/// <summary>Passes corrections of rows to the leader, so this host needs no replica.</summary>
internal sealed class CorrectionsApi(OperatorAccess access)
{
    public const string Route = "/v1/corrections";

    public async Task Serve(GroupSite site, HttpContext context)
    {
        if (await access.WhyNoCorrections(context) is { } denied)
        {
            await Problems.Forbidden(context, denied);
            return;
        }

        if (await ContentsApi.Read(context) is not { } asked || !await TablesApi.HasTables(site, context)
            || await Read(context) is not { } request)
            return;
        var shard = site.Group.Link.Shard;
        var order = new CorrectionOrder(OperatorAccess.UserOf(context), (shard?.Index ?? 0) + 1, request);
        if ((Misrouted(request, shard?.Index ?? 0, shard?.Count ?? 1) ?? await Run(site, context, order, asked))
            is { } answer)
            await context.Response.WriteAsJsonAsync(answer, CorrectionAnswers.Default.CorrectionAnswer);
    }

    private static CorrectionAnswer? Misrouted(CorrectionRequest request, int shard, int shards) => (
        from line in request.Lines.Index()
        where line.Item.RoutingKey is not null
        let routed = ShardedClient.ShardOf(line.Item.RoutingKey!, shards)
        where routed != shard
        select new CorrectionAnswer(
            CorrectionOutcome.Invalid, $"its routing key belongs to shard {routed + 1}, and not to shard {shard + 1}",
            line.Index + 1)).FirstOrDefault();

    /// <summary>Returns null after an answer with the error.</summary>
    private static async Task<CorrectionRequest?> Read(HttpContext context)
    {
        RequestReader.LiftBodyLimit(context, 2L * CorrectionRequest.MaxBytes);
        using var body = new MemoryStream();
        var chunk = new byte[16 << 10];
        while (body.Length <= CorrectionRequest.MaxBytes
            && await context.Request.Body.ReadAsync(chunk, context.RequestAborted) is > 0 and var length)
            body.Write(chunk, 0, length);
        try
        {
            return body.Length <= CorrectionRequest.MaxBytes
                ? CorrectionRequest.Read(body.GetBuffer().AsSpan(0, (int)body.Length))
                : throw new FormatException($"it has more than {CorrectionRequest.MaxBytes} bytes");
        }
        catch (FormatException wrong)
        {
            await Problems.BadRequest(context, $"The body is no request for a correction: {wrong.Message}.");
            return null;
        }
    }

    /// <summary>Returns null after an answer with the error of the first line.</summary>
    private async Task<CorrectionAnswer?> Run(
        GroupSite site, HttpContext context, CorrectionOrder order, ListRequest asked)
    {
        var answers = await Task.WhenAll(order.Split().Select((one, at) => Send(one.Write(), isFirst: at == 0)));
        return answers is [_, _, ..] and [not null, ..]
            ? new(CorrectionOutcome.Checked) { Lines = CorrectionOrder.Decided(answers) }
            : answers[0];

        async Task<CorrectionAnswer?> Send(ReadOnlyMemory<byte> command, bool isFirst)
        {
            CorrectionAnswer? answer = null;
            try
            {
                var done = isFirst
                    ? await AdminRequestsApi.Order(site, context, command, asked)
                    : await site.Group.Client.Execute(command, asked.Timeout, context.RequestAborted)
                        as CommandAnswer.Committed;
                return answer = done is null ? null : CorrectionAnswer.Read(done.Result);
            }
            finally
            {
                if (order.Request.Mode == CorrectionMode.Apply && answer?.Outcome != CorrectionOutcome.Skipped)
                    access.LogCorrection(
                        order.User, site.Group.Name, order.Request.Reason,
                        answer?.Outcome.ToString() ?? "NotConfirmed");
            }
        }
    }
}
