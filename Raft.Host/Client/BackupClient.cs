using System.Net;
using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// Downloads a backup of any size. The time limit is for each step and not for the whole transfer: a node that writes
/// or sends a large state is not slow.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="timeout">The longest time without progress.</param>
/// <param name="report">Gets the progress of a long download.</param>
internal sealed class BackupClient(ClusterClient cluster, TimeSpan timeout, Action<string> report)
{
    private const int MaxAttempts = 3;
    private const int BufferBytes = 128 * 1024;
    private const string Latest = "?consistency=linearizable";

    /// <summary>Without this header, a node of version 0.8.0 builds the whole backup in its memory.</summary>
    private static readonly (string, string) Streamed = ("X-Raft-Backup", "2");

    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(15);

    /// <summary>Takes one transfer. Returns false if it has broken, and another one may begin.</summary>
    /// <param name="read">Reads the next bytes. It returns 0 at the end, and null if the transfer has broken.</param>
    public delegate Task<bool> Receiver(Func<Memory<byte>, Task<int?>> read);

    /// <summary>A receiver that replaces the content of a file.</summary>
    public static Receiver Into(Stream file) => async read =>
    {
        file.SetLength(0);
        var buffer = new byte[BufferBytes];
        int? count;
        while ((count = await read(buffer)) > 0)
            await file.WriteAsync(buffer.AsMemory(0, count.Value));
        return count == 0;
    };

    /// <summary>Downloads the backup of one node. After a broken transfer it begins again.</summary>
    /// <param name="consistency">
    /// The query of a read. Without <c>consistency=stale</c> the backup has everything that was committed before, so
    /// there must be a leader.
    /// </param>
    /// <param name="target">Gets the bytes.</param>
    /// <param name="cancel">Cancels the download.</param>
    /// <returns>A success with the node that sent the backup, or the problem.</returns>
    public async Task<HttpAnswer> Save(string consistency, Receiver target, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            // The node that answers this read has applied everything that was committed before it.
            var members = await cluster.Get("/v1/members" + consistency, cancel);
            if (members is not { Ok: true, From: { } node })
                return members;
            // Behind a load balancer another process may get the next request, so that one must catch up too.
            var address = AddressOf(node);
            var answer = await Download(node, address, consistency is "" ? Latest : consistency, target, cancel);
            if (HasNoImage(answer) && consistency is "" or Latest
                && await SaveFromOther(node, target, cancel) is { } saved)
                return saved;
            if (answer.Status != HttpStatusCode.ServiceUnavailable || attempt == MaxAttempts)
                return answer with { From = answer.From ?? node };
        }
    }

    /// <summary>Downloads the backup of a shard, from the first process that can take it.</summary>
    /// <param name="paths">The shard's path in each process.</param>
    /// <param name="consistency">The query of a read.</param>
    /// <param name="target">Gets the bytes.</param>
    /// <param name="cancel">Cancels the download.</param>
    /// <returns>A success, or the problem of the first process.</returns>
    public async Task<HttpAnswer> SaveShard(
        IEnumerable<Uri> paths, string consistency, Receiver target, CancellationToken cancel)
    {
        HttpAnswer? first = null;
        foreach (var path in paths)
        {
            var answer = await Download(new NodeView(path, null, null, false), path, consistency, target, cancel);
            if (answer.Ok)
                return answer;
            first ??= answer;
        }

        return first!;
    }

    /// <summary>Whether the node itself could not write the backup, so that another one may succeed.</summary>
    public static bool HasNoImage(HttpAnswer answer) =>
        answer.Problem.Detail?.Contains(Actors.Driver.WholeImages.NotWritten, StringComparison.Ordinal) == true;

    private static NodeView SenderOf(HttpResponseMessage answer, NodeView asked) =>
        answer.Headers.TryGetValues(InspectionApi.NodeHeader, out var names) && asked.Status is { } status
            ? asked with { Status = status with { Node = names.First() } }
            : asked;

    private Uri AddressOf(NodeView node) => cluster.IsEmbedded ? EmbeddedGroup.Above(node.Address) : node.Address;

    private async Task<HttpAnswer?> SaveFromOther(NodeView failed, Receiver target, CancellationToken cancel)
    {
        foreach (var other in (await cluster.GetStatus(cancel)).Where(one => one.Status is not null)
            .ExceptBy([AddressOf(failed)], AddressOf))
        {
            if (await Download(other, AddressOf(other), Latest, target, cancel) is { Ok: true } saved)
                return saved;
        }

        return null;
    }

    private async Task<HttpAnswer> Download(
        NodeView node, Uri address, string query, Receiver target, CancellationToken cancel)
    {
        var received = 0L;
        await using var progress = new Timer(
            _ => report(Volatile.Read(ref received) is > 0 and var bytes
                ? $"received {bytes >> 20} MiB"
                : $"waiting for {address.Authority} to take its backup"),
            null, ReportEvery, ReportEvery);
        var (answer, refusal) = await cluster.Open(
            address, "/v1/backup" + query, "application/octet-stream", cancel, isSlow: true, Streamed);
        if (answer is null)
            return refusal ?? HttpAnswer.Unavailable($"{node.Address.Authority} did not respond in time");
        using (answer)
        {
            await using var source = await answer.Content.ReadAsStreamAsync(cancel);
            using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            return await target(Read)
                ? HttpAnswer.Streamed() with { From = SenderOf(answer, node) }
                : HttpAnswer.Unavailable($"{node.Address.Authority} did not send the whole backup");

            async Task<int?> Read(Memory<byte> buffer)
            {
                try
                {
                    silence.CancelAfter(timeout);
                    var count = await source.ReadAsync(buffer, silence.Token);
                    silence.CancelAfter(Timeout.InfiniteTimeSpan);      // a slow receiver is no silent sender
                    Interlocked.Add(ref received, count);
                    return count;
                }
                catch (Exception broken) when (broken is IOException or HttpRequestException
                    || (broken is OperationCanceledException && !cancel.IsCancellationRequested))
                {
                    return null;
                }
            }
        }
    }
}
