using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Keeps log entries from before the latest snapshot on disk. A follower that was away can then catch up from them,
/// which is cheaper than transferring a large state. Every node keeps an archive, because it may be the next leader.
/// Safety does not depend on it, so it is not synced: if it is lost or damaged, the follower gets a snapshot.
/// It is also the buffer of a log backup.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Its thread.</param>
/// <param name="store">The files, or null if the node has no folder for them.</param>
/// <param name="images">Knows the free disk space.</param>
/// <param name="warnings">Gets the failures.</param>
internal sealed class LogArchive(
    INodeState node, INodeThread thread, IArchiveStore? store, IImageStore images, DiskWarnings warnings)
{
    /// <summary>The most files.</summary>
    public const int MostParts = 32_768;

    /// <summary>
    /// How far the archive may grow for a follower that is catching up, as a multiple of the state's size.
    /// </summary>
    private const int MostStates = 2;

    private readonly HashSet<ArchivePart> _reading = [];
    private bool _isOutdated;

    /// <summary>What the archive has.</summary>
    public ArchivedLog Log { get; } = new(node.Ledger.Log);

    /// <summary>What a log backup gets from this node, and still needs.</summary>
    public LogBackupSource Backup => field ??= new(node, images, Log, Read);

    private ArchiveFiles Files => new(store!, node.Ledger.Bootstrap!.Incarnation, node.Ledger.Epoch ?? 0);

    /// <summary>An operator has changed the members offline. The archive still has their old addresses.</summary>
    public void MembersForced() => _isOutdated = true;

    /// <summary>Finds the archive after a restart, and deletes all other files. This method blocks.</summary>
    /// <param name="latest">The latest snapshot, or null.</param>
    public void Resume(SnapshotHeader? latest)
    {
        if (store is null)
            return;
        _ = Try(() =>
        {
            Log.Parts = latest is null || _isOutdated ? [] : Files.Before(latest);
            Files.KeepOnly(Log.Parts);
        });                                     // the next snapshot reports a folder that cannot be used
    }

    /// <summary>Plans the archive for a snapshot that begins.</summary>
    /// <param name="index">The snapshot's index.</param>
    /// <param name="stateBytes">The size of the state.</param>
    /// <param name="needed">The indexes after which followers that are catching up need the entries.</param>
    /// <returns>
    /// The work for another thread, and what the node's thread calls after it. Both come before the snapshot is saved.
    /// </returns>
    public (Action Write, Action Written) Extend(long index, long stateBytes, IEnumerable<long> needed)
    {
        if (store is null)
            return (() => { }, () => { });
        var earlier = node.Succession?.LastDroppedAt(index) ?? 0;
        if (Log.Parts is [var first, ..] && first.After < earlier)
            Log.Parts = [];
        var wanted = (long)(stateBytes * node.Settings.ArchiveShare);
        var isWorthIt = wanted >= node.Settings.ArchivePartBytes;
        var added = isWorthIt || Backup.IsWaiting ? Split(index, earlier) : null;
        List<ArchivePart> all = added is null ? [] : [.. Log.Parts, .. added.Keys];
        var forFollowers = isWorthIt ? CountToKeep(all, wanted, stateBytes * MostStates, needed) : 0;
        var kept = all[^Math.Min(MostParts, Math.Max(forFollowers, Backup.CountToKeep(all)))..];
        Log.Parts = [.. kept.Where(part => !added!.ContainsKey(part))];
        var (files, fresh, failure) = (Files, kept[Log.Parts.Count..], default(Exception));
        return (() => failure = Try(Write), Written);

        void Write()
        {
            files.KeepOnly(kept);
            foreach (var part in fresh)
                files.Write(part, added![part]);
        }

        void Written()
        {
            Log.Parts = failure is null ? [.. Log.Parts, .. fresh] : [];
            if (failure is not null)
                warnings.Warn("The archive of the log was not written. Followers get a snapshot instead", failure);
        }
    }

    /// <summary>Reads the parts that a turn wants. The leader gets each in a signal.</summary>
    public void Read(IReadOnlyList<ArchivePart> parts)
    {
        for (var i = 0; i < parts.Count; i++)
        {
            if (parts[i] is var part && _reading.Add(part))
                Read(part, entries => _reading.Remove(part) && entries is not null ? new ArchiveRead(entries) : null);
        }
    }

    /// <summary>Reads a part in the background. The next step gets null if that fails.</summary>
    private void Read(ArchivePart part, Func<EntryLog?, Signal?> next)
    {
        var (files, entries) = (Files, default(EntryLog));
        thread.Background(() => entries = files.Read(part), failure =>
        {
            if (failure is not null && Log.Parts.Contains(part))    // otherwise a snapshot has deleted it
            {
                Log.Parts = [.. Log.Parts.Where(later => later.After >= part.Last)];
                warnings.Warn(
                    $"The archive of the log cannot be read at entries {part.After + 1} to {part.Last}. The follower "
                    + "gets a snapshot instead. Check the disk", failure);
            }

            return next(entries);
        });
    }

    /// <summary>Divides the entries that the archive lacks, up to an index, into parts.</summary>
    /// <param name="index">The last entry.</param>
    /// <param name="earlier">The last entry of earlier versions of the state machine, which it leaves out.</param>
    private OrderedDictionary<ArchivePart, IReadOnlyList<LogEntry>> Split(long index, long earlier)
    {
        var (log, parts) = (node.Ledger.Log, new OrderedDictionary<ArchivePart, IReadOnlyList<LogEntry>>());
        var start = Math.Max(earlier, node.Ledger.EpochStart);
        var after = Log.Parts is [.., var last] ? last.Last : Math.Max(log.BaseIndex, start);
        while (after < index)
        {
            var term = log[after + 1].Term;
            var most = Math.Min(index, log.LastOfTerm(term)!.Value) - after;
            var entries = log.Slice(after + 1, (int)most, node.Settings.ArchivePartBytes);
            var bytes = entries.Sum(entry => (long)entry.SizeBytes);
            parts.Add(new ArchivePart(after, log.TermAt(after)!.Value, after + entries.Count, term, bytes), entries);
            after += entries.Count;
        }

        return parts;
    }

    /// <summary>
    /// Counts the parts to keep: the newest ones up to the wanted size, and older ones that a follower still needs, up
    /// to the maximum size.
    /// </summary>
    private static int CountToKeep(List<ArchivePart> parts, long wanted, long most, IEnumerable<long> needed)
    {
        var (from, bytes, waiting) = (parts.Count, 0L, needed.ToList());
        for (var i = parts.Count - 1; i >= 0 && bytes < most; i--)
        {
            var part = parts[i];
            if (bytes < wanted || waiting.Exists(index => index >= part.After && index < part.Last))
                from = i;
            bytes += part.Bytes;
        }

        return parts.Count - from;
    }

    private static Exception? Try(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e;
        }
    }
}
