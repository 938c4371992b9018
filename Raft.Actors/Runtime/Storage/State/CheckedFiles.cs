using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using SQLitePCL;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Actors.Storage.State;

/// <summary>
/// A layer between SQLite and its files (https://www.sqlite.org/vfs.html) that compares each page with its
/// <see cref="PageChecksums"/> before SQLite sees it. So a damaged page of an index cannot hide a key.
/// </summary>
internal static class CheckedFiles
{
    private const int SystemFunctions = 16;
    private const int MainFile = 0x100, LogFile = 0x80000;      // SQLITE_OPEN_MAIN_DB, SQLITE_OPEN_WAL
    private const int NormalSync = 2;                           // SQLITE_SYNC_NORMAL

    /// <summary>A commit of scattered rows can write a gigabyte: see <see cref="SyncedInSteps"/>.</summary>
    private const int SyncEveryBytes = 8 << 20;

    private static readonly ConcurrentDictionary<nint, OpenFile> Files = new();
    private static readonly ConcurrentDictionary<nint, Lazy<FileMethods>> Tables = new();

    // SQLite calls these for as long as the process runs.
    private static readonly OpenCall OnOpen = Open;
    private static readonly CloseCall OnClose = Close;
    private static readonly TransferCall OnRead = Read, OnWrite = Write;
    private static readonly TruncateCall OnTruncate = Truncate;
    private static readonly Lazy<Library?> Native = new(Register);

    [ThreadStatic]
    private static DatabaseChecksums? _opening;

    [ThreadStatic]
    private static byte[]? _page;

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int OpenCall(nint system, nint name, nint file, int flags, nint flagsOut);

    /// <summary>Whether pages are checked: see <see cref="Connect"/>.</summary>
    public static bool IsAvailable => Native.Value is not null;

    /// <summary>
    /// Opens a connection. If the application has chosen another SQLite, and that hides its functions, the pages are
    /// not checked.
    /// </summary>
    public static int Connect(string file, int flags, DatabaseChecksums checksums, out sqlite3 handle)
    {
        _opening = checksums;
        try
        {
            return raw.sqlite3_open_v2(file, out handle, flags, Native.Value?.Name);
        }
        finally
        {
            _opening = null;
        }
    }

    private static Library? Register()
    {
        Batteries_V2.Init();
        if (SqliteFunctions.OfProcess() is not { } sqlite)
            return null;
        var usual = sqlite.FindSystem(0);
        if (usual == 0 || Marshal.ReadInt32(usual) < StructureVersion)
            return null;
        // Three numbers, then the next system, the name, the system's own data, and the functions.
        var next = ((3 * sizeof(int)) + nint.Size - 1) / nint.Size;
        var own = CopyOf(usual, next + 3 + SystemFunctions);
        // A process can load this assembly several times. With one name, the last copy would get the files of all.
        var name = $"raft-checked-{own:x}";
        Marshal.WriteIntPtr(own, (next + 1) * nint.Size, Marshal.StringToCoTaskMemUTF8(name));
        var found = new Library(name, usual, Swap(own, next + 3, OnOpen), sqlite.DatabaseOf);
        return sqlite.RegisterSystem(own, 0) == raw.SQLITE_OK ? found : null;
    }

    private static int Open(nint system, nint name, nint file, int flags, nint flagsOut)
    {
        var native = Native.Value!;
        var code = native.Open(native.Usual, name, file, flags, flagsOut);
        var database = (flags & MainFile) != 0 ? _opening
            : (flags & LogFile) != 0 ? Files.GetValueOrDefault(native.DatabaseOf(name))?.Database
            : null;
        if (code != raw.SQLITE_OK || database is null || !HasAllFunctions(file))
            return code;
        var methods = Tables.GetOrAdd(
            Marshal.ReadIntPtr(file),
            usual => new(() => new FileMethods(usual, OnClose, OnRead, OnWrite, OnTruncate))).Value;
        Files[file] = new OpenFile(methods, database, (flags & MainFile) != 0 ? database.Main : database.Log);
        Marshal.WriteIntPtr(file, methods.Table);
        return code;
    }

    private static int Close(nint file) =>
        Files.TryRemove(file, out var open) ? open.Usual.Close(file) : raw.SQLITE_OK;

    private static int Read(nint file, nint bytes, int length, long offset)
    {
        var (usual, _, pages) = Files[file];
        var code = usual.Read(file, bytes, length, offset);
        // SQLite reads the file's header without a lock, and reads it again with its page.
        if (code != raw.SQLITE_OK || pages.PageWith(offset, length) is not { } start
            || (length == pages.PageBytes ? pages.IsSound(start, Managed(bytes, length)) : start == 0))
            return code;
        if (length < pages.PageBytes && ReadPage() == raw.SQLITE_OK)
            return code;
        lock (pages.Writing)
            return ReadPage();

        int ReadPage()
        {
            var page = Marshal.AllocHGlobal(pages.PageBytes);
            try
            {
                if (usual.Read(file, page, pages.PageBytes, start) is not raw.SQLITE_OK and var failed)
                    return failed;
                if (!pages.IsSound(start, Managed(page, pages.PageBytes)))
                    return raw.SQLITE_CORRUPT;
                Marshal.Copy(_page!, (int)(offset - start), bytes, length);
                return raw.SQLITE_OK;
            }
            finally
            {
                Marshal.FreeHGlobal(page);
            }
        }
    }

    private static int Write(nint file, nint bytes, int length, long offset)
    {
        var open = Files[file];
        var (usual, _, pages) = open;
        if ((open.UnsyncedBytes += length) > SyncEveryBytes)
        {
            open.UnsyncedBytes = 0;
            if (usual.Sync(file, NormalSync) is not raw.SQLITE_OK and var failed)
                return failed;
        }

        lock (pages.Writing)
        {
            var code = usual.Write(file, bytes, length, offset);
            if (code == raw.SQLITE_OK && length == pages.PageBytes && pages.PageWith(offset, length) is not null)
                pages.Wrote(offset, Managed(bytes, length));
            else
                pages.Forget(offset, offset + length);
            return code;
        }
    }

    private static int Truncate(nint file, long length)
    {
        var (usual, _, pages) = Files[file];
        pages.Forget(length, long.MaxValue);
        return usual.Truncate(file, length);
    }

    private static ReadOnlySpan<byte> Managed(nint bytes, int length)
    {
        if (_page is null || _page.Length < length)
            _page = new byte[length];
        Marshal.Copy(bytes, _page, 0, length);
        return _page.AsSpan(0, length);
    }

    private sealed record Library(string Name, nint Usual, OpenCall Open, SqliteFunctions.FindCall DatabaseOf);

    private sealed record OpenFile(FileMethods Usual, DatabaseChecksums Database, PageChecksums Pages)
    {
        public long UnsyncedBytes { get; set; }
    }
}
