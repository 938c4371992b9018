using Raft.Testing.Simulation;

namespace Raft.Specs;

/// <summary>
/// The files of a node's state. A crash keeps them as they are at that moment, without what SQLite writes when it
/// closes them. Each life has a new folder, so no connection of an earlier one can touch them.
/// </summary>
internal sealed class NodeFiles
{
    private readonly SortedDictionary<string, byte[]> _atCrash = new(StringComparer.Ordinal);
    private TempFolder? _folder;

    /// <summary>Whether a bit may have flipped since the last files were lost.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Creates the folder of the next life.</summary>
    public string Open()
    {
        _folder = TempFolder.InMemory();
        foreach (var (name, bytes) in _atCrash)
            File.WriteAllBytes(Path.Combine(_folder, name), bytes);
        _atCrash.Clear();
        return _folder;
    }

    /// <summary>Keeps the files, and then closes and deletes them.</summary>
    public void Crash(Action close)
    {
        foreach (var path in Paths())
            _atCrash[Path.GetFileName(path)] = Read(path);
        close();
        if (_folder is not null)
            _folder.Dispose();
        _folder = null;
    }

    /// <summary>Loses all files.</summary>
    public void Clear()
    {
        IsDamaged = false;
        _atCrash.Clear();
        Paths().ForEach(File.Delete);
    }

    /// <summary>Flips a bit in one file. Returns false if there is none.</summary>
    public bool FlipBit(Random random)
    {
        IsDamaged = true;
        var paths = Paths();
        if (paths.Count == 0)
            return MemoryImages.FlipBit([.. _atCrash.Values.Select(file => file.AsMemory())], random);
        var files = paths.ConvertAll(path => Read(path).AsMemory());
        var isFlipped = MemoryImages.FlipBit([.. files], random);
        foreach (var (path, bytes) in paths.Zip(files))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            file.Write(bytes.Span);
        }

        return isFlipped;
    }

    private static byte[] Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    // SQLite makes the index of its log again.
    private List<string> Paths() => _folder is null ? [] :
    [
        .. Directory.GetFiles(_folder).Where(path => !path.EndsWith("-shm", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal),
    ];
}
