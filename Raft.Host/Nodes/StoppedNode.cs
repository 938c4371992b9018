using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Hosting;
using Raft.Actors.Storage;
using Raft.Host.Configuration;

namespace Raft.Host.Nodes;

/// <summary>The settings of a node that does not run: one of the store, or one of a group in an application.</summary>
/// <param name="Group">Its group.</param>
/// <param name="Folder">The full path of its data folder.</param>
/// <param name="Raft">Its settings.</param>
internal sealed record StoppedNode(string Group, string Folder, RaftSettings Raft)
{
    /// <summary>The node's name.</summary>
    public string Name => Raft.Node.Value;

    /// <summary>The whole plan of a node of the store; null for an embedded one.</summary>
    public NodePlan? Store { get; private init; }

    /// <summary>The configuration of an embedded node; null for the store.</summary>
    public Config? Embedded { get; private init; }

    /// <summary>The file with the name of a journal's node, or null.</summary>
    public NodeName? NameFile { get; private init; }

    /// <summary>The data folder as the settings have it, if that depends on the working directory; or null.</summary>
    public string? RelativeFolder { get; private init; }

    /// <summary>What autopilot expects, or null if it is off.</summary>
    public ExpectedVoters? VotersOf(bool isShard) =>
        AutopilotSettings.VotersOf(Raft, Embedded ?? Store!.Config, isShard);

    /// <summary>Whether its settings place the shards of a set, and its group is such a set or a shard.</summary>
    public bool IsPlaced() => Raft.Replicas > 0 && StoredShards(ShardPlace.Of(Group)?.Name ?? Group).Count > 0;

    public static StoppedNode Of(NodePlan plan) => new(plan.Host.Group, plan.Host.DataFolder, plan.Raft)
    {
        Store = plan,
        RelativeFolder = IfRelative(
            plan.Config.GetString("raft.data-dir", "") is [_, ..] set ? set : Path.Combine("data", plan.Host.Node)),
    };

    /// <summary>What its folder has of its group. This changes nothing.</summary>
    public List<StoredNode> Stored() =>
        (Embedded is null ? StoredNodes.In(Folder) : StoredNodes.Of(Embedded, Raft))
            ?.ListAround(Group, Raft.Node) ?? [];

    /// <summary>What an application's folder has of the shards of a set. This changes nothing.</summary>
    public List<StoredNode> StoredShards(string set) =>
        (Embedded is null ? null : StoredNodes.Of(Embedded, Raft))?.ListShards(set) ?? [];

    /// <summary>Whether its group's name means a set in its folder. A group with exactly that name wins.</summary>
    public bool NamesSet() => !HasData() && StoredShards(Group).Exists(one => one.Group is not null);

    /// <summary>The other groups and sets with data in an application's folder. This changes nothing.</summary>
    public List<string> OtherGroups() =>
    [
        .. ((Embedded is null ? null : StoredNodes.Of(Embedded, Raft))?.List() ?? []).Select(one => one.Group)
            .OfType<string>().Where(group => group != Group).Select(group => ShardPlace.Of(group)?.Name ?? group)
            .Distinct().Where(name => name != Group),
    ];

    /// <summary>What its folder has, or may have, under its own name. This changes nothing.</summary>
    public List<StoredNode> Own() => Stored().FindAll(one =>
        one.Kind == StoredKind.Unreadable || (one.Misplaced is null && one.Id == StoredNode.IdOf(Group, Raft.Node)));

    /// <summary>Whether its folder has its data. This changes nothing.</summary>
    public bool HasData() => Own().Exists(one => one.Kind == StoredKind.Data);

    /// <summary>Why a node of the store would found no cluster if it started now, or null.</summary>
    public string? Veto() => Raft.IgnoresOtherData || HasData()
        ? null
        : EmptyNodeCheck.Of(Group, Raft.Node, [.. Stored(), .. DataFolder.Beside(Folder, Name, Group)]);

    /// <summary>Reads the settings as the application's host does: files, then variables, then arguments.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="isJournal">Whether it is a journal for persistent actors, even if its name does not say so.</param>
    /// <param name="section">The path of the group's section.</param>
    /// <param name="files">The JSON files.</param>
    /// <param name="settings">Settings such as <c>raft:node=node-1</c>.</param>
    /// <param name="data">The data folder in place of that in the settings, or null.</param>
    /// <exception cref="UsageException">The first error, in one line.</exception>
    public static StoppedNode OfApplication(
        string group, bool isJournal, string section, IEnumerable<string> files, string[] settings, string? data)
    {
        if (!Actors.Protocol.NodeId.IsValid(group))
            throw new UsageException($"--group {group}: must be the name of a group");
        if (settings.FirstOrDefault(one => !one.StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase)
            || !one.Contains('=', StringComparison.Ordinal)) is { } wrong)
            throw new UsageException($"--set {wrong}: with --group it must be like {section}:node=node-1");
        try
        {
            var all = files
                .Aggregate<string, IConfigurationBuilder>(
                    new ConfigurationBuilder(), (sources, file) => sources.AddJsonFile(Path.GetFullPath(file)))
                .AddEnvironmentVariables().AddCommandLine(settings).Build().GetSection(section);
            // The section of a journal can be empty but for the folder.
            var options = new RaftGroupOptions { Section = (section, "") };
            if (all.GetChildren().Any() || data is null)
                SettingsSection.Read(all, options);
            options.DataFolder = data ?? options.DataFolder
                ?? throw new UsageException($"{section}:dataFolder is not set: add --data with the node's folder");
            var name = isJournal || group == JournalNode.DefaultGroup || new NodeName(options.DataFolder, group).IsKept
                ? JournalNode.PrepareOffline(options, group)
                : null;
            if (string.IsNullOrEmpty(options.Node))
                throw new UsageException($"{section}:node is not set: add --set {section}:node=NAME");
            var (raft, config) = HostedSettings.Read(options, RaftSettings.DefaultConfig());
            return new(group, Path.GetFullPath(options.DataFolder), raft)
            {
                Embedded = config,
                NameFile = name,
                RelativeFolder = IfRelative(options.DataFolder),
            };
        }
        catch (Exception broken) when (broken is ConfigurationException or RaftConfigException or IOException
            or InvalidDataException or FormatException or UnauthorizedAccessException)
        {
            throw new UsageException(broken is InvalidDataException { InnerException: not null }
                ? $"{broken.Message} With --group it must be JSON: {broken.GetBaseException().Message}"
                : broken.Message);
        }
    }

    private static string? IfRelative(string folder) => Path.IsPathRooted(folder) ? null : folder;
}
