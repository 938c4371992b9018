using Raft.Actors.Machines;
using Raft.Actors.Offline;

namespace Raft.Specs.InProcess.Fixtures;

/// <summary>What <c>raft restore --history</c> needs for a backup that may be the wrong one.</summary>
internal static class BackupHistory
{
    public static string Of(string file, string shard)
    {
        using var stream = File.OpenRead(file);
        var part = StoredBackup.AllIn(stream, file).Single(one => Actors.Client.Backup.GroupOf(one.Record) == shard);
        return BackupOrigin.Of(part.Record).HistoryOrUnknown;
    }
}
