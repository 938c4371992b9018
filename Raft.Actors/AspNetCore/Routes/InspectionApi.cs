using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The data of this node: its log, the hash of its state, its snapshot, a backup, a reset. It forwards none of these
/// requests.
/// </summary>
internal sealed class InspectionApi(AdminSite site)
{
    /// <summary>In the answer of an embedded group: the node that has taken the backup.</summary>
    public const string NodeHeader = "X-Raft-Node";

    private const int DefaultCount = 100;

    // The largest state, on a slow disk.
    private static readonly TimeSpan MaxBackupTime = TimeSpan.FromHours(1);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(1);

    public async Task Log(HttpContext context)
    {
        if (await site.Requests.Timeout(context, "from", "count") is not { } timeout
            || await RequestReader.Number(context, "from", 1, 1, long.MaxValue) is not { } from
            || await RequestReader.Number(context, "count", DefaultCount, 1, ReadLog.MaxCount) is not { } count)
            return;
        await Answer(context, cancel =>
            site.SendLog(context, () => site.Node.ReadLog(from, (int)count, timeout, cancel), timeout));
    }

    public async Task Hash(HttpContext context)
    {
        if (await site.Requests.Timeout(context, "index") is not { } timeout
            || await RequestReader.Number(context, "index", 0, 0, long.MaxValue) is not { } index)
            return;
        await Answer(context, async cancel =>
        {
            var hash = await site.Node.Hash(index, timeout, cancel);
            await (hash.Hash is { } value
                ? Write(context, new HashBody(hash.Index, Hex(value)!) { State = Hex(hash.State) },
                    AdminJson.Bodies.HashBody)
                : Problems.NotFound(
                    context, $"This node has not applied {hash.Index} yet, or no longer has its hash."));
        });
    }

    public async Task Snapshot(HttpContext context)
    {
        if (await site.Requests.Timeout(context) is not { } timeout)
            return;
        switch (await site.Node.Order(TakeSnapshot.Instance, timeout, context.RequestAborted))
        {
            case CommandAnswer.Committed done:
                var name = (await site.Node.Status(context.RequestAborted))?.Node.Value ?? "";
                await Write(context, new SnapshotBody(name, done.Index), AdminJson.Bodies.SnapshotBody);
                break;
            case var answer:
                await Problems.Of(context, answer);
                break;
        }
    }

    public async Task Reset(HttpContext context)
    {
        if (await site.Requests.Timeout(context, "node") is not { } timeout)
            return;
        if (RequestReader.Target(context)["node"] is not { } name || !NodeId.IsValid(name))
        {
            await Problems.BadRequest(context, "The parameter node must have the name of this node.");
            return;
        }

        var answer = await site.Node.Order(new ResetState(new NodeId(name)), timeout, context.RequestAborted);
        await (answer is CommandAnswer.Committed begun
            ? Write(context, new ResetBody(name, begun.Index), AdminJson.Bodies.ResetBody)
            : Problems.Of(context, answer));
    }

    public async Task Hold(HttpContext context, bool isOn)
    {
        if (await site.Requests.Timeout(context) is not { } timeout)
            return;
        var answer = await site.Node.Order(new ChangeHold(isOn), timeout, context.RequestAborted);
        await (answer is CommandAnswer.Committed done
            ? Write(context, new HoldBody(isOn, done.Index), AdminJson.Bodies.HoldBody)
            : Problems.Of(context, answer));
    }

    public async Task Backup(HttpContext context)
    {
        if (await site.Requests.Timeout(context, "consistency", "maxStaleness") is not { } timeout
            || await RequestReader.Freshness(context) is not { } freshness)
            return;
        context.Response.ContentType = "application/octet-stream";
        if (RequestReader.Target(context).IsHead)
            return;
        var cancel = site.BeginBackup(context);
        await Answer(context, async _ =>
        {
            using var backup = await FreshBackup(freshness, timeout, cancel);
            context.Response.Headers["X-Raft-Index"] = backup.Index.ToString(CultureInfo.InvariantCulture);
            await backup.WriteTo(context.Response.Body, length => context.Response.ContentLength = length, cancel);
        });
    }

    /// <summary>Waits until the node is as fresh as asked, and takes its backup.</summary>
    /// <exception cref="TimeoutException">It is not, or it makes no progress.</exception>
    public Task<Backup> FreshBackup(Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        Actors.Placement.ShardBackups.Take(
            site.Node.Group,
            async () => await site.Node.CatchUp(freshness, timeout, cancel) is { } behind
                ? throw new TimeoutException(behind)
                : await TakeBackup(timeout, cancel),
            freshness.Consistency == ReadConsistency.Stale, cancel);

    /// <summary>
    /// A node needs long to write a large state, and the time limit is for progress: while it writes, it reports its
    /// status.
    /// </summary>
    private async Task<Backup> TakeBackup(TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var taken = site.Node.Backup(MaxBackupTime, limit.Token);
        for (var silence = Stopwatch.StartNew();
            await Task.WhenAny(taken, Task.Delay(StatusInterval, cancel)) != taken;)
        {
            if (await site.Node.Status(cancel) is not null)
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
