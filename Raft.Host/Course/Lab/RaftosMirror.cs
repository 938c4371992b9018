using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Host.Course.Controller;

namespace Raft.Host.Course.Lab;

/// <summary>Writes a node's files in the format of raftos while it runs: see <see cref="RaftosFiles"/>.</summary>
/// <param name="group">The node.</param>
/// <param name="folder">Where the files go.</param>
/// <param name="addressOf">Returns the lab's name for a node.</param>
internal sealed class RaftosMirror(RaftGroup group, string folder, Func<NodeId, string> addressOf) : IDisposable
{
    private const int PageEntries = 1000;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _updating = new(1);
    private (long Term, NodeId? VotedFor, long LastIndex, long CommitIndex)? _written;

    /// <summary>Updates the files until it is cancelled.</summary>
    public async Task Run(CancellationToken stop)
    {
        try
        {
            for (; ; await Task.Delay(Interval, stop))
                await Update(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }

    /// <summary>Writes the files if the node's state has changed.</summary>
    public async Task Update(CancellationToken cancel)
    {
        await _updating.WaitAsync(cancel);
        try
        {
            var status = await group.Local.Status(RequestTimeout, cancel);
            var now = (status.Term, status.VotedFor, status.LastIndex, status.CommitIndex);
            if (now == _written)
                return;
            var writes = await Writes(status.LastIndex, cancel);
            var state = new Dictionary<string, string>();
            foreach (var write in writes.Where(write => write.Index <= status.CommitIndex))
                state[write.Name] = write.Json;
            RaftosFiles.OfJson(
                addressOf(status.Node), status.Term, status.VotedFor is { } voted ? addressOf(voted) : null,
                writes.Select(write => (write.Term, write.Name, write.Json)),
                state.Select(value => (value.Key, value.Value))).WriteTo(folder);
            _written = now;
        }
        catch (TimeoutException)
        {
            // A node that stops does not answer. The files keep its last state.
        }
        finally
        {
            _updating.Release();
        }
    }

    public void Dispose() => _updating.Dispose();

    // All writes: a lab has only a few, and no snapshot replaces them.
    private async Task<List<(long Index, long Term, string Name, string Json)>> Writes(
        long last, CancellationToken cancel)
    {
        var writes = new List<(long, long, string, string)>();
        for (var from = 1L; from <= last;)
        {
            var page = await group.Local.ReadLog(from, PageEntries, RequestTimeout, cancel);
            foreach (var entry in page.Entries)
            {
                if (ValueWrite.Of(entry) is { } write)
                    writes.Add((entry.Index, entry.Term, write.Name, PythonJson.Json(write.Json ?? "null")));
            }
            from = page.Entries is [.., var end] ? end.Index + 1 : last + 1;
        }
        return writes;
    }
}
