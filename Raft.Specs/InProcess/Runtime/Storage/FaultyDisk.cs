using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// A disk below SQLite that can fail: a layer over SQLite's own access to files (https://sqlite.org/vfs.html). It knows
/// which bytes are durable. A power failure keeps those, and any part of the later writes. After a failed sync the
/// system still shows the bytes, but a later sync does not write them, as on Linux.
/// </summary>
internal sealed class FaultyDisk : IDisposable
{
    /// <summary>The option <c>Vfs</c> of a connection string.</summary>
    public const string Name = "raft-faulty";

    private const int Ok = 0;
    private const int WriteFailed = 778;        // SQLITE_IOERR_WRITE
    private const int SyncFailed = 1034;        // SQLITE_IOERR_FSYNC
    private const int SectorBytes = 512;

    private static readonly ConcurrentDictionary<string, FaultyDisk> Disks = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<nint, StoredFile> Open = [];
    private static readonly List<Delegate> Kept = [];   // SQLite calls them as long as the process runs
    private static readonly OpenFile RealOpen;
    private static readonly DeleteFile RealDelete;
    private static readonly ConcurrentDictionary<nint, nint> Methods = [];      // the real ones and ours
    private static TransferCall _realWrite = null!;
    private static TruncateCall _realTruncate = null!;

    private readonly Dictionary<string, StoredFile> _files = new(StringComparer.Ordinal);
    private readonly Random _random;

    static FaultyDisk()
    {
        const int size = 168;
        var (real, mine) = (Find(0), Marshal.AllocHGlobal(size));
        var bytes = new byte[size];
        Marshal.Copy(real, bytes, 0, size);
        Marshal.Copy(bytes, 0, mine, size);
        RealOpen = Marshal.GetDelegateForFunctionPointer<OpenFile>(Marshal.ReadIntPtr(real, 40));
        RealDelete = Marshal.GetDelegateForFunctionPointer<DeleteFile>(Marshal.ReadIntPtr(real, 48));
        Marshal.WriteIntPtr(mine, 16, 0);
        Marshal.WriteIntPtr(mine, 24, Marshal.StringToCoTaskMemUTF8(Name));
        Marshal.WriteIntPtr(mine, 40, PointerTo<OpenFile>(OnOpen));
        Marshal.WriteIntPtr(mine, 48, PointerTo<DeleteFile>(OnDelete));
        if (Register(mine, 0) != Ok)
            throw new InvalidOperationException("SQLite does not accept the disk");
    }

    /// <summary>Creates a disk for the databases in a folder.</summary>
    public FaultyDisk(string folder, int seed)
    {
        (Folder, _random) = (folder, new Random(seed));
        Disks[folder] = this;
    }

    /// <summary>The folder.</summary>
    public string Folder { get; }

    /// <summary>The number of writes and syncs until the power fails, or null if it does not.</summary>
    public int? StepsLeft { get; set; }

    /// <summary>How many syncs fail, from 0 to 1.</summary>
    public double FailingSyncs { get; set; }

    /// <summary>The number of calls that have written, or tried to.</summary>
    public int Writes { get; private set; }

    /// <summary>The value of <see cref="Writes"/> at which one write fails, as on a full disk.</summary>
    public int? FailingWrite { get; set; }

    /// <summary>The size beyond which writes to a database fail. Its log can still grow.</summary>
    public long LargestDatabase { get; set; } = long.MaxValue;

    private bool IsOff => StepsLeft <= 0;

    /// <summary>
    /// The power failed, and all files are closed: the disk has what was durable, and a part of what was written later.
    /// </summary>
    public void LosePower()
    {
        foreach (var (path, file) in _files)
        {
            file.Keep(_random);
            File.WriteAllBytes(path, file.Durable);
        }

        Restart();
    }

    /// <summary>The process ended, and the power did not fail: the system still has all bytes.</summary>
    public void Restart()
    {
        // What was only in the memory of the system stays there, and is still not durable.
        StepsLeft = null;
        foreach (var index in Directory.GetFiles(Folder, "*-shm"))
            File.Delete(index);
    }

    public void Dispose() => Disks.TryRemove(Folder, out _);

    private static nint PointerTo<T>(T method)
        where T : Delegate
    {
        lock (Kept)
            Kept.Add(method);
        return Marshal.GetFunctionPointerForDelegate(method);
    }

    private static int OnOpen(nint vfs, nint name, nint file, int flags, nint outFlags)
    {
        var opened = RealOpen(vfs, name, file, flags, outFlags);
        var path = Marshal.PtrToStringUTF8(name);
        if (opened != Ok || path is null || !Disks.TryGetValue(Path.GetDirectoryName(path)!, out var disk))
            return opened;
        // A database and its log have different methods, because only a database is locked.
        Marshal.WriteIntPtr(file, Methods.GetOrAdd(Marshal.ReadIntPtr(file), Replace));
        Open[file] = disk.Find(path);
        return Ok;
    }

    /// <summary>The methods of a file of SQLite, with three of ours.</summary>
    private static nint Replace(nint real)
    {
        const int size = 152;
        var bytes = new byte[size];
        Marshal.Copy(real, bytes, 0, size);
        var mine = Marshal.AllocHGlobal(size);
        Marshal.Copy(bytes, 0, mine, size);
        _realWrite = Marshal.GetDelegateForFunctionPointer<TransferCall>(Marshal.ReadIntPtr(real, 24));
        _realTruncate = Marshal.GetDelegateForFunctionPointer<TruncateCall>(Marshal.ReadIntPtr(real, 32));
        Marshal.WriteIntPtr(mine, 24, PointerTo<TransferCall>(OnWrite));
        Marshal.WriteIntPtr(mine, 32, PointerTo<TruncateCall>(OnTruncate));
        Marshal.WriteIntPtr(mine, 40, PointerTo<SyncCall>(OnSync));
        return mine;
    }

    private static int OnWrite(nint file, nint data, int count, long offset)
    {
        var stored = Open[file];
        if (stored.Disk.IsOff || ++stored.Disk.Writes == stored.Disk.FailingWrite
            || (!stored.IsLog && offset + count > stored.Disk.LargestDatabase))
            return WriteFailed;
        var bytes = new byte[count];
        Marshal.Copy(data, bytes, 0, count);
        stored.Pending.Add((offset, bytes));
        stored.Disk.StepsLeft--;
        return stored.Disk.IsOff ? WriteFailed : _realWrite(file, data, count, offset);
    }

    private static int OnTruncate(nint file, long size)
    {
        var stored = Open[file];
        if (stored.Disk.IsOff)
            return WriteFailed;
        stored.Pending.Add((size, null));
        return _realTruncate(file, size);
    }

    private static int OnSync(nint file, int flags)
    {
        var (stored, disk) = (Open[file], Open[file].Disk);
        if (disk.IsOff)
            return SyncFailed;
        disk.StepsLeft--;
        if (disk.IsOff)
            return SyncFailed;
        if (disk._random.NextDouble() < disk.FailingSyncs)
        {
            stored.Pending.Clear();             // the system takes them for written
            return SyncFailed;
        }

        stored.Sync();
        return Ok;                              // no real sync: the specs have no real power failure
    }

    private static int OnDelete(nint vfs, nint name, int isSynced)
    {
        var path = Marshal.PtrToStringUTF8(name)!;
        if (!Disks.TryGetValue(Path.GetDirectoryName(path)!, out var disk))
            return RealDelete(vfs, name, isSynced);
        if (disk.IsOff)
            return WriteFailed;
        disk._files.Remove(path);
        return RealDelete(vfs, name, isSynced);
    }

    private StoredFile Find(string path)
    {
        if (_files.TryGetValue(path, out var file))
            return file;
        var durable = new MemoryStream();
        durable.Write(File.Exists(path) ? Storage.OpenFile.Read(path) : []);
        return _files[path] =
            new StoredFile(this, durable) { IsLog = path.EndsWith("-wal", StringComparison.Ordinal) };
    }

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_vfs_find")]
    private static extern nint Find(nint name);

    [DllImport("e_sqlite3", EntryPoint = "sqlite3_vfs_register")]
    private static extern int Register(nint vfs, int isDefault);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int OpenFile(nint vfs, nint name, nint file, int flags, nint outFlags);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int DeleteFile(nint vfs, nint name, int isSynced);

    /// <summary>The durable bytes of a file, and the writes since its last sync.</summary>
    private sealed class StoredFile(FaultyDisk disk, MemoryStream durable)
    {
        public FaultyDisk Disk => disk;

        public bool IsLog { get; init; }

        public byte[] Durable => durable.ToArray();

        /// <summary>Bytes and their position; null instead of bytes if the file was cut there.</summary>
        public List<(long Offset, byte[]? Data)> Pending { get; } = [];

        public void Sync() => Keep(null);

        /// <summary>Makes all writes durable, or after a power failure some of them, also in part.</summary>
        public void Keep(Random? some)
        {
            foreach (var (offset, data) in Pending)
            {
                if (data is null)
                    durable.SetLength(Math.Min(offset, durable.Length));
                else if (some?.Next(3) != 0)
                    Store(offset, data, some?.Next(3) == 0 ? some : null);
            }

            Pending.Clear();
        }

        private void Store(long offset, byte[] data, Random? some)
        {
            durable.SetLength(Math.Max(durable.Length, offset + data.Length));
            for (var at = 0; at < data.Length; at += SectorBytes)
            {
                if (some?.Next(2) != 0)
                    Array.Copy(data, at, durable.GetBuffer(), offset + at, Math.Min(SectorBytes, data.Length - at));
            }
        }
    }
}
