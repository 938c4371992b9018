using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Offline;

namespace Raft.Actors.Hosting;

/// <summary>
/// Opens the data folder of a node that does not run: to restore a backup into it, or to continue from it after the
/// loss of a majority. It reads the node's settings as the host does, so the node can start with the result.
/// </summary>
public static class RaftOffline
{
    private static readonly Config Local =
        ConfigurationFactory.ParseString("akka { loglevel = WARNING, actor.provider = local }");

    /// <summary>Opens a stopped node, with the settings in a section of the host's configuration.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="settings">The section that the host passes to <c>WithRaftGroup</c>.</param>
    /// <param name="work">Gets the node, and may use it until its task ends.</param>
    /// <exception cref="RaftConfigException">A setting is missing or not valid.</exception>
    public static Task Open(string group, IConfigurationSection settings, Func<OfflineNode, Task> work)
    {
        var options = new RaftGroupOptions();
        SettingsSection.Read(settings, options);
        return Open(group, options, work);
    }

    /// <summary>
    /// Opens a stopped node that you configure in code. The options must include any other HOCON of the node.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="options">The options of the node.</param>
    /// <param name="work">Gets the node, and may use it until its task ends.</param>
    /// <exception cref="RaftConfigException">A setting is missing or not valid.</exception>
    public static async Task Open(string group, RaftGroupOptions options, Func<OfflineNode, Task> work)
    {
        var system = ActorSystem.Create(
            "offline", Local.WithFallback(options.ToConfig()).WithFallback(RaftSettings.DefaultConfig()));
        try
        {
            var settings = HostedSettings.Of(group, options, system, system.Settings.Config).Settings;
            await work(new OfflineNode(system, group, settings)).ConfigureAwait(false);
        }
        finally
        {
            await system.Terminate().ConfigureAwait(false);
        }
    }
}
