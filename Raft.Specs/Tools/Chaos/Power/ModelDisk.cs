namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>
/// Replays recorded changes, and builds what a power failure can leave of them. It promises only what POSIX does: the
/// sync of a file covers its bytes, and that of a folder the names in it. A rename is atomic.
/// </summary>
internal sealed class ModelDisk
{
    private readonly Folder _root = new();
    private readonly List<NameChange> _names = [];
    private readonly Dictionary<int, (object Item, string Path)> _open = [];
    private int _position;

    /// <param name="start">The files at the beginning. They are durable.</param>
    public ModelDisk(FileTree start)
    {
        foreach (var (path, bytes) in start)
            Change((path, bytes is null ? new Folder() : new ModelFile(bytes)));
        _names.ForEach(change => change.IsDurable = true);
    }

    /// <summary>The number of replayed changes.</summary>
    public int Position => _position;

    /// <summary>Makes the next syncs do nothing.</summary>
    public bool IgnoresSyncs { get; set; }

    /// <summary>Applies the next change. Returns its path, or null if it has only opened a file.</summary>
    public string? Apply(DiskChange change)
    {
        var path = change.Kind is ChangeKind.Open or >= ChangeKind.Folder ? ApplyToName(change) : ApplyToOpen(change);
        _position++;
        return path;
    }

    public FileTree After(Outage outage, Random random)
    {
        var folders = new Dictionary<Folder, Dictionary<string, object?>>();
        var share = outage switch { Outage.Kept or Outage.Hollow => 1, Outage.Lost => 0, _ => 0.5 };
        foreach (var change in _names.Where(change => change.IsDurable || random.NextDouble() < share))
        {
            foreach (var (folder, name, item) in change.Entries)
                (folders.GetValueOrDefault(folder) ?? (folders[folder] = []))[name] = item;
        }

        var tree = new FileTree();
        Add(_root, "");
        return tree;

        void Add(Folder folder, string path)
        {
            foreach (var (name, item) in (folders.GetValueOrDefault(folder) ?? []).Where(one => one.Value is not null))
            {
                tree[$"{path}/{name}"] = (item as ModelFile)?.After(outage, random);
                if (item is Folder inner)
                    Add(inner, $"{path}/{name}");
                else if (FileTree.IsMapped(name))
                    random.NextBytes(tree[$"{path}/{name}"]!);
            }
        }
    }

    private string? ApplyToName(DiskChange change)
    {
        var (path, target) = (change.Paths[0], change.Paths[^1]);
        switch (change.Kind)
        {
            case ChangeKind.Open when Find(path) is { } found:
                _open[change.File] = (found, path);
                return null;
            case ChangeKind.Open: Change((path, (_open[change.File] = (new ModelFile([]), path)).Item)); break;
            case ChangeKind.Folder: Change((path, new Folder())); break;
            case ChangeKind.Delete: Change((path, null)); break;
            case ChangeKind.Link: Change((target, Find(path))); break;
            default: Change((target, Find(path)), (path, null)); break;
        }

        return target;
    }

    private string ApplyToOpen(DiskChange change)
    {
        var (item, path) = _open[change.File];
        switch (change.Kind, item)
        {
            case (ChangeKind.Write, ModelFile file): file.Write(change.Number, change.Bytes, _position); break;
            case (ChangeKind.Resize, ModelFile file): file.Resize(change.Number, _position); break;
            case (_, ModelFile file) when !IgnoresSyncs:
                file.Sync(change.Number, change.Kind == ChangeKind.FailedSync);
                break;
            case (ChangeKind.Sync, Folder) when !IgnoresSyncs:
                foreach (var name in _names.Where(name => !name.IsDurable && name.Position < change.Number))
                    name.IsDurable = name.Entries.Exists(entry => entry.Folder == item);
                break;
        }

        return path;
    }

    private object? Find(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Aggregate((object?)_root, (folder, name) => ((Folder)folder!).Items.GetValueOrDefault(name));

    private void Change(params (string Path, object? Item)[] items)
    {
        var change = new NameChange(_position, [.. items.Select(one => (Path: one.Path.TrimEnd('/'), one.Item))
            .Select(one => ((Folder)Find(Path.GetDirectoryName(one.Path)!)!, Path.GetFileName(one.Path), one.Item))]);
        _names.Add(change);
        foreach (var (folder, name, item) in change.Entries)
            folder.Items[name] = item;
    }

    private sealed class Folder
    {
        public Dictionary<string, object?> Items { get; } = [];
    }

    private sealed record NameChange(int Position, List<(Folder Folder, string Name, object? Item)> Entries)
    {
        public bool IsDurable { get; set; }
    }
}
