using Raft.Actors.Storage;

namespace Raft.Host.Security;

/// <summary>
/// Files and folders that other users of the machine must not read, because they have secrets. On Windows they have the
/// rights of their parent folder.
/// </summary>
internal static class PrivateFile
{
    private const UnixFileMode Others =
        UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>
    /// Creates a folder for its owner only. An existing folder keeps the rights of its owner and its group.
    /// </summary>
    public static void MakeFolder(string path)
    {
        DurableFile.MakeFolder(path);
        if (OperatingSystem.IsWindows())
            return;
        try
        {
            if (File.GetUnixFileMode(path) is var mode && (mode & Others) != 0)
                File.SetUnixFileMode(path, mode & ~Others);
        }
        catch (UnauthorizedAccessException)
        {
            // The folder belongs to another user, for example a volume in a container. The files in it are still
            // private.
        }
    }
}
