namespace Raft.Actors;

/// <summary>
/// Stores scheduled backups somewhere else than in a folder, such as in object storage. Register it as a service of the
/// host, or set <see cref="RaftSettings.BackupTarget"/>. The schedule is <c>raft.backup.every</c>.
/// </summary>
public interface IRaftBackupTarget
{
    /// <summary>
    /// Stores one backup, which is complete and verified. Pass it to a call that creates the name only with the whole
    /// content, such as Azure's <c>UploadAsync</c> or S3's <c>PutObjectAsync</c>, and return only when it is durable.
    /// An exception becomes the problem <c>backup-failing</c>, and another try follows. Several groups can call this at
    /// once. Deleting old backups is up to you. With <c>raft.backup.log</c> it also gets the log files, whose names end
    /// in <c>.raftlog</c>, even while it stores a backup.
    /// </summary>
    /// <param name="name">A file name with the time and the group: <c>raft-20270131T120000000Z-bank.raft</c>.</param>
    /// <param name="backup">The content. It can seek, and is valid until you return.</param>
    /// <param name="cancel">Is cancelled after <c>raft.backup.timeout</c>, and when the node stops.</param>
    Task Save(string name, Stream backup, CancellationToken cancel);
}
