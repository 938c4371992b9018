using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Host.Configuration;

namespace Raft.Host.Nodes;

/// <summary>The settings of a node that does not run: one of the store, or one of a group in an application.</summary>
/// <param name="Group">Its group.</param>
/// <param name="Folder">Its data folder.</param>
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

    public static StoppedNode Of(NodePlan plan) =>
        new(plan.Host.Group, plan.Host.DataFolder, plan.Raft) { Store = plan };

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
            return new(group, options.DataFolder, raft) { Embedded = config, NameFile = name };
        }
        catch (Exception broken) when (broken is ConfigurationException or RaftConfigException or IOException
            or InvalidDataException or FormatException or UnauthorizedAccessException)
        {
            throw new UsageException(broken is InvalidDataException { InnerException: not null }
                ? $"{broken.Message} With --group it must be JSON: {broken.GetBaseException().Message}"
                : broken.Message);
        }
    }
}
