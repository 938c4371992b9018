using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.Hosting;

/// <summary>Turns the options of a hosted group into its node's settings, for the host and for offline tools.</summary>
internal static class HostedSettings
{
    private const string Connection = "connection-string";

    /// <summary>The settings and their whole configuration. This creates the data folder.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="options">The options of the node.</param>
    /// <param name="system">The actor system. It gets the plug-ins for the node's files.</param>
    /// <param name="fallback">The configuration of all that the options do not set.</param>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static (RaftSettings Settings, Config Config) Of(
        string group, RaftGroupOptions options, ActorSystem system, Config fallback)
    {
        var (settings, config) = Read(options, fallback);
        if (options.DataFolder is { } folder)
            DurableFile.MakeFolder(folder);
        settings = settings with
        {
            JournalPluginId = PluginFor(group, settings.JournalPluginId, config, system),
            SnapshotPluginId = PluginFor(group, settings.SnapshotPluginId, config, system),
        };
        return (settings, config);
    }

    /// <summary>The settings without their plug-ins. This changes nothing.</summary>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static (RaftSettings Settings, Config Config) Read(RaftGroupOptions options, Config fallback)
    {
        var own = options.ToConfig();
        var config = own.WithFallback(fallback);
        var members = options.HasMembers ? own : config;
        return (RaftSettings.Create(config.GetConfig("raft"), members.GetConfig("raft")), config);
    }

    /// <summary>
    /// The plug-in for the group's file. Groups with the same file share its journal, or its snapshot store.
    /// </summary>
    private static string PluginFor(string group, string id, Config config, ActorSystem system)
    {
        if (config.GetConfig(id) is not { } plugin)
            throw new RaftConfigException(id, "(not set)", "the configuration has no such plug-in");
        var isOurs = plugin.GetString("class", "").StartsWith("Raft.Actors.Storage.", StringComparison.Ordinal);
        var wanted = plugin.GetString(Connection, "");
        if (isOurs && wanted.Length == 0)
            throw new RaftConfigException(
                "dataFolder", "(not set)", $"the group {group} needs a folder for its data, or {id}.{Connection}");
        var used = system.Settings.Config.GetConfig(id);
        if (used is not null && Place(used) == Place(plugin))
            return id;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(Place(plugin)));
        var own = $"raft-plugin-{Convert.ToHexStringLower(hash, 0, 8)}";
        var nested = ConfigurationFactory.ParseString($"{own} {{}}");
        nested.Root.GetObject().Items[own] = plugin.Root;
        system.Settings.InjectTopLevelFallback(nested);
        return own;

        string Place(Config one) => one.GetString(Connection, "") is var text && text.Length > 0 && isOurs
            && one.GetString("class", "") == plugin.GetString("class") && SqliteFile.PathOf(one, id) is { } file
                ? $"{one.GetString("class")} {Path.GetFullPath(file)}"
                : $"{one.GetString("class", "")} {text}";
    }
}
