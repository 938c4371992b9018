using System.Runtime.InteropServices;
using SQLitePCL;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Actors.Storage;

/// <summary>Adjacent bytes of one of SQLite's files, which are written or read with one call.</summary>
internal sealed class FileBuffer
{
    /// <summary>On Unix, SQLite writes less than 128 KiB in one call.</summary>
    public const int Capacity = 124 << 10;

    private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(Capacity, pinned: true);
    private long _offset;
    private int _length;

    /// <summary>The file of the bytes, or 0 if there are none.</summary>
    public nint File { get; private set; }

    private nint Address => Marshal.UnsafeAddrOfPinnedArrayElement(_bytes, 0);

    public void Clear() => (File, _length) = (0, 0);

    /// <summary>Adds bytes if they fit, and follow those that are there.</summary>
    public bool TryAdd(nint file, nint bytes, int length, long offset)
    {
        if (length > Capacity - _length || (File != 0 && (file != File || offset != _offset + _length)))
            return false;
        Marshal.Copy(bytes, _bytes, _length, length);
        (File, _offset, _length) = (file, offset - _length, _length + length);
        return true;
    }

    /// <summary>Writes the bytes, and forgets them. Returns SQLite's code.</summary>
    public int Write(TransferCall write)
    {
        var code = write(File, Address, _length, _offset);
        Clear();
        return code;
    }

    /// <summary>Replaces the bytes with others from a file. After a failure there are none.</summary>
    public void Read(TransferCall read, nint file, int length, long offset)
    {
        Clear();
        if (read(file, Address, length, offset) == raw.SQLITE_OK)
            (File, _offset, _length) = (file, offset, length);
    }

    /// <summary>Copies bytes of a file, if all of them are here.</summary>
    public bool TryCopy(nint file, nint target, int length, long offset)
    {
        if (file != File || offset < _offset || offset + length > _offset + _length)
            return false;
        Marshal.Copy(_bytes, (int)(offset - _offset), target, length);
        return true;
    }
}
