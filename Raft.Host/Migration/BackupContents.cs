using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Migration;

/// <summary>What a backup or a snapshot of etcd has.</summary>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="Bytes">The bytes of all keys and values.</param>
/// <param name="Leases">The number of leases.</param>
/// <param name="Users">The number of users.</param>
/// <param name="Roles">The number of roles.</param>
internal sealed record BackupContents(long Revision, long Keys, long Bytes, int Leases, int Users, int Roles)
{
    /// <summary>Counts a snapshot of etcd.</summary>
    public static BackupContents Of(EtcdSnapshot snapshot) => new(
        snapshot.Keys.Revision, snapshot.Keys.Count, snapshot.Keys.DataBytes, snapshot.Keys.Leases.Count,
        snapshot.Users.Count.Users, snapshot.Users.Count.Roles);

    /// <summary>Counts the backup of a key-value store. Returns null for that of another kind of group.</summary>
    /// <exception cref="InvalidDataException">It is that of a store, which this program cannot read.</exception>
    public static BackupContents? OfStore(Backup backup, StepProgress progress)
    {
        try
        {
            return Of(backup, progress);
        }
        catch (InvalidDataException) when (backup.Group is not null || !IsOfStore(backup))
        {
            return null;
        }
    }

    /// <summary>The group of a backup that is not the store's, as a part of a sentence.</summary>
    public static string GroupOf(Backup backup) =>
        backup.Group is { } name ? $"the embedded group {name}" : "an embedded group";

    /// <summary>Reads the image of a backup, with the memory for one item.</summary>
    /// <exception cref="InvalidDataException">It is not an image that this program reads.</exception>
    public static BackupContents Of(Backup backup, StepProgress progress)
    {
        var users = UsersOf(backup);
        var (keys, bytes) = (0L, 0L);
        progress.Begin("reading the keys", backup.Image.Length);
        // The image is a part of a file, and its numbers are read byte by byte.
        var (revision, leases) = KeyValueImage.Read(
            new BufferedStream(backup.Image), reader => KeyValueImageReader.Scan(reader, item =>
            {
                (keys, bytes) = (keys + 1, bytes + item.DataBytes);
                progress.Add(item.SizeBytes);
            }));
        var header = backup.Snapshot.Snapshot;
        revision ??= VersionedStore.RevisionOf(
            header.Configuration.PositionAt(header.Index),
            header.LastChange);
        return new(revision.Value, keys, bytes, leases, users.Count, users.Roles.Count());
    }

    /// <summary>Reads the users of a backup. Its image is at the keys afterwards.</summary>
    /// <exception cref="InvalidDataException">It is not an image that this program reads.</exception>
    public static UserList UsersOf(Backup backup)
    {
        if (backup.Configuration.Level > HostMachine.KnownLevel)
            throw new InvalidDataException(
                $"the backup needs the feature level {backup.Configuration.Level}, and this program knows levels up "
                + $"to {HostMachine.KnownLevel}. Use the version that wrote it, or a newer one");
        return HostImage.UsersOf(backup);
    }

    /// <summary>The numbers, as a part of a sentence.</summary>
    public string InWords() =>
        $"{Counted(Keys, "key")} of {Bytes} bytes at revision {Revision}, {Counted(Leases, "lease")}, "
        + $"{Counted(Users, "user")} and {Counted(Roles, "role")}";

    /// <summary>
    /// Whether a backup is of a journal for persistent actors, whose images begin with three letters.
    /// </summary>
    public static bool IsOfJournal(Backup backup) => StartOf(backup).AsSpan().StartsWith("JNL"u8);

    /// <summary>Whether the backup of a store has parts before its keys, which only this program reads.</summary>
    public static bool HasMoreThanKeys(Backup backup) =>
        StartOf(backup)[0] is not (KeyValueImageReader.WithoutHistory or KeyValueImageReader.WithHistory);

    /// <summary>Whether a backup that does not name its group begins as that of a store.</summary>
    private static bool IsOfStore(Backup backup) =>
        backup.Configuration.Level < TypedBytes.LevelBase && HostImage.Begins(StartOf(backup));

    private static byte[] StartOf(Backup backup)
    {
        backup.Image.Position = 0;
        Actors.Driver.Applier.SkipHead(backup.Image);
        var start = new byte[TypedBytes.JsonStart.Length];
        backup.Image.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return start;
    }

    private static string Counted(long count, string thing) => $"{count} {thing}{(count == 1 ? "" : "s")}";
}
