namespace Raft.Actors.Storage;

/// <summary>Tells file systems apart. It cannot see whether two of them are on one physical disk.</summary>
internal static class Disks
{
    /// <summary>Whether two existing files or folders are in the same file system.</summary>
    public static bool AreSame(string one, string other) =>
        DeviceOf(one) is { } device ? device == DeviceOf(other) : MountOf(one) == MountOf(other);

    /// <summary>
    /// Whether a file system with this name keeps its files on another computer. <see cref="DriveType.Network"/> would
    /// also include local ones, such as an encrypted home folder or a folder that a virtual machine shares.
    /// </summary>
    public static bool IsNetwork(string? format) => format is "nfs" or "nfs4" or "cifs" or "smb" or "smb2" or "smb3"
        or "smbfs" or "afpfs" or "afs" or "webdav" or "ceph" or "lustre" or "fuse.ceph-fuse" or "fuse.glusterfs"
        or "fuse.sshfs";

    /// <summary>The name of the file system of a file's folder, or null if it does not tell.</summary>
    public static string? FormatBeside(string file)
    {
        try
        {
            // Windows names the format of the server's disk, and has no drive for \\server\share.
            var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
            var isShare = OperatingSystem.IsWindows() && (folder is ['\\', '\\', not ('?' or '.'), ..]
                || new DriveInfo(folder).DriveType == DriveType.Network);
            return isShare ? "smb" : new DriveInfo(folder).DriveFormat;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    // In a container, two mounts can be folders of one device.
    private static ulong? DeviceOf(string path) =>
        (ulong?)(NativeFiles.IdentityOf(path) >> 64) is > 0 and var device ? device : null;

    private static string? MountOf(string path) => DriveInfo.GetDrives().Select(drive => AsFolder(drive.Name))
        .Where(mount => AsFolder(Path.GetFullPath(path)).StartsWith(mount, StringComparison.OrdinalIgnoreCase))
        .MaxBy(mount => mount.Length);

    private static string AsFolder(string path) =>
        Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;
}
