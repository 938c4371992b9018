using System.Runtime.InteropServices;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>Changes of files and their names that survive a power failure.</summary>
internal static class DurableFile
{
    /// <summary>The ending of a file that is not complete yet.</summary>
    public const string Unfinished = ".part";

    /// <summary>Replaces a file atomically.</summary>
    public static void Write(string path, ReadOnlySpan<byte> bytes)
    {
        using (var file = OwnFile.Open(path + Unfinished, FileMode.Create))
        {
            file.Write(bytes);
            file.Flush(flushToDisk: true);
        }

        File.Move(path + Unfinished, path, overwrite: true);
        SyncFolderOf(path);
    }

    /// <summary>Makes the name of a file durable, or its removal. .NET has no method for that.</summary>
    public static void SyncFolderOf(string file)
    {
        if (OperatingSystem.IsWindows())
            return;
        var path = Path.GetDirectoryName(Path.GetFullPath(file));
        var folder = OpenFile(System.Text.Encoding.UTF8.GetBytes(path + '\0'), 0);
        var isSynced = folder >= 0 && SyncFile(folder) == 0;
        var problem = Marshal.GetLastPInvokeErrorMessage();
        if (folder >= 0)
            _ = CloseFile(folder);
        if (!isSynced)
            throw new IOException($"{path} cannot be synced: {problem}");
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int OpenFile(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int SyncFile(int file);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int CloseFile(int file);
}
