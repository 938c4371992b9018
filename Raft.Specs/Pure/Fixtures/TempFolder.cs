namespace Raft.Specs;

/// <summary>A new folder, which is deleted with its files when it is disposed. It converts to its path.</summary>
internal sealed class TempFolder : IDisposable
{
    private const string Memory = "/dev/shm";

    private TempFolder(DirectoryInfo folder) => Path = folder.FullName;

    public string Path { get; }

    /// <param name="purpose">Goes into the name, so that a folder that a killed run leaves can be recognised.</param>
    public static TempFolder Create(string purpose = "specs") =>
        new(Directory.CreateTempSubdirectory($"raft-{purpose}-"));

    /// <summary>A folder in memory, if the system offers one: for specs in which a sync only costs time.</summary>
    public static TempFolder InMemory() => Directory.Exists(Memory)
        ? new(Directory.CreateDirectory($"{Memory}/raft-store-{Guid.NewGuid():n}"))
        : Create("store");

    public static implicit operator string(TempFolder folder) => folder.Path;

    /// <summary>The path for a text, such as HOCON.</summary>
    public override string ToString() => Path.WithSlashes();

    public void Dispose()
    {
        if (Directory.Exists(Path))
            Directory.Delete(Path, recursive: true);
    }
}

internal static class Paths
{
    /// <summary>A path that can stand in quoted HOCON, where the backslash of Windows would begin an escape.</summary>
    public static string WithSlashes(this string path) => path.Replace(Path.DirectorySeparatorChar, '/');
}
