using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>A file for <see cref="DurableFile.WriteAll"/>.</summary>
/// <param name="Path">Its path. Missing folders are created.</param>
/// <param name="Bytes">Its content.</param>
/// <param name="IsPrivate">Whether only the owner can read a new file.</param>
/// <param name="Replaces">Whether it may exist.</param>
internal sealed record FileContent(string Path, byte[] Bytes, bool IsPrivate, bool Replaces);

/// <summary>
/// The only way to change a file or a folder that must survive a power failure. When a method returns, the content and
/// the name are on the disk. Each throws an <see cref="IOException"/> if the disk does not confirm that.
/// </summary>
internal static class DurableFile
{
    /// <summary>The ending of a file that is not complete yet.</summary>
    public const string Unfinished = ".part";

    /// <summary>Creates or replaces a file of a node atomically. Only its owner can read a new one.</summary>
    public static void Write(string path, ReadOnlySpan<byte> bytes)
    {
        using var file = new UnfinishedFile(path, replaces: true, isLocked: true);
        file.Stream.Write(bytes);
        file.Publish();
    }

    /// <summary>
    /// Writes several files, or after a failure none. A power failure can leave only some of them, but each is whole.
    /// </summary>
    public static void WriteAll(IReadOnlyCollection<FileContent> files)
    {
        List<UnfinishedFile> parts = [];
        List<(string Path, UnfinishedFile Next, UnfinishedFile? Former)> changes = [];
        Stack<Action> undo = [];
        try
        {
            foreach (var folder in files.Select(file => FolderOf(file.Path)).Distinct())
                MakeFolder(folder, isPrivate: false, made => undo.Push(() => Directory.Delete(made)));
            foreach (var file in files)
            {
                // A disk that has begun to fail its syncs would take no copy of the former content any more.
                var (next, former) = (PartOf(file), File.Exists(file.Path) ? PartOf(file) : null);
                next.Stream.Write(file.Bytes);
                next.Close();
                former?.Stream.Write(File.ReadAllBytes(file.Path));
                former?.Close();
                changes.Add((file.Path, next, former));
            }

            foreach (var (path, next, former) in changes)
            {
                if (former is not null)
                    undo.Push(former.Publish);
                next.Publish();
                if (former is null)
                    undo.Push(() => Delete(path));
            }
        }
        catch
        {
            while (undo.TryPop(out var step))
                Attempt(step);
            throw;
        }
        finally
        {
            parts.ForEach(part => part.Dispose());
        }

        UnfinishedFile PartOf(FileContent file)
        {
            var part = new UnfinishedFile(file.Path, file.Replaces, file.IsPrivate);
            parts.Add(part);
            undo.Push(part.Dispose);
            return part;
        }
    }

    /// <summary>Deletes the parts that killed writers have left, as far as it can.</summary>
    /// <param name="path">Their final path. Its last name may have wildcards.</param>
    public static void DeleteAbandoned(string path) => Attempt(() =>
    {
        var (name, exactly) = (Path.GetFileName(path), new EnumerationOptions { MatchType = MatchType.Simple });
        foreach (var part in Directory.GetFiles(FolderOf(path), $"{name}.????????{Unfinished}", exactly))
        {
            // A writer has closed its part for a moment before it renames it.
            if (File.GetLastWriteTimeUtc(part) > DateTime.UtcNow.AddMinutes(-1))
                continue;
            Attempt(() =>
            {
                OwnFile.Open(part, FileMode.Open).Dispose();    // fails while its writer has it open
                File.Delete(part);
            });
        }
    });

    /// <summary>Creates an empty file for its owner only. One that exists must be writable, and is kept.</summary>
    public static void Create(string path)
    {
        using var file = OwnFile.Open(path, FileMode.OpenOrCreate, FileShare.ReadWrite);
        if (file.Length == 0)
            Complete(file);
    }

    /// <summary>Writes what a file has so far to the disk. It is not durable before <see cref="Complete"/>.</summary>
    public static void WriteOut(FileStream file) => NativeFiles.Sync(file);

    /// <summary>Makes a file durable that was written under its final name, and that nothing refers to yet.</summary>
    public static void Complete(FileStream file)
    {
        NativeFiles.Sync(file);
        SyncFolderOf(file.Name);
    }

    /// <summary>
    /// Makes all that a file shows durable. After a failed fsync, Linux takes the pages for written, so that a second
    /// one does nothing unless they are written again. Nobody may write the file meanwhile.
    /// </summary>
    public static void Rewrite(string path)
    {
        using var file = OwnFile.Open(path, FileMode.Open, FileShare.ReadWrite | FileShare.Delete);
        var buffer = new byte[64 << 10];
        for (long at = 0, read; (read = RandomAccess.Read(file.SafeFileHandle, buffer, at)) > 0; at += read)
            RandomAccess.Write(file.SafeFileHandle, buffer.AsSpan(0, (int)read), at);
        Complete(file);
    }

    /// <summary>Puts a closed file, whose content is durable, in the place of another one in its folder.</summary>
    public static void Replace(string path, string next)
    {
        NativeFiles.Rename(next, path, replaces: true);
        SyncFolderOf(path);
    }

    /// <summary>Copies a file in the place of one of a node. Only its owner can read a new copy.</summary>
    public static void Copy(string from, string to)
    {
        using var source = new FileStream(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var copy = new UnfinishedFile(to, replaces: true, isLocked: true);
        source.CopyTo(copy.Stream);
        copy.Publish();
    }

    /// <summary>Deletes a file, if there is one.</summary>
    public static void Delete(string path)
    {
        if (!File.Exists(path))
            return;
        File.Delete(path);
        SyncFolderOf(path);
    }

    /// <summary>Creates a folder, and restricts an existing one as far as this process can.</summary>
    /// <remarks>A volume may belong to another user. The files in it are private all the same.</remarks>
    public static void MakePrivateFolder(string path)
    {
        MakeFolder(path);
        _ = OwnFile.Restrict(path);
    }

    /// <summary>Creates a folder and its missing parents. The rights of an existing one do not change.</summary>
    /// <param name="path">The folder.</param>
    /// <param name="isPrivate">Whether only its owner can use it. Parents get the usual rights.</param>
    public static void MakeFolder(string path, bool isPrivate = true) => MakeFolder(path, isPrivate, _ => { });

    /// <summary>Moves a folder. To another file system it copies all files before it deletes any.</summary>
    public static void MoveFolder(string from, string to)
    {
        try
        {
            Directory.Move(from, to);
        }
        catch (IOException)
        {
            CopyFolder(from, to);
            Directory.Delete(from, recursive: true);
        }

        SyncFolderOf(to);
        SyncFolderOf(from);
    }

    /// <summary>Copies a folder with its content. Only its owner can use the copy.</summary>
    public static void CopyFolder(string from, string to)
    {
        MakeFolder(to);
        foreach (var inner in Directory.GetDirectories(from))
            CopyFolder(inner, Path.Combine(to, Path.GetFileName(inner)));
        foreach (var file in Directory.GetFiles(from))
            Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    /// <summary>Deletes a folder with its content, if there is one.</summary>
    public static void DeleteFolder(string path)
    {
        if (!Directory.Exists(path))
            return;
        Directory.Delete(path, recursive: true);
        SyncFolderOf(path);
    }

    private static void MakeFolder(string path, bool isPrivate, Action<string> made)
    {
        if (Directory.Exists(path))
        {
            // A process may have been killed between the creation and its sync. Usually the folder is old, and its
            // parent may be on a read-only disk.
            Attempt(() => SyncFolderOf(path));
            return;
        }

        if (FolderOf(path) is var parent && parent != Path.GetFullPath(path))
            MakeFolder(parent, isPrivate: false, made);
        if (isPrivate)
            OwnFile.MakeFolder(path);
        else
            Directory.CreateDirectory(path);
        made(path);
        SyncFolderOf(path);
    }

    private static void SyncFolderOf(string path) => NativeFiles.SyncFolder(FolderOf(path));

    /// <summary>The folder of a path. That of a root is the root.</summary>
    private static string FolderOf(string path) =>
        Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) ?? Path.GetFullPath(path);

    /// <summary>Cleans up after a failure, which a second one must not hide.</summary>
    private static void Attempt(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller reports the first one.
        }
    }

    /// <summary>A file that gets its name when it is whole. Without <see cref="Publish"/> it leaves no trace.</summary>
    internal sealed class UnfinishedFile : IDisposable
    {
        private readonly string _path, _part;
        private readonly bool _isNew;
        private bool _isClosed;

        /// <param name="path">The final name.</param>
        /// <param name="replaces">Whether it may exist. The rights of that file stay, and so does a link to it.</param>
        /// <param name="isPrivate">Whether only the owner can read a new file.</param>
        /// <param name="isLocked">
        /// Whether a <see cref="NodeLock"/> rules out other writers. Otherwise each needs a part of its own, or one
        /// would publish what another has half written.
        /// </param>
        /// <param name="share">Lets SQLite write the part, whose name is that of the <see cref="Stream"/>.</param>
        public UnfinishedFile(
            string path, bool replaces, bool isPrivate = true, bool isLocked = false, FileShare share = FileShare.None)
        {
            _isNew = !File.Exists(path);
            if (!_isNew && !replaces)
                throw new IOException($"{path} already exists");
            _path = _isNew ? path : new FileInfo(path).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? path;
            _part = isLocked ? _path + Unfinished : $"{_path}.{Guid.NewGuid().ToString("n")[..8]}{Unfinished}";
            if (isLocked)
                File.Delete(_part);
            else
                DeleteAbandoned(_path);
            Stream = isPrivate || !_isNew
                ? OwnFile.Open(_part, FileMode.CreateNew, share)
                : new FileStream(_part, FileMode.CreateNew, FileAccess.ReadWrite, share);
        }

        /// <summary>The content. It can be written and read, and can seek.</summary>
        public FileStream Stream { get; }

        /// <summary>Syncs the content and closes the file, because Windows does not rename an open one.</summary>
        public void Close()
        {
            if (_isClosed)
                return;
            if (!_isNew)
                NativeFiles.CopyRights(_path, Stream);
            NativeFiles.Sync(Stream);
            Stream.Dispose();
            _isClosed = true;
        }

        /// <summary>Gives the file its name. After a failure a new file does not exist.</summary>
        public void Publish()
        {
            Close();
            NativeFiles.Rename(_part, _path, replaces: !_isNew);
            try
            {
                SyncFolderOf(_path);
            }
            catch (IOException) when (_isNew)
            {
                Attempt(() => Delete(_path));
                throw;
            }
        }

        public void Dispose()
        {
            Attempt(Stream.Dispose);            // on a full disk it fails to write its buffer
            if (File.Exists(_part))
                Attempt(() => File.Delete(_part));
        }
    }
}
