using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Fills in what the node of a journal for persistent actors lacks if its settings have only a folder. The running
/// process and the offline tools must agree on it.
/// </summary>
internal static class JournalNode
{
    /// <summary>The group of the journal that has no identifier of its own.</summary>
    public const string DefaultGroup = "journal";

    private static readonly Config Defaults = RaftSettings.DefaultConfig();

    /// <summary>
    /// Completes the options of a node that does not run. Only the running process knows whether it is in an
    /// Akka.Cluster. This assumes so, because autopilot expects only one member of a journal that has had no others.
    /// </summary>
    /// <exception cref="RaftConfigException">The node's name is not that of the folder, or is missing.</exception>
    public static NodeName PrepareOffline(RaftGroupOptions options, string group)
    {
        var (name, all) = (new NodeName(options.DataFolder, group), options.ToConfig().WithFallback(Defaults));
        options.Node = name.Choose(options.Node) ?? (MembersIn(options, all).Count == 0 ? NodeName.First : "");
        if (IsAloneIn(options, all))
            BeginWithTheFounder(options, all, host: null);
        return name;
    }

    /// <summary>
    /// Only the first seed node begins the group, once it knows that no other seed node has one. Autopilot adds the
    /// other members.
    /// </summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="all">Its whole configuration.</param>
    /// <param name="host">That of a running node. One disk is enough for the first events only on loopback.</param>
    public static void BeginWithTheFounder(RaftGroupOptions options, Config all, string? host)
    {
        if ((host is null || HostNames.IsLoopback(host)) && HasDefault(options, all, "autopilot.bootstrap-expect"))
            Set(options, "autopilot.bootstrap-expect", "1");
        Set(options, "autopilot.enabled", "on");
    }

    public static List<string> MembersIn(RaftGroupOptions options, Config all) =>
    [
        .. (options.HasMembers ? options.ToConfig() : all).GetConfig("raft.members")?.Root?.GetObject()?.Items.Values
            .Select(address => address.GetString()) ?? [],
    ];

    public static bool IsAloneIn(RaftGroupOptions options, Config all) =>
        MembersIn(options, all).Count == 0 && new SettingsReader(all.GetConfig("raft"), "raft") is var raft
        && !raft.Switch("autopilot.enabled") && !raft.Switch("join");

    public static bool HasDefault(RaftGroupOptions options, Config all, string key) =>
        !options.ToConfig().HasPath($"raft.{key}") && all.GetString($"raft.{key}") == Defaults.GetString($"raft.{key}");

    public static void Set(RaftGroupOptions options, string key, string value) => options.Section =
        (options.Section!.Value.Path, $"{options.Section.Value.Hocon}\nraft.{key} = {HoconText.Quote(value)}\n");
}
