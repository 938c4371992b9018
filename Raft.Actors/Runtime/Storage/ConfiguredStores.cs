using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Raft.Actors.Storage;

/// <summary>Finds our snapshot stores in a configuration, whether or not a node uses them.</summary>
internal static class ConfiguredStores
{
    private const int MostLevels = 16;

    /// <summary>The tables of those that have a file. This opens none of them.</summary>
    public static IEnumerable<RecordTable> In(Config all) => Below(all.Root, MostLevels);

    private static IEnumerable<RecordTable> Below(HoconValue? value, int levels)
    {
        if (levels == 0 || value?.IsObject() != true)
            return [];
        var items = value.GetObject().Items;
        return items.ContainsKey("class") && items.ContainsKey("connection-string")
            ? TableOf(value.ToConfig())
            : items.Values.SelectMany(child => Below(child, levels - 1));
    }

    private static RecordTable[] TableOf(Config plugin)
    {
        try
        {
            return RecordTable.Of<SqliteSnapshotStore>(plugin, "", RecordTable.OfSnapshots) is { } table ? [table] : [];
        }
        catch (Exception e) when (e is ConfigurationException or ArgumentException or FormatException)
        {
            return [];                          // whoever uses this plug-in gets the error
        }
    }
}
