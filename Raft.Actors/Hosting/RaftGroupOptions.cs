using System.Globalization;
using System.Text;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Hosting;

/// <summary>
/// The options of a group's node in a .NET host. They override the configuration of the actor system. Do not fill them
/// with <c>IConfiguration.Bind</c>, which would silently ignore every setting that has no property here. Pass the
/// configuration section to <c>AddRaftGroup</c> or <c>WithRaftGroup</c> instead.
/// </summary>
public sealed class RaftGroupOptions
{
    private static readonly string[] OfStoredData =
    [
        "node", "cluster-id", "secret", "journal", "snapshots", "journal-plugin", "snapshot-plugin",
        "journal-dispatcher", "direct-dispatcher", "group-dispatcher", "use-dispatcher",
    ];

    /// <summary>The name of this process's node, or null to use <c>raft.node</c>.</summary>
    public string? Node { get; set; }

    /// <summary>
    /// The first voters and their addresses, <c>["node-1"] = "10.0.0.1:9101"</c>; empty to use <c>raft.members</c>.
    /// </summary>
    public IDictionary<string, string> Members { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// The folder of the journal and the snapshots, or null to use the connection strings of <c>raft.journal</c> and
    /// <c>raft.snapshots</c>. The node creates the folder if it does not exist. Groups can have the same one.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <summary>More settings, as HOCON: <c>raft.heartbeat-interval = 200ms</c>.</summary>
    public string Hocon { get; set; } = "";

    /// <summary>
    /// The time limit for the transfer of leadership when the host stops. With zero the node does not transfer it.
    /// </summary>
    public TimeSpan TransferTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The section of the host's configuration that the options come from, and its other settings as HOCON; null for
    /// options that the program has set.
    /// </summary>
    internal (string Path, string Hocon)? Section { get; set; }

    /// <summary>Whether the options have members.</summary>
    internal bool HasMembers =>
        ToConfig().GetConfig("raft.members") is { IsEmpty: false } all && all.AsEnumerable().Any();

    /// <summary>Whether groups without members of their own can take these options.</summary>
    internal bool IsDefaultOfSystem => Section is null && HasMembers;

    /// <summary>The options as configuration.</summary>
    internal Config ToConfig() => Merge(_ => true);

    /// <summary>
    /// The part of the options for the configuration of the actor system: what is not below <c>raft</c>. Of options
    /// that the program has set, also what other groups may have their data under: its files, node and cluster id.
    /// </summary>
    /// <param name="isFirst">Whether the system has no members from another group.</param>
    internal Config ToSystemConfig(bool isFirst)
    {
        var known = SettingsReader.Defaults().GetConfig("raft");
        return Merge(key => Section is null
            ? OfStoredData.Contains(key) || !known.HasPath(key) || (key == "members" && isFirst)
            : key.EndsWith("-dispatcher", StringComparison.Ordinal));
    }

    /// <summary>
    /// The address of Akka.Remote for an actor system without one of its own: the node's address in the members. Empty
    /// for a node that is alone, unless its options come from a section: then others can join it later.
    /// </summary>
    internal Config ToRemoteConfig()
    {
        var own = Node is not null && (Members.Count > 1 || Section is not null)
            && Members.TryGetValue(Node, out var member) ? member : null;
        if (MemberRules.EndPoint(own) is not { } address)
            return Config.Empty;
        return ConfigurationFactory.ParseString(
            $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp {
              hostname = {{HoconText.Quote(address.Host)}}
              port = {{address.Port}}
            }
            """);
    }

    private Config Merge(Predicate<string> keeps)
    {
        var text = new StringBuilder();
        if (Node is not null)
            Add(text, $"raft.node = {HoconText.Quote(Node)}");
        foreach (var (name, address) in Members)
            Add(text, $"raft.members {{ {HoconText.Quote(name)} = {HoconText.Quote(address)} }}");
        if (DataFolder is { } folder)
        {
            Add(text, $"raft.journal.connection-string = {FileIn(folder, "journal.db")}");
            Add(text, $"raft.snapshots.connection-string = {FileIn(folder, "snapshots.db")}");
        }

        return Parse(Hocon).WithFallback(Parse(text.ToString())).WithFallback(Parse(Section?.Hocon ?? ""));

        Config Parse(string hocon)
        {
            var config = ConfigurationFactory.ParseString(hocon);
            var raft = config.IsEmpty ? null : config.Root.GetObject()?.GetKey("raft")?.GetObject()?.Items;
            foreach (var key in raft?.Keys.Where(key => !keeps(key)).ToList() ?? [])
                raft!.Remove(key);
            return config;
        }
    }

    private static void Add(StringBuilder text, string line) => text.Append(CultureInfo.InvariantCulture, $"{line}\n");

    private static string FileIn(string folder, string name) =>
        HoconText.Quote(SqliteFile.ConnectionTo(Path.Combine(folder, name)));
}
