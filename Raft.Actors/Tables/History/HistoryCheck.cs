namespace Raft.Actors.Machines;

/// <summary>Reads all files of a shard's history, and proves that each backup with its log gives the next one.</summary>
internal static class HistoryCheck
{
    /// <summary>Returns the files of the backups that an earlier one leads to.</summary>
    /// <exception cref="InvalidDataException">A file is damaged, or does not fit the others.</exception>
    public static List<string> Run(ShardHistory history, HistoryFiles files)
    {
        files.Begin($"checking the log of {history.Name}", history.Sections.Sum(section => section.Bytes));
        _ = history.Sections.SelectMany(history.Entries).LongCount();
        foreach (var span in history.Spans)
        {
            using var tables = new RolledTables(history, span.Backups[0], files);
            foreach (var (before, next) in span.Backups.Zip(span.Backups.Skip(1)))
            {
                tables.RollTo(next.Index);
                if (tables.Head != HeadOf(next, files))
                    throw new InvalidDataException(
                        $"{before.File} with its log gives other rows of {history.Name} than {next.File} has. One of "
                        + "them may be from a copy of the cluster, or from a node whose state had diverged");
            }

            tables.RollTo(span.Last);
        }

        history.Chain(history.Spans[^1].Last, history.LastIndex);     // no file is missing before the latest
        return [.. history.Spans.SelectMany(span => span.Backups.Skip(1)).Select(backup => backup.File)];
    }

    private static TableHead HeadOf(StoredBackup stored, HistoryFiles files)
    {
        files.Begin($"checking {stored.File}", stored.Length);
        using var backup = stored.Open(files.Open(stored.File));
        using var reader = new BinaryReader(backup.OpenState());
        return TableHead.Read(reader);
    }
}
