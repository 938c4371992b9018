using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The full backup of one group or shard, within a file.</summary>
/// <param name="File">The name of the file.</param>
/// <param name="Record">What it covers.</param>
/// <param name="Start">Where it begins in the file.</param>
/// <param name="Length">The number of its bytes.</param>
internal sealed record StoredBackup(string File, LedgerSnapshot Record, long Start, long Length)
{
    public const string Extension = ".raft";

    public long Index => Record.Snapshot.Index;

    public long History => CursorOf(Record).History;

    /// <summary>The last entry of a backup.</summary>
    public static LogCursor CursorOf(LedgerSnapshot record) => new(
        record.History is { } known ? HistoryIdentity.NameOf(known.Id, record.Snapshot.Configuration.Epoch) : 0,
        record.Snapshot.Index);

    /// <summary>The backup in a file, or one for each shard of a set. It does not check their images.</summary>
    /// <exception cref="InvalidDataException">The file is no backup, or it is damaged.</exception>
    public static List<StoredBackup> AllIn(Stream file, string name) => SetBackup.Begins(file)
        ? [.. SetBackup.Open(file).Parts.Select(part => new StoredBackup(name, part.Record, part.Start, part.Length))]
        : [new(name, Backup.RecordOf(file), 0, file.Length)];

    /// <summary>Opens it and checks all its data. The result owns the file.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public Backup Open(Stream file)
    {
        try
        {
            return Backup.Open(new FileSection(file, Start, Length) { Position = 0 });
        }
        catch (Exception broken)
        {
            file.Dispose();
            if (broken is InvalidDataException)
                throw new InvalidDataException(
                    $"{File}: {broken.Message}. To begin at an earlier backup, move it out of the folder", broken);
            throw;
        }
    }
}
