namespace Raft.Actors.Storage;

/// <summary>
/// A file that a node keeps open. On Unix, somebody can delete it or mount a volume over it meanwhile. Writes to it
/// still succeed, but no restart finds them. And the files that the node opens by name are then somebody else's.
/// </summary>
/// <param name="path">The full path, which leads to the open file now.</param>
internal sealed class OpenedFile(string path)
{
    private readonly UInt128? _identity = NativeFiles.IdentityOf(path);

    /// <summary>Whether a path leads to a file. <see cref="File.Exists"/> is also true for a broken link.</summary>
    public static bool Exists(string path) => NativeFiles.IdentityOf(path) is not null;

    /// <summary>Checks that the path still leads to the same file. This takes a few microseconds.</summary>
    /// <exception cref="IOException">It does not.</exception>
    public void Verify()
    {
        // Windows does not let anybody delete or move the file.
        if (_identity is not null && !OperatingSystem.IsWindows() && NativeFiles.IdentityOf(path) != _identity)
            throw new IOException(
                $"{path} has been deleted, moved or hidden by a mount since it was opened, so new writes would be "
                + "lost. Put the right data folder in place, and start the process again");
    }
}
