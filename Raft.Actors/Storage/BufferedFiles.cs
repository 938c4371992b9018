using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Raft.Actors.Storage.State;
using SQLitePCL;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Actors.Storage;

/// <summary>
/// A layer over the two files of a connection that joins adjacent writes and reads. SQLite makes two system calls for
/// each page in a commit, and two more in the checkpoint. The connection must have <c>synchronous = FULL</c>.
/// </summary>
/// <remarks>
/// Bytes may wait only if SQLite syncs them before anyone relies on them, because that call reports a failed write. It
/// does so while it has the writer's lock and gets all other locks: a commit syncs before it shows its frames, and a
/// checkpoint that no reader limits syncs before it records its progress (<c>walCheckpoint</c> in SQLite's
/// <c>wal.c</c>). No other connection changes the log then. At any other time each call passes at once.
/// </remarks>
internal sealed class BufferedFiles
{
    private const int MainFile = 7, LogFile = 28;       // SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER
    private const int WriterLock = 0, Exclusively = 10; // WAL_WRITE_LOCK; SQLITE_SHM_LOCK | SQLITE_SHM_EXCLUSIVE

    // SQLITE_IOCAP_POWERSAFE_OVERWRITE. Without it a commit writes more frames after its sync.
    private const int NeedsNoPadding = 0x1000;

    // A checkpoint reads in the order of the pages. Only those of a large event follow each other in the log for long.
    private const int FramesBeforeReadAhead = 4;

    private static readonly ConcurrentDictionary<nint, OpenFile> Files = new();
    private static readonly Dictionary<nint, Methods> Tables = [];

    // SQLite calls these for as long as the process runs.
    private static readonly CloseCall OnClose = static file =>
        Files.TryRemove(file, out var open) ? open.Usual.Close(file) : raw.SQLITE_OK;

    private static readonly TruncateCall OnTruncate = static (file, length) =>
        Settle(file, out var usual) ?? usual.Truncate(file, length);

    private static readonly SyncCall OnSync = static (file, flags) =>
        Settle(file, out var usual) ?? usual.Sync(file, flags);

    private static readonly SizeCall OnSize = static (file, size) =>
        Settle(file, out var usual) ?? usual.Size(file, size);

    private static readonly TransferCall OnRead = static (file, bytes, length, offset) =>
        Files[file].Layer.Read(file, bytes, length, offset);

    private static readonly TransferCall OnWrite = static (file, bytes, length, offset) =>
        Files[file].Layer.Write(file, bytes, length, offset);

    private static readonly LockCall OnLock = static (file, first, count, flags) =>
        Files[file].Layer.Lock(file, first, count, flags);

    private readonly FileBuffer _unwritten = new(), _readAhead = new();
    private readonly nint _log;
    private bool _isAlone;                      // it has the writer's lock, and no other one was refused
    private int? _failure;                      // SQLite takes those bytes for written, until it gives up the lock
    private (long Offset, int InARow) _nextFrame;

    private BufferedFiles(nint log) => _log = log;

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int SizeCall(nint file, nint size);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int LockCall(nint file, int first, int count, int flags);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int DeviceCall(nint file);

    /// <summary>The end of the last write to the log. A file that is used again can be longer.</summary>
    public long LogBytes { get; private set; }

    /// <summary>Adds the layer to a connection in WAL mode. Returns null if its SQLite or files do not fit.</summary>
    public static BufferedFiles? Over(sqlite3 connection)
    {
        var handle = connection.DangerousGetHandle();
        if (SqliteFunctions.OfProcess() is not { } sqlite
            || sqlite.FileControl(handle, 0, MainFile, out var main) != raw.SQLITE_OK || !HasAllFunctions(main)
            || sqlite.FileControl(handle, 0, LogFile, out var log) != raw.SQLITE_OK || !HasAllFunctions(log))
            return null;
        try
        {
            lock (Tables)
                return Files.GetValueOrDefault(main)?.Layer ?? Add(main, log);      // a shared cache has one layer
        }
        catch (InvalidCastException)
        {
            return null;                        // a layer of the application, with delegates of other types
        }
    }

    private static BufferedFiles? Add(nint main, nint log)
    {
        if ((FunctionOf<DeviceCall>(Marshal.ReadIntPtr(main), 12)(main) & NeedsNoPadding) == 0)
            return null;
        var layer = new BufferedFiles(log);
        foreach (var (file, methods) in ((nint, Methods)[])[(log, MethodsOf(log)), (main, MethodsOf(main))])
        {
            Files[file] = new OpenFile(methods, layer);
            Marshal.WriteIntPtr(file, methods.Table);
        }

        return layer;
    }

    private static Methods MethodsOf(nint file)
    {
        var usual = Marshal.ReadIntPtr(file);
        return Tables.GetValueOrDefault(usual) ?? (Tables[usual] = new Methods(usual));
    }

    private static int? Settle(nint file, out Methods usual)
    {
        (usual, var layer) = Files[file];
        layer._readAhead.Clear();
        return layer.Flush();
    }

    private int Write(nint file, nint bytes, int length, long offset)
    {
        if (file == _log)
        {
            LogBytes = offset + length;
            _readAhead.Clear();
        }

        if (_failure is null && Waits())
            return raw.SQLITE_OK;
        return Flush() ?? (Waits() ? raw.SQLITE_OK : Files[file].Usual.Write(file, bytes, length, offset));

        bool Waits() => _isAlone && _unwritten.TryAdd(file, bytes, length, offset);
    }

    private int Read(nint file, nint bytes, int length, long offset)
    {
        if ((_unwritten.File == file ? Flush() : _failure) is { } failed)
            return failed;
        var usual = Files[file].Usual;
        if (!_isAlone || file != _log)
            return usual.Read(file, bytes, length, offset);
        var inARow = offset == _nextFrame.Offset ? _nextFrame.InARow + 1 : 0;
        _nextFrame = (offset + length + WriteAheadLog.FrameHeaderSize, inARow);
        if (_readAhead.TryCopy(file, bytes, length, offset))
            return raw.SQLITE_OK;
        if (inARow >= FramesBeforeReadAhead && LogBytes > offset + length)
            _readAhead.Read(usual.Read, file, (int)Math.Min(FileBuffer.Capacity, LogBytes - offset), offset);
        return _readAhead.TryCopy(file, bytes, length, offset)
            ? raw.SQLITE_OK
            : usual.Read(file, bytes, length, offset);
    }

    /// <summary>No bytes wait while a lock changes, so none are written when another connection has it.</summary>
    private int Lock(nint file, int first, int count, int flags)
    {
        Settle(file, out var usual);
        var code = usual.Lock(file, first, count, flags);
        if (first == WriterLock)
            (_isAlone, _failure) = (flags == Exclusively, null);
        _isAlone &= code == raw.SQLITE_OK;
        return code;
    }

    /// <summary>Writes the waiting bytes. Returns the code of this failure or an earlier one.</summary>
    private int? Flush()
    {
        if (_unwritten.File is not 0 and var file
            && _unwritten.Write(Files[file].Usual.Write) is not raw.SQLITE_OK and var code)
            _failure = code;
        return _failure;
    }

    private sealed record OpenFile(Methods Usual, BufferedFiles Layer);

    private sealed class Methods : FileMethods
    {
        public Methods(nint usual)
            : base(usual, OnClose, OnRead, OnWrite, OnTruncate) =>
            (Sync, Size, Lock) = (Swap(Table, 5, OnSync), Swap(Table, 6, OnSize), Swap(Table, 14, OnLock));

        public SyncCall Sync { get; }

        public SizeCall Size { get; }

        public LockCall Lock { get; }
    }
}
