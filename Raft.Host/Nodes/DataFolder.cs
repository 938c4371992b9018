using Raft.Actors.Driver;
using Raft.Actors.Storage;
using Raft.Host.Configuration;

namespace Raft.Host.Nodes;

/// <summary>
/// A node's own folder: its journal, its snapshots and a lock against other processes. The operating system releases
/// the lock when the process ends, also after a crash.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    private const long LeastBytes = 1 << 20;

    // A node that looks at its siblings holds their locks for a moment.
    private static readonly TimeSpan LongestLook = TimeSpan.FromMilliseconds(100);

    private readonly FileLock _lock;

    private DataFolder(string path, FileLock @lock)
    {
        Path = path;
        _lock = @lock;
    }

    /// <summary>The folder.</summary>
    public string Path { get; }

    /// <summary>The journal's file.</summary>
    public string Journal => System.IO.Path.Combine(Path, "journal.db");

    /// <summary>
    /// The snapshots' file. It is not the journal's, so that a large snapshot does not delay an entry.
    /// </summary>
    public string Snapshots => System.IO.Path.Combine(Path, "snapshots.db");

    /// <summary>The file with the addresses of the group's members: see <see cref="MemberFile"/>.</summary>
    public string Members => System.IO.Path.Combine(Path, "members");

    /// <summary>The file that exists while clients need tokens: see <see cref="Users.UserView"/>.</summary>
    internal string NeedsTokens => System.IO.Path.Combine(Path, "needs-tokens");

    /// <summary>
    /// An addition to an error message when the disk is almost full; otherwise empty. The journal does not always
    /// report a full disk itself: it may only report the transaction that it could not undo afterwards.
    /// </summary>
    public static string Shortage(string path)
    {
        try
        {
            var left = new DriveInfo(System.IO.Path.GetFullPath(path)).AvailableFreeSpace;
            return left < LeastBytes
                ? $". The disk is full ({left} bytes are free in {path}): free some space, then start the node again"
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return "";
        }
    }

    /// <summary>The size of all files in the folder.</summary>
    internal long Bytes() => new DirectoryInfo(Path)
        .EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true })
        .Sum(file => file.Exists ? file.Length : 0);

    /// <summary>
    /// The data of a group in the folders beside a node's own. The store files each node's folder under its name, so a
    /// renamed node gets a new folder beside its data. Folders that a running node holds belong to that node.
    /// </summary>
    /// <param name="path">The full path of the node's folder.</param>
    /// <param name="node">
    /// Its name. A folder with another name was set by hand, and its neighbours mean nothing.
    /// </param>
    /// <param name="group">Its group.</param>
    internal static IEnumerable<StoredNode> Beside(string path, string node, string group)
    {
        if (new DirectoryInfo(path) is not { Parent: { Exists: true } parent } own || own.Name != node)
            yield break;
        var siblings = parent.EnumerateDirectories("*", new EnumerationOptions { AttributesToSkip = 0 })
            .Where(one => one.Name != node).OrderBy(one => one.Name, StringComparer.Ordinal);
        foreach (var sibling in siblings)
        {
            if (!File.Exists(System.IO.Path.Combine(sibling.FullName, "journal.db"))
                || StoredNodes.In(sibling.FullName).List(group) is not [_, ..] found || IsHeld(sibling.FullName))
                continue;
            foreach (var one in found)
                yield return one with { Sibling = sibling.Name };
        }
    }

    /// <summary>Throws if another process uses the folder. Changes nothing.</summary>
    /// <exception cref="UsageException">Another process uses it.</exception>
    public static void RefuseIfInUse(string path)
    {
        if (File.Exists(LockFile(path)))
            Lock(path).Dispose();
    }

    /// <summary>Throws if the folder's journal is a link. Changes nothing.</summary>
    /// <exception cref="UsageException">It is.</exception>
    internal static void RefuseIfLinked(string path)
    {
        if (JournalMove.RefusalOf(System.IO.Path.GetFullPath(System.IO.Path.Combine(path, "journal.db"))) is { } move)
            throw new UsageException(move);
    }

    /// <summary>Locks the folder, and creates it if it does not exist.</summary>
    /// <exception cref="UsageException">Another process uses it, or it cannot be created.</exception>
    public static DataFolder Open(string path)
    {
        RefuseIfLinked(path);
        UnlockedJournal.RefuseIfOpen(path);
        try
        {
            DurableFile.MakePrivateFolder(path);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, broken);
        }

        var folder = new DataFolder(path, Lock(path));
        try
        {
            // SQLite gives its other files the permissions of the database.
            // A journal that is missing beside snapshots must stay so, for the node to notice.
            if (OpenedFile.Exists(folder.Journal)
                || new FileInfo(folder.Snapshots) is not { Exists: true, Length: > 0 })
                DurableFile.Create(folder.Journal);
            DurableFile.Create(folder.Snapshots);
            return folder;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            folder.Dispose();
            throw Unusable(path, broken);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    private static bool IsHeld(string path)
    {
        try
        {
            return FileLock.IsHeld(LockFile(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;                       // nothing shows that a node runs there
        }
    }

    private static FileLock Lock(string path)
    {
        try
        {
            SpinWait.SpinUntil(() => !FileLock.IsHeld(LockFile(path)), LongestLook);
            return FileLock.Take(LockFile(path));
        }
        catch (FileLock.InUseException used)
        {
            throw new UsageException(
                $"{path}: the data folder is {used.Message}: stop it, or use another folder (--data DIR)")
            {
                CanPass = true,
            };
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, broken);
        }
    }

    /// <summary>A full or a read-only disk can be repaired while the node waits. Missing rights need a user.</summary>
    private static UsageException Unusable(string path, Exception broken) => broken is UnauthorizedAccessException
        ? new UsageException(
            $"{path}: {Environment.UserName} may not write to the data folder: chown -R {Environment.UserName} {path}")
        : new UsageException($"{path}: the data folder cannot be used: {broken.Message}") { CanPass = true };

    private static string LockFile(string path) => System.IO.Path.Combine(path, "node.lock");
}
