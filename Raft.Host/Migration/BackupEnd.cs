using System.Security.Cryptography;

namespace Raft.Host.Migration;

/// <summary>
/// What follows the data of a backup: nothing, or in a file of etcdctl zeros up to a multiple of 512 bytes, and then
/// the SHA-256 of all that.
/// </summary>
internal static class BackupEnd
{
    private const int Alignment = 512, BufferBytes = 64 << 10;

    /// <summary>What is wrong with the rest of a file, or null.</summary>
    /// <param name="file">The file, at the end of the backup's data.</param>
    public static string? ProblemOf(Stream file)
    {
        if (file.Position == file.Length)
            return null;
        var hashed = (file.Position + Alignment - 1) / Alignment * Alignment;
        return file.Length == hashed + SHA256.HashSizeInBytes && HasHashAfter(file, hashed)
            ? null
            : "the end of the file is damaged, but the data before it is whole. Check the disk, and save it again";
    }

    private static bool HasHashAfter(Stream file, long length)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        for (file.Position = 0; file.Position < length;)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(BufferBytes, length - file.Position));
            file.ReadExactly(part);
            hash.AppendData(part);
        }

        var stored = buffer.AsSpan(0, SHA256.HashSizeInBytes);
        file.ReadExactly(stored);
        return stored.SequenceEqual(hash.GetHashAndReset());
    }
}
