namespace Raft.Specs.Tools.Fixtures;

/// <summary>The folders of running nodes.</summary>
internal static class Folders
{
    /// <summary>The size of all files. The node may delete some meanwhile.</summary>
    public static long BytesIn(string folder) => new DirectoryInfo(folder)
        .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);

    /// <summary>Copies all files of a folder and of the folders in it.</summary>
    public static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
