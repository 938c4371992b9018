using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary>
/// Deletes the keys of a prefix that one transaction may not delete. The sizes of the values are not known, so a page
/// grows while it is quick, and shrinks when it is slow or refused.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="path">The request that deletes all keys.</param>
/// <param name="progress">Gets the progress.</param>
internal sealed class PagedDelete(ClusterClient cluster, string path, TextWriter progress)
{
    private const int FirstKeys = 64, MostKeys = 32_768;

    // A page holds the thread of each node, so other clients wait for it.
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    /// <summary>The refusals by the limit of a transaction, and by the memory of a small node.</summary>
    public static bool MayBeTooLarge(HttpAnswer answer) =>
        answer is { Status: HttpStatusCode.BadRequest or HttpStatusCode.InsufficientStorage, IsForeign: false };

    /// <summary>Returns one response for all pages, or the failure. Null if not even one key is accepted.</summary>
    public async Task<HttpAnswer?> Run(CancellationToken cancel)
    {
        var (deleted, sinceProgress) = (0L, Stopwatch.StartNew());
        for (var limit = FirstKeys; ;)
        {
            var clock = Stopwatch.StartNew();
            var answer = await cluster.Write(HttpMethod.Delete, $"{path}&limit={limit}", null, null, cancel);
            if (MayBeTooLarge(answer) && (limit /= 2) > 0)
                continue;
            if (!answer.Ok)
                return Stopped(answer, deleted);
            var page = answer.Read(TransactionJson.Bodies.PrefixDeletedBody);
            if (deleted == 0)
                await progress.WriteLineAsync(
                    "The keys are too large for one transaction, so they are deleted in pages. This is not atomic.",
                    cancel);
            deleted += page.Deleted;
            if (page.More != true)
                return Whole(answer, page with { Deleted = deleted });
            limit = Math.Clamp(clock.Elapsed < Quick ? limit * 2 : limit * 3 / 4, 1, MostKeys);
            if (sinceProgress.Elapsed < ProgressInterval)
                continue;
            await progress.WriteLineAsync($"{deleted} keys deleted so far", cancel);
            sinceProgress.Restart();
        }
    }

    private static HttpAnswer Whole(HttpAnswer last, PrefixDeletedBody all) =>
        last with { Body = JsonSerializer.SerializeToUtf8Bytes(all, TransactionJson.Bodies.PrefixDeletedBody) };

    private HttpAnswer? Stopped(HttpAnswer failure, long deleted)
    {
        if (deleted == 0)
            return MayBeTooLarge(failure) ? null : failure;
        progress.WriteLine($"{deleted} keys are deleted. Run the command again for the rest.");
        return failure;
    }
}
