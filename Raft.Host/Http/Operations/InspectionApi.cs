using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Server;

namespace Raft.Host.Http;

/// <summary>
/// The data of this node: its log, the hash of its state, its snapshot, a backup, a reset. It forwards none of these
/// requests.
/// </summary>
internal sealed class InspectionApi(INodeOperations node, RequestReader requests)
{
    /// <summary>With the value 2 the client accepts a backup in the second format, which needs no memory.</summary>
    public const string FormatHeader = "X-Raft-Backup";

    private const int DefaultCount = 100;

    // A byte of a command becomes a character, and then up to six bytes of JSON in a buffer that doubles.
    private const int TextsOfAnEntry = 14;

    // The largest state, on a slow disk.
    private static readonly TimeSpan MaxBackupTime = TimeSpan.FromHours(1);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(1);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/log", Log);
        routes.MapGet("/v1/hash", Hash);
        routes.MapPost("/v1/snapshot", Snapshot);
        routes.MapPost("/v1/reset", Reset);
        routes.MapGet("/v1/backup", Backup);
    }

    private async Task Log(HttpContext context)
    {
        if (await requests.Timeout(context, "from", "count") is not { } timeout
            || await RequestReader.Number(context, "from", 1, 1, long.MaxValue) is not { } from
            || await RequestReader.Number(context, "count", DefaultCount, 1, ReadLog.MaxCount) is not { } count)
            return;
        await Answer(context, async cancel =>
        {
            var page = await Callers.Of(context).ReadWithMemory(
                () => node.ReadLog(from, (int)count, timeout, cancel),
                read => read.Entries.Sum(entry => (long)entry.Payload.Length) * TextsOfAnEntry, timeout);
            Callers.Of(context).CheckAgain();   // the node may have applied a change of users meanwhile
            await JsonAnswer.Send(context, LogBody.Of(page), ApiJson.Bodies.LogBody);
        });
    }

    private async Task Hash(HttpContext context)
    {
        if (await requests.Timeout(context, "index") is not { } timeout
            || await RequestReader.Number(context, "index", 0, 0, long.MaxValue) is not { } index)
            return;
        await Answer(context, async cancel =>
        {
            var hash = await node.Hash(index, timeout, cancel);
            await (hash.Hash is { } value
                ? Write(context, new HashBody(hash.Index, Hex(value)!) { State = Hex(hash.State) },
                    ApiJson.Bodies.HashBody)
                : Problems.NotFound(
                    context, $"This node has not applied {hash.Index} yet, or no longer has its hash."));
        });
    }

    private async Task Snapshot(HttpContext context)
    {
        if (await requests.Timeout(context) is not { } timeout)
            return;
        switch (await node.Order(TakeSnapshot.Instance, timeout, context.RequestAborted))
        {
            case CommandAnswer.Committed done:
                var name = (await node.Status(context.RequestAborted))?.Node.Value ?? "";
                await Write(context, new SnapshotBody(name, done.Index), ApiJson.Bodies.SnapshotBody);
                break;
            case var answer:
                await Problems.Of(context, answer);
                break;
        }
    }

    private async Task Reset(HttpContext context)
    {
        if (await requests.Timeout(context, "node") is not { } timeout)
            return;
        if (RequestReader.Target(context)["node"] is not { } name || !NodeId.IsValid(name))
        {
            await Problems.BadRequest(context, "The parameter node must have the name of this node.");
            return;
        }

        var answer = await node.Order(new ResetState(new NodeId(name)), timeout, context.RequestAborted);
        await (answer is CommandAnswer.Committed begun
            ? Write(context, new ResetBody(name, begun.Index), ApiJson.Bodies.ResetBody)
            : Problems.Of(context, answer));
    }

    private async Task Backup(HttpContext context)
    {
        if (await requests.Timeout(context, "consistency", "maxStaleness") is not { } timeout
            || await RequestReader.Freshness(context, ReadConsistency.Stale) is not { } freshness)
            return;
        context.Response.ContentType = "application/octet-stream";
        if (RequestReader.Target(context).IsHead)
            return;
        var caller = Server.Callers.Of(context);
        caller.KeepOpen().Hold(Store.Demand.Admin);
        await Answer(context, async _ =>
        {
            var cancel = caller.Cancel;
            if (await node.CatchUp(freshness, timeout, cancel) is { } behind)
                throw new TimeoutException(behind);
            using var backup = await TakeBackup(timeout, cancel);
            context.Response.Headers["X-Raft-Index"] = backup.Index.ToString(CultureInfo.InvariantCulture);
            // Clients of the first version know only the first format.
            var isFirst = backup.FitsFirstFormat && context.Request.Headers[FormatHeader] != "2";
            void Begin(long length) => context.Response.ContentLength = length;
            await (isFirst
                ? backup.WriteFirstFormatTo(context.Response.Body, Begin, cancel)
                : backup.WriteTo(context.Response.Body, Begin, cancel));
        });
    }

    /// <summary>
    /// A node needs long to write a large state, and the time limit is for progress: while it writes, it reports its
    /// status.
    /// </summary>
    private async Task<Backup> TakeBackup(TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var taken = node.Backup(MaxBackupTime, limit.Token);
        for (var silence = Stopwatch.StartNew();
            await Task.WhenAny(taken, Task.Delay(StatusInterval, cancel)) != taken;)
        {
            if (await node.Status(cancel) is not null)
                silence.Restart();
            else if (silence.Elapsed > timeout)
                await limit.CancelAsync();
        }
        try
        {
            return await taken;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new TimeoutException("the node does not report its status");
        }
    }

    private static string? Hex(ulong? hash) => hash?.ToString("x16", CultureInfo.InvariantCulture);

    private static async Task Answer(HttpContext context, Func<CancellationToken, Task> ask)
    {
        try
        {
            await ask(context.RequestAborted);
        }
        catch (TimeoutException late)
        {
            await Problems.NoAnswer(context, late.Message);
        }
    }

    private static Task Write<T>(HttpContext context, T body, JsonTypeInfo<T> type) =>
        context.Response.WriteAsJsonAsync(body, type, contentType: null, context.RequestAborted);
}
