using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>The calls for files that .NET lacks, or whose failure it does not report.</summary>
internal static class NativeFiles
{
    // errno. EWOULDBLOCK and ENOTSUP differ between Linux and the BSDs.
    private const int NoEntry = 2, Interrupted = 4, NoAccess = 13, NoFolder = 20, Invalid = 22, NoSuchControl = 25;
    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;
    private static readonly int NotSupported = OperatingSystem.IsLinux() ? 95 : 45;

    private const int CurrentFolder = -100, StatusWords = 64;   // AT_FDCWD, and the size of struct statx
    private const int WantsInode = 0x100, Inode = 8, Device = 34;       // STATX_INO, and words of that struct
    private const int FullSync = 51;                            // F_FULLFSYNC
    private const int ExclusiveNow = 2 | 4;                     // LOCK_EX | LOCK_NB
    private const int SharingViolation = unchecked((int)0x80070020);

    /// <summary>Writes a file to the disk. On Unix, <c>Flush(true)</c> of .NET 10 ignores a failure.</summary>
    public static void Sync(FileStream file)
    {
        file.Flush(flushToDisk: OperatingSystem.IsWindows());
        if (!OperatingSystem.IsWindows())
            Sync(file.SafeFileHandle, file.Name);
    }

    /// <summary>Writes the names in a folder to the disk, unless its rights or its file system rule that out.</summary>
    public static void SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Windows.SyncFolder(path);
            return;
        }

        var opened = 0;
        var error = ErrorOf(() => opened = Open(Encoding.UTF8.GetBytes(path + '\0'), 0));
        if (error == NoAccess)
            return;
        Check(error, $"{path} cannot be synced");
        using var folder = new SafeFileHandle(opened, ownsHandle: true);
        Sync(folder, path);
    }

    /// <summary>Renames a file atomically, within its folder.</summary>
    public static void Rename(string from, string to, bool replaces)
    {
        if (OperatingSystem.IsWindows())
            Windows.Rename(from, to, replaces);
        else
            File.Move(from, to, replaces);
    }

    /// <summary>
    /// Opens a file that nobody else can lock, or returns null if somebody has it. On Unix, .NET goes on without its
    /// lock if <c>flock</c> fails, and an environment variable turns it off.
    /// </summary>
    public static FileStream? TryLock(string path)
    {
        FileStream file;
        try
        {
            file = OwnFile.Open(path, FileMode.OpenOrCreate);
        }
        catch (IOException e) when (e.HResult == SharingViolation || e.HResult == WouldBlock)
        {
            return null;
        }

        var error = OperatingSystem.IsWindows() ? 0 : ErrorOf(() => Lock(NumberOf(file.SafeFileHandle), ExclusiveNow));
        if (error == 0)
            return file;
        file.Dispose();
        return error == WouldBlock ? null : throw Failure(error, $"{path} cannot be locked");
    }

    /// <summary>
    /// Gives a file the rights of the one that it will replace. On Linux it also gets that owner, if this process may
    /// set it: root often renews the key of a service.
    /// </summary>
    public static void CopyRights(string from, FileStream to)
    {
        const int UserAndGroup = 0x18, User = 5, Group = 6;
        if (OperatingSystem.IsWindows())
            return;
        if (ReadStatus(from, UserAndGroup, out var status) == 0)
            _ = SetOwner(NumberOf(to.SafeFileHandle), status[User], status[Group]);
        if (File.GetUnixFileMode(from) is var mode && mode != File.GetUnixFileMode(to.SafeFileHandle))
            File.SetUnixFileMode(to.SafeFileHandle, mode);
    }

    /// <summary>The identity of all files where the system tells none.</summary>
    public static UInt128 AnyIdentity => 1;

    /// <summary>
    /// The device and the inode of a file, or null if there is none. It follows links, and does not open the file,
    /// because closing it would release SQLite's locks. Without <c>statx</c>, all files have the same identity.
    /// </summary>
    public static UInt128? IdentityOf(string path) => ReadStatus(path, WantsInode, out var status) switch
    {
        NoEntry or NoFolder => null,
        0 => new UInt128(PairAt(status, Device), PairAt(status, Inode)),
        _ => Followed(path).Exists ? (UInt128?)AnyIdentity : null,
    };

    /// <summary>The file itself, or the target if it is a link.</summary>
    public static FileSystemInfo Followed(string path) => new FileInfo(path) is var file && file.LinkTarget is null
        ? file
        : file.ResolveLinkTarget(returnFinalTarget: true)!;

    /// <summary>Calls <c>statx</c>. Returns its errno, or 0.</summary>
    private static int ReadStatus(string path, uint wanted, out uint[] status)
    {
        var (name, words) = (Encoding.UTF8.GetBytes(path + '\0'), status = new uint[StatusWords]);
        try
        {
            return OperatingSystem.IsLinux()
                ? ErrorOf(() => Status(CurrentFolder, name, 0, wanted, words))
                : NotSupported;
        }
        catch (EntryPointNotFoundException)
        {
            return NotSupported;                // musl has statx since 1.2.5
        }
    }

    private static ulong PairAt(uint[] status, int word) => ((ulong)status[word + 1] << 32) | status[word];

    private static void Sync(SafeFileHandle file, string path)
    {
        // On macOS fsync leaves the data in the cache of the disk, but not every file system has the stronger call.
        var error = OperatingSystem.IsMacOS() ? ErrorOf(() => Control(NumberOf(file), FullSync)) : NotSupported;
        if (IsUnsupported(error))
            error = ErrorOf(() => Sync(NumberOf(file)));
        GC.KeepAlive(file);
        if (!IsUnsupported(error))
            Check(error, $"{path} cannot be synced");

        static bool IsUnsupported(int error) => error is Invalid or NoSuchControl || error == NotSupported;
    }

    private static int NumberOf(SafeFileHandle file) => (int)file.DangerousGetHandle();

    /// <summary>Makes a call until no signal interrupts it. Returns its errno, or 0.</summary>
    private static int ErrorOf(Func<int> call)
    {
        while (call() < 0)
        {
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error)
                return error;
        }

        return 0;
    }

    private static void Check(int error, string what)
    {
        if (error != 0)
            throw Failure(error, what);
    }

    private static IOException Failure(int error, string what) =>
        new($"{what}: {Marshal.GetPInvokeErrorMessage(error)}");

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int Sync(int file);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(int file, int command);

    [DllImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static extern int Lock(int file, int operation);

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static extern int Status(int folder, byte[] path, int flags, uint wanted, [Out] uint[] status);

    [DllImport("libc", EntryPoint = "fchown")]
    private static extern int SetOwner(int file, uint user, uint group);

    private static class Windows
    {
        private const uint Write = 0x40000000, ShareAll = 7, Existing = 3, BackupSemantics = 0x02000000;
        private const uint ReplaceExisting = 1, WriteThrough = 8;
        private const int InvalidFunction = 1, AccessDenied = 5, InvalidHandle = 6, InUse = 32, Unsupported = 50;
        private const int InvalidParameter = 87;

        // NTFS flushes a folder that is open for writing. Windows does not promise that, and shares refuse it.
        public static void SyncFolder(string path)
        {
            using var folder = Open(Long(path), Write, ShareAll, 0, Existing, BackupSemantics, 0);
            if ((folder.IsInvalid || !Flush(folder)) && Marshal.GetLastPInvokeError() is var error
                and not (InvalidFunction or AccessDenied or InvalidHandle or InUse or Unsupported or InvalidParameter))
                throw Failure(error, $"{path} cannot be synced");
        }

        public static void Rename(string from, string to, bool replaces)
        {
            if (!Move(Long(from), Long(to), WriteThrough | (replaces ? ReplaceExisting : 0)))
                throw Failure(Marshal.GetLastPInvokeError(), $"{from} cannot be renamed to {to}");
        }

        /// <summary>The form of a path that may have more than 260 characters.</summary>
        private static string Long(string path) => Path.GetFullPath(path) switch
        {
            ['\\', '\\', '?' or '.', '\\', ..] and var device => device,
            ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
            var local => $@"\\?\{local}",
        };

        [DllImport("kernel32", EntryPoint = "CreateFileW", CharSet = CharSet.Unicode, SetLastError = true)]
        private static extern SafeFileHandle Open(
            string path, uint access, uint share, nint security, uint disposition, uint flags, nint template);

        [DllImport("kernel32", EntryPoint = "FlushFileBuffers", SetLastError = true)]
        private static extern bool Flush(SafeFileHandle file);

        [DllImport("kernel32", EntryPoint = "MoveFileExW", CharSet = CharSet.Unicode, SetLastError = true)]
        private static extern bool Move(string from, string to, uint flags);
    }
}
