using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// A node's part in a log backup. It gives the writer its applied entries, which are committed whatever its role is,
/// and keeps in the archive those that the writer has not stored yet. Commands never wait for the writer: if it falls
/// too far behind, it finds a gap.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="images">Knows its free disk space.</param>
/// <param name="log">Its archive.</param>
/// <param name="read">Reads a part of that in the background.</param>
internal sealed class LogBackupSource(
    INodeState node, IImageStore images, ArchivedLog log, Action<ArchivePart, Func<EntryLog?, Signal?>> read)
{
    private const int MostReads = 4;

    /// <summary>The archives of all shards together take at most this fraction of the free disk space.</summary>
    private const int ShareOfDisk = 4;

    private long? _stored = node.Settings.HasLogBackup ? 0 : null;
    private int _reads;

    /// <summary>Whether there is a log backup. A node without the setting learns that from the writer.</summary>
    public bool IsWaiting => _stored is not null;

    /// <summary>The number of the newest parts that the archive keeps for the writer.</summary>
    public int CountToKeep(List<ArchivePart> parts)
    {
        var ofDisk = images.FreeBytes / (ShareOfDisk * (node.Settings.Shard?.Count ?? 1));
        var room = Math.Min(node.Settings.LogBackupBytes, ofDisk ?? long.MaxValue);
        return Enumerable.Reverse(parts).TakeWhile(part => part.Last > _stored && (room -= part.Bytes) >= 0).Count();
    }

    /// <summary>Answers a <see cref="ReadLog"/> of the writer. With another history it begins at the oldest.</summary>
    public void Serve(ReadLog request, ICaller caller)
    {
        var (ledger, applied) = (node.Ledger, node.Applier.AppliedIndex);
        var refusal = node.Results is null ? "its group has no tables"
            : !node.HasState || applied < ledger.Log.BaseIndex ? "it has no state now"
            : ledger.History is null || node.Role.Replica.History.Name == 0 || applied < ledger.EpochStart
                ? "it does not know its history yet"
            : _reads == MostReads ? "it is busy with other readers of its archive"
            : null;
        if (refusal is not null)
        {
            caller.Answer(new NoAnswer(refusal));
            return;
        }

        var isSameHistory = request.Stored!.Value.History == node.Role.Replica.History.Name;
        _stored = isSameHistory ? request.Stored.Value.Index : _stored ?? 0;
        var first = Math.Max(log.BaseIndex, ledger.EpochStart) + 1;
        var from = isSameHistory ? Math.Max(first, request.From) : first;
        var page = new LogPage(first, applied, applied, []) { Applied = Facts() };
        if (request.Count == 0 || from > applied)
            caller.Answer(page);
        else if (from > ledger.Log.BaseIndex)
            caller.Answer(page with { Entries = Slice(ledger.Log, from, applied) });
        else
            ServeFromArchive(request, caller, page, from);
    }

    private AppliedLog Facts() => new(
        node.Role.Replica.History.Name, node.Applier.Position, node.Abilities.Hashed!.StateHash,
        node.Role is Leader ? node.WallClock.Confirmed() ?? 0 : 0);

    /// <summary>A part that cannot be read leaves the archive, so the second try begins after it.</summary>
    private void ServeFromArchive(ReadLog request, ICaller caller, LogPage page, long from)
    {
        _reads++;
        read(log.PartAfter(from - 1)!, entries =>
        {
            _reads--;
            if (entries is null)
                Serve(request, caller);
            else
                caller.Answer(page with { Entries = Slice(entries, from, page.LastIndex) });
            return null;
        });
    }

    private static IReadOnlyList<LogEntry> Slice(EntryLog entries, long from, long last) => entries.Slice(
        from, (int)Math.Min(int.MaxValue, Math.Min(last, entries.LastIndex) - from + 1), ReadLog.MaxBytes / 2);
}
