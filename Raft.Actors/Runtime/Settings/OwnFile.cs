namespace Raft.Actors.Security;

/// <summary>
/// Files and folders with data that other users of the machine must not read. On Windows they have the rights of their
/// parent folder. They may not survive a power failure: <c>DurableFile</c> writes those that must.
/// </summary>
internal static class OwnFile
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Opens a file for reading and writing. Only its owner can read a new one.</summary>
    public static FileStream Open(string path, FileMode mode, FileShare share = FileShare.None)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.ReadWrite, Share = share };
        if (!OperatingSystem.IsWindows() && mode != FileMode.Open)
            options.UnixCreateMode = Owner;
        return new FileStream(path, options);
    }

    /// <summary>Opens a new file in a folder that exists only until it is closed. So a crash leaves nothing.</summary>
    public static FileStream Nameless(string folder)
    {
        var path = Path.Combine(folder, Path.GetRandomFileName());
        var file = Open(path, FileMode.CreateNew, FileShare.ReadWrite | FileShare.Delete);
        File.Delete(path);
        return file;
    }

    /// <summary>Whether every user of the machine has some access to a file or a folder.</summary>
    public static bool IsPublic(string path) =>
        !OperatingSystem.IsWindows() && Path.Exists(path) && (File.GetUnixFileMode(path) & Others) != 0;

    /// <summary>
    /// Leaves a public file or folder to its owner. Any other mode is an operator's choice. This does not open the
    /// file, because closing it would release the locks that SQLite holds in this process.
    /// </summary>
    /// <returns>
    /// False if it stays public: only its owner can change the mode, and some file systems have one for all files.
    /// </returns>
    public static bool Restrict(string path)
    {
        try
        {
            if (!OperatingSystem.IsWindows() && IsPublic(path))
                File.SetUnixFileMode(path, File.GetUnixFileMode(path) & (Owner | UnixFileMode.UserExecute));
            return !IsPublic(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Creates a folder for its owner only. An existing one does not change.</summary>
    public static void MakeFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, Owner | UnixFileMode.UserExecute);
    }
}
