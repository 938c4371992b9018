using System.Buffers.Binary;
using Raft.Actors.Storage.State;
using SQLitePCL;

namespace Raft.Actors.Storage;

/// <summary>
/// Checks SQLite's write-ahead log (<c>-wal</c>). SQLite takes a frame with a wrong checksum for the end of the log,
/// because a crash during a write leaves such a frame. If the disk has damaged an older frame, SQLite drops all
/// transactions after it without an error.
/// </summary>
/// <remarks>
/// The format is at https://www.sqlite.org/fileformat2.html#walformat. A transaction begins only when the one before it
/// is durable (<c>synchronous = FULL</c>). So a wrong frame is damage, and not the end, if a commit and then a frame of
/// the next transaction follow it. That frame continues the checksum of the commit. Frames that an aborted transaction
/// left behind may follow too, also with the salt of this log, and do not continue it.
/// </remarks>
internal static class WriteAheadLog
{
    /// <summary>A log that is no longer than this has no transaction.</summary>
    public const int HeaderSize = 32;

    private const int FrameHeaderSize = 24, SectorSize = 512;
    private const uint Magic = 0x377f0682;
    private const int Persist = 10;             // SQLITE_FCNTL_PERSIST_WAL

    /// <summary>
    /// Makes a connection empty the log when it closes, instead of deleting it. A copy of the stopped folder then
    /// overwrites the log of an earlier copy, which SQLite would otherwise replay over the newer database.
    /// </summary>
    public static void KeepFile(sqlite3 database)
    {
        nint isOn = 1;
        // SQLite empties a log that it keeps only if that has a limit. Without its functions, the log stays as it is.
        raw.sqlite3_exec(database, "PRAGMA journal_size_limit = 0");
        if (SqliteFunctions.OfProcess()?.Control(database, 0, Persist, ref isOn) != raw.SQLITE_OK)
            raw.sqlite3_db_config(database, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
    }

    /// <summary>Checks the log of a database that no process has open.</summary>
    /// <param name="database">The path of the database. It needs no log.</param>
    /// <exception cref="InvalidDataException">The log is damaged, and the message says what to do.</exception>
    public static void Check(string database)
    {
        var file = new FileInfo(database + "-wal");
        if (!file.Exists || file.Length <= HeaderSize)
            return;
        using var log = new FileStream(
            file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (FindDamage(log) is not { } position)
            return;
        throw new InvalidDataException(
            $"{file.FullName} is damaged at byte {position}, and all writes from there on would be lost. Check the "
            + "disk. Then remove this node from the cluster, and add it again with an empty data folder. If no other "
            + "node has the data, copy the folder before you open a file in it with any program: the database can have "
            + "newer pages than the log before the damage. repairs.md, \"A damaged disk\", says how to keep the most");
    }

    /// <summary>Finds a damaged frame before durable transactions.</summary>
    /// <param name="log">The log, from its beginning.</param>
    /// <returns>The position of the frame in bytes, or null if there is none.</returns>
    public static long? FindDamage(Stream log)
    {
        Span<byte> header = stackalloc byte[HeaderSize];
        if (log.ReadAtLeast(header, HeaderSize, throwOnEndOfStream: false) < HeaderSize)
            return null;
        var magic = BinaryPrimitives.ReadUInt32BigEndian(header);
        var pageSize = BinaryPrimitives.ReadInt32BigEndian(header[8..]);
        // SQLite syncs the header before the first frame. So a wrong one was never used, or the disk has damaged it.
        if ((magic & ~1u) != Magic || pageSize is < 512 or > 65536)
            return log.Length > HeaderSize + FrameHeaderSize ? 0 : null;
        var sum = new Checksum(isBigEndian: (magic & 1) == 1);
        sum.Add(header[..24]);
        long? damage = sum.Equals(header[24..]) ? null : 0;
        sum.Set(header[24..]);
        var salt = header[16..24];
        var hasCommit = false;
        var frame = new byte[FrameHeaderSize + pageSize];
        for (long at = HeaderSize; log.ReadAtLeast(frame, frame.Length, throwOnEndOfStream: false) == frame.Length;
            at += frame.Length)
        {
            if (at == HeaderSize && damage is not null)
                frame.AsSpan(8, 8).CopyTo(salt);        // the one in the header may be wrong
            sum.Add(frame.AsSpan(0, 8));
            sum.Add(frame.AsSpan(FrameHeaderSize));
            // frames of an earlier log may follow the last one, and have another salt
            var continues = frame.AsSpan(8, 8).SequenceEqual(salt) && sum.Equals(frame.AsSpan(16, 8));
            if (continues && hasCommit)
                return damage;
            if (!continues)
                damage ??= at;
            // From a wrong frame on, each frame is compared with the checksum that the frame before it has.
            if (damage is not null)
            {
                // A power failure can tear a header that lies in two sectors: the mark of a commit is then that of an
                // earlier log, and the checksum is the one that the next frame continues.
                var isOneWrite = continues || (at + 4) / SectorSize == (at + FrameHeaderSize - 1) / SectorSize;
                hasCommit = isOneWrite && BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4)) != 0;
                sum.Set(frame.AsSpan(16, 8));
            }
        }

        return null;
    }

    private struct Checksum(bool isBigEndian)
    {
        private uint _first;
        private uint _second;

        public void Add(ReadOnlySpan<byte> data)
        {
            for (; data.Length >= 8; data = data[8..])
            {
                _first += Read(data) + _second;
                _second += Read(data[4..]) + _first;
            }
        }

        public readonly bool Equals(ReadOnlySpan<byte> stored) =>
            BinaryPrimitives.ReadUInt32BigEndian(stored) == _first
            && BinaryPrimitives.ReadUInt32BigEndian(stored[4..]) == _second;

        public void Set(ReadOnlySpan<byte> stored) =>
            (_first, _second) = (
                BinaryPrimitives.ReadUInt32BigEndian(stored), BinaryPrimitives.ReadUInt32BigEndian(stored[4..]));

        private readonly uint Read(ReadOnlySpan<byte> word) => isBigEndian
            ? BinaryPrimitives.ReadUInt32BigEndian(word)
            : BinaryPrimitives.ReadUInt32LittleEndian(word);
    }
}
