namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>Paths below a root, such as <c>/disk-1/data</c>, with their content. A folder has null.</summary>
internal sealed class FileTree() : SortedDictionary<string, byte[]?>(StringComparer.Ordinal)
{
    public static FileTree Read(string root)
    {
        var tree = new FileTree();
        foreach (var path in Directory.GetFileSystemEntries(root, "*", SearchOption.AllDirectories))
            tree[path[root.Length..]] = File.Exists(path) ? File.ReadAllBytes(path) : null;
        return tree;
    }

    /// <summary>SQLite maps this file into memory, so no recorded call shows its content.</summary>
    public static bool IsMapped(string path) => path.EndsWith("-shm", StringComparison.Ordinal);

    /// <summary>Makes this the whole content of a folder.</summary>
    public void WriteTo(string root)
    {
        if (Directory.Exists(root))
            Directory.Delete(root, recursive: true);
        Directory.CreateDirectory(root);
        foreach (var (path, bytes) in this)
        {
            if (bytes is null)
                Directory.CreateDirectory(root + path);
            else
                File.WriteAllBytes(root + path, bytes);
        }
    }

    /// <summary>The paths that another tree lacks, or has with another content.</summary>
    public IEnumerable<string> MissingIn(FileTree other) => Keys.Where(path => !IsMapped(path)
        && !(other.TryGetValue(path, out var bytes) && bytes.AsSpan().SequenceEqual(this[path])));

    public List<string> DifferencesTo(FileTree other) => [.. MissingIn(other).Union(other.MissingIn(this))];
}
