using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Raft.Actors.Storage.State;
using SQLitePCL;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Actors.Storage;

/// <summary>
/// Writes the pages of a commit to the write-ahead log with few system calls. SQLite makes two for each page, and each
/// group in a transaction adds a page. Every call also wakes the file watchers of the folder.
/// </summary>
/// <remarks>
/// For the time of one commit, this class replaces the functions of the open log
/// (https://www.sqlite.org/c3ref/io_methods.html). It collects adjacent writes. Any other use of the file, which is
/// normally the sync, first writes them and puts the usual functions back. SQLite shows a commit to readers only after
/// that sync (<c>walFrames</c> in wal.c), and fails the commit if the sync returns an error.
/// </remarks>
internal sealed class CombinedWrites
{
    /// <summary>On Unix, SQLite writes less than 128 KiB in a call. A page has at most 64 KiB.</summary>
    private const int MostBytes = 124 << 10;

    private const int JournalPointer = 28;      // SQLITE_FCNTL_JOURNAL_POINTER

    private static readonly Lazy<SqliteFunctions?> Sqlite = new(SqliteFunctions.OfProcess);

    // SQLite may call the functions of a table for as long as the process runs.
    private static readonly ConcurrentDictionary<nint, Lazy<CombinedWrites>> Tables = new();

    [ThreadStatic]
    private static Collected? _ofThread;

    private readonly List<Delegate> _kept = [];
    private readonly nint _usualTable, _table;
    private readonly TransferCall _read, _write;
    private readonly TruncateCall _truncate;
    private readonly SyncCall _sync;
    private readonly SizeCall _size;

    private CombinedWrites(nint usual)
    {
        (_usualTable, _table) = (usual, CopyOf(usual, FileMethods.Words));
        (_read, _write) = (Replace<TransferCall>(2, Read), Replace<TransferCall>(3, Write));
        (_truncate, _sync) = (Replace<TruncateCall>(4, Truncate), Replace<SyncCall>(5, Sync));
        _size = Replace<SizeCall>(6, Size);
    }

    /// <summary>
    /// Runs a commit. Its writes stay as they are if the database has no log, or if the application's own SQLite hides
    /// its functions.
    /// </summary>
    public static void Commit(sqlite3 database, Action commit)
    {
        nint log = 0;
        if (Sqlite.Value?.Control(database, 0, JournalPointer, ref log) != raw.SQLITE_OK || !HasAllFunctions(log))
        {
            commit();
            return;
        }

        var layer = Tables.GetOrAdd(Marshal.ReadIntPtr(log), static usual => new(() => new(usual))).Value;
        var collected = _ofThread ??= new();
        collected.File = log;
        Marshal.WriteIntPtr(log, layer._table);
        try
        {
            commit();
            if (collected.Length > 0)
                throw new InvalidOperationException("SQLite has committed a transaction without a sync of its log");
        }
        finally
        {
            collected.Length = 0;               // of a commit that has failed
            layer.End(log);
        }
    }

    private T Replace<T>(int word, T function)
        where T : Delegate
    {
        _kept.Add(function);
        return Swap(_table, word, function);
    }

    private int Write(nint file, nint bytes, int length, long offset)
    {
        if (_ofThread is not { } collected || collected.File != file)
            return _write(file, bytes, length, offset);
        if ((offset != collected.Offset + collected.Length || collected.Length + length > MostBytes)
            && Flush(collected) is not raw.SQLITE_OK and var failed)
            return failed;
        if (length > MostBytes)
            return _write(file, bytes, length, offset);
        if (collected.Length == 0)
            collected.Offset = offset;
        Marshal.Copy(bytes, collected.Bytes, collected.Length, length);
        collected.Length += length;
        return raw.SQLITE_OK;
    }

    private int Sync(nint file, int flags) =>
        End(file) is not raw.SQLITE_OK and var failed ? failed : _sync(file, flags);

    private int Read(nint file, nint bytes, int length, long offset) =>
        End(file) is not raw.SQLITE_OK and var failed ? failed : _read(file, bytes, length, offset);

    private int Truncate(nint file, long length) =>
        End(file) is not raw.SQLITE_OK and var failed ? failed : _truncate(file, length);

    private int Size(nint file, nint size) =>
        End(file) is not raw.SQLITE_OK and var failed ? failed : _size(file, size);

    private int End(nint file)
    {
        if (_ofThread is not { } collected || collected.File != file)
            return raw.SQLITE_OK;
        if (Marshal.ReadIntPtr(file) == _table)
            Marshal.WriteIntPtr(file, _usualTable);
        var code = Flush(collected);
        collected.File = 0;
        return code;
    }

    private int Flush(Collected collected)
    {
        (var length, collected.Length) = (collected.Length, 0);
        return length == 0 ? raw.SQLITE_OK : _write(
            collected.File, Marshal.UnsafeAddrOfPinnedArrayElement(collected.Bytes, 0), length, collected.Offset);
    }

    /// <summary>The writes that the file has not got yet.</summary>
    private sealed class Collected
    {
        public byte[] Bytes { get; } = GC.AllocateUninitializedArray<byte>(MostBytes, pinned: true);

        public nint File { get; set; }

        public long Offset { get; set; }

        public int Length { get; set; }
    }
}
