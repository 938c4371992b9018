using System.Buffers.Binary;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// Reads a write-ahead file of SQLite (https://sqlite.org/fileformat2.html#walformat). So the specs see the
/// transactions on the disk without our own code.
/// </summary>
internal static class WriteAheadFile
{
    private const int Header = 32;
    private const int FrameHeader = 24;

    /// <summary>The number of transactions in the file since SQLite last reset it.</summary>
    /// <param name="database">The path of the database.</param>
    public static int Commits(string database) => Read(database).Commits;

    /// <summary>Whether a page of a committed transaction in the file contains these bytes.</summary>
    /// <param name="database">The path of the database.</param>
    /// <param name="text">The bytes.</param>
    public static bool Contains(string database, ReadOnlySpan<byte> text)
    {
        var (bytes, _, end) = Read(database);
        return bytes.AsSpan(0, end).IndexOf(text) >= 0;
    }

    /// <summary>The file, the number of its transactions, and the end of the last one.</summary>
    private static (byte[] Bytes, int Commits, int End) Read(string database)
    {
        using var stream = new FileStream(database + "-wal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        var page = BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(8));
        var salt = bytes.AsSpan(16, 8);
        var (commits, end) = (0, 0);
        for (var at = Header; at + FrameHeader + page <= bytes.Length; at += FrameHeader + page)
        {
            // Frames from before the last reset follow. They have another salt.
            if (!bytes.AsSpan(at + 8, 8).SequenceEqual(salt))
                break;
            // The last frame of a transaction has the number of pages of the database. The others have 0.
            if (BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(at + 4)) != 0)
                (commits, end) = (commits + 1, at + FrameHeader + page);
        }

        return (bytes, commits, end);
    }
}
