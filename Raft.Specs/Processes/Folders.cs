namespace Raft.Specs.Processes;

/// <summary>The folders of running nodes.</summary>
internal static class Folders
{
    /// <summary>The size of all files. The node may delete some meanwhile.</summary>
    public static long BytesIn(string folder) => new DirectoryInfo(folder)
        .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);
}
