using Raft.Actors.Driver;

namespace Raft.Testing.Simulation;

/// <summary>Stores the archive of a log in memory. It remains after a crash of the node, as on a disk.</summary>
internal sealed class MemoryArchive : IArchiveStore
{
    private string _last = "";

    /// <summary>The files by their names.</summary>
    public SortedDictionary<string, byte[]> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether writes fail.</summary>
    public bool IsFull { get; set; }

    public IReadOnlyList<string> List() => [.. Files.Keys];

    public void Write(string name, byte[] bytes) =>
        Files[_last = name] = IsFull ? throw new IOException("the disk is full") : bytes;

    public byte[] Read(string name) =>
        Files.TryGetValue(name, out var bytes) ? [.. bytes] : throw new FileNotFoundException($"there is no {name}");

    public void Delete(string name) => Files.Remove(name);

    /// <summary>Flips a bit in one file. Returns false if there is none.</summary>
    public bool FlipBit(Random random) =>
        MemoryImages.FlipBit([.. Files.Values.Select(file => file.AsMemory())], random);

    /// <summary>The power fails. No file is synced, so the last one loses its end.</summary>
    public void LosePower()
    {
        if (Files.TryGetValue(_last, out var bytes))
            Files[_last] = bytes[..(bytes.Length / 2)];
    }
}
