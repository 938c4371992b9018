using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Raft.Actors.Storage;

/// <summary>The tables of all our plug-ins in a configuration, whether or not a node uses them.</summary>
internal sealed class ConfiguredTables
{
    private const int MostLevels = 16;

    private static readonly ConditionalWeakTable<Config, ConfiguredTables> Known = [];

    private ConfiguredTables(Config all) => Search(all.Root, "", 0);

    /// <summary>The journals, each with the path of its plug-in.</summary>
    public List<(string Plugin, RecordTable Table)> Journals { get; } = [];

    /// <summary>The snapshot stores.</summary>
    public List<RecordTable> Snapshots { get; } = [];

    /// <summary>Searches a configuration, or remembers the result. It opens no file.</summary>
    public static ConfiguredTables Of(Config all) => Known.GetValue(all, static one => new ConfiguredTables(one));

    private void Search(HoconValue? value, string path, int level)
    {
        if (level > MostLevels || value?.GetObject() is not { } section)
            return;
        if (section.Items.ContainsKey("class") && section.Items.ContainsKey("connection-string"))
            Add(path, value.ToConfig());
        foreach (var (key, child) in section.Items)
        {
            if (child?.IsObject() == true)
                Search(child, level == 0 ? key : $"{path}.{key}", level + 1);
        }
    }

    private void Add(string path, Config plugin)
    {
        try
        {
            if (RecordTable.Of<SqliteJournal>(plugin, path, RecordTable.OfEvents) is { } events)
                Journals.Add((path, events));
            else if (RecordTable.Of<SqliteSnapshotStore>(plugin, path, RecordTable.OfSnapshots) is { } snapshots)
                Snapshots.Add(snapshots);
        }
        catch (Exception e) when (e is ConfigurationException or ArgumentException or FormatException)
        {
            // It has no file. Whoever uses this plug-in gets the error.
        }
    }
}
