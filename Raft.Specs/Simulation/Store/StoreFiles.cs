using Raft.Specs.Pure.KeyValue;

namespace Raft.Specs.Simulation.Store;

/// <summary>
/// The files of a node's store. A crash keeps them as they are at that moment, without what SQLite writes when it
/// closes them. Each life has a new folder, so no connection of an earlier one can touch them.
/// </summary>
internal sealed class StoreFiles
{
    private readonly SortedDictionary<string, byte[]> _atCrash = new(StringComparer.Ordinal);
    private string? _folder;

    /// <summary>Creates the folder of the next life.</summary>
    public string Open()
    {
        _folder = DurableStore.NewFolder();
        foreach (var (name, bytes) in _atCrash)
            File.WriteAllBytes(Path.Combine(_folder, name), bytes);
        _atCrash.Clear();
        return _folder;
    }

    /// <summary>Keeps the files, and then closes and deletes them.</summary>
    public void Crash(Action close)
    {
        foreach (var path in Paths())
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.ReadExactly(_atCrash[Path.GetFileName(path)] = new byte[file.Length]);
        }

        close();
        if (_folder is not null)
            Directory.Delete(_folder, recursive: true);
        _folder = null;
    }

    /// <summary>Loses all files.</summary>
    public void Clear()
    {
        _atCrash.Clear();
        Paths().ForEach(File.Delete);
    }

    // SQLite makes the index of its log again.
    private List<string> Paths() => _folder is null ? [] :
    [
        .. Directory.GetFiles(_folder).Where(path => !path.EndsWith("-shm", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal),
    ];
}
