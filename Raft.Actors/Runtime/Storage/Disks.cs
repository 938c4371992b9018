namespace Raft.Actors.Storage;

/// <summary>Tells file systems apart. It cannot see whether two of them are on one physical disk.</summary>
internal static class Disks
{
    /// <summary>Whether two existing files or folders are in the same file system.</summary>
    public static bool AreSame(string one, string other) =>
        DeviceOf(one) is { } device ? device == DeviceOf(other) : MountOf(one) == MountOf(other);

    // In a container, two mounts can be folders of one device.
    private static ulong? DeviceOf(string path) =>
        (ulong?)(NativeFiles.IdentityOf(path) >> 64) is > 0 and var device ? device : null;

    private static string? MountOf(string path) => DriveInfo.GetDrives().Select(drive => AsFolder(drive.Name))
        .Where(mount => AsFolder(Path.GetFullPath(path)).StartsWith(mount, StringComparison.OrdinalIgnoreCase))
        .MaxBy(mount => mount.Length);

    private static string AsFolder(string path) =>
        Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;
}
