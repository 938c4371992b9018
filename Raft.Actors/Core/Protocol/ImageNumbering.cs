namespace Raft.Actors.Protocol;

/// <summary>The number of a stored image says where it is.</summary>
internal static class ImageNumbering
{
    /// <summary>
    /// Image numbers from here on denote files. Lower ones denote images that are stored in parts in the snapshot
    /// plug-in.
    /// </summary>
    public const long FirstFile = 1L << 40;

    /// <summary>The end of the numbers of files.</summary>
    public const long AfterFiles = FirstFile + 1000;
}
