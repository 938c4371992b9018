using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;
using Raft.Persistence.Machine;
using static Raft.Actors.Hosting.JournalNode;

namespace Raft.Persistence;

/// <summary>
/// Decides from the settings whether a process has a node of a journal or is a client, and fills in what a node with
/// only a folder lacks. Two members of an Akka.Cluster must never each begin a journal of their own.
/// </summary>
internal sealed class JournalMember
{
    private const int LeastCommandBytes = 64 << 10, MostCommandBytes = 512 << 10;

    /// <summary>The tested size. Earlier versions had no such limit, so a larger journal only gets a warning.</summary>
    public const long SupportedBytes = 2L << 30;

    private static readonly Config Defaults = RaftPersistence.DefaultConfig();

    private readonly ExtendedActorSystem _system;
    private readonly RaftGroupOptions _options;
    private readonly string _group;

    public JournalMember(ExtendedActorSystem system, string plugin)
    {
        _system = system;
        var given = system.Settings.Config.GetConfig(plugin);
        if (given?.HasPath("class") != true)
            throw new RaftConfigException(plugin, "(not set)", "call WithRaftPersistence, or start the actor system "
                + "with RaftPersistence.DefaultConfig() as the fallback of its configuration");
        var own = given.WithFallback(Defaults.GetConfig(RaftPersistence.JournalId));
        RaftGroups.Get(system);                 // adds the library's defaults
        Plugin = new SettingsReader(own, plugin);
        (_group, _options) = (Plugin.Text("group"), HostedJournals.OptionsOf(system, plugin) ?? new());
        if (string.IsNullOrEmpty(_options.DataFolder))
            _options.DataFolder = own.GetString("data-folder", "") is { Length: > 0 } folder ? folder : null;
        _options.Section ??= ("raft", "");      // so that no other group takes these options
        Prefer(own, "election-timeout.min", "election-timeout.max");
        Prefer(own, "snapshot.every-size");
        Prefer(own, "snapshot.retain-size");
        Prefer(own, "snapshot.transfer-log-size");
    }

    /// <summary>The settings of the plug-in.</summary>
    public SettingsReader Plugin { get; }

    /// <summary>The size of commands. A larger one would delay the small writes behind it.</summary>
    public int CommandBytes => (int)Math.Min(
        Math.Min(MostCommandBytes, Raft.Size("max-command-size", LeastCommandBytes, 16 << 20)),
        Transport.Of(_system).FrameBytes is > 0 and var frame
            ? Math.Max(LeastCommandBytes, frame - RaftCodec.FrameOverheadBytes)
            : long.MaxValue);

    /// <summary>A time for which a read can wait at a node: neither the node nor the client gives it up.</summary>
    public TimeSpan LongestWait =>
        TimeSpan.FromSeconds(Math.Min(2, Raft.Span("election-timeout.max").TotalSeconds) * 0.8);

    /// <summary>What to check if the group does not respond.</summary>
    public string Advice { get; private set; } = "Check that a majority of its nodes runs";

    private Config All => _options.ToConfig().WithFallback(_system.Settings.Config);

    private SettingsReader Raft => new(All.GetConfig("raft"), "raft");

    private Address Self => _system.Provider.DefaultAddress;

    private string Place => HostNames.PlaceOf($"{Self.Host}:{Self.Port}");

    private bool IsInCluster => _system.Settings.HasCluster;

    private string Role => Raft.Text("autopilot.role");

    private List<string> Members => MembersIn(_options, All);

    /// <summary>Whether the settings say nothing about other nodes.</summary>
    private bool IsAlone => IsAloneIn(_options, All);

    /// <summary>Starts this process's node, or returns null if it is a client.</summary>
    public HostedGroup? StartNode()
    {
        var named = All.GetString("raft.node", "");
        if (IsInCluster ? !All.GetStringList("akka.cluster.roles").Contains(Role)
            : named.Length == 0 && _options.DataFolder is null && Members.Count > 0)
            return null;
        var name = new NodeName(_options.DataFolder, _group);
        _options.Node = named = name.Choose(named) ?? (Members.Count == 0 ? FirstName() : "");
        if (Raft.IsAuto(AutopilotSettings.WaitForSeeds))
            Set(_options, AutopilotSettings.WaitForSeeds, "on");
        if (IsAlone && IsInCluster)
            BeginWithTheFounder(_options, All, Self.Host!);
        else if (IsAlone)
            _options.Members[named] = Self.HasGlobalScope ? $"{Self.Host}:{Self.Port}" : NewMembers.NoAddress;
        var supported = HasDefault(_options, All, "max-state-size") ? SupportedBytes : long.MaxValue;
        var node = new HostedGroup(
            _group, _options, _ => null!, (_, _) => new JournalMachine { SupportedBytes = supported },
            group => new JournalContents(group));
        node.StartIn(_system);
        name.Keep(named);
        return node;
    }

    /// <summary>Creates the client of a process without a node.</summary>
    public RaftClient Connect()
    {
        if (!Self.HasGlobalScope)
            throw Raft.Bad("node", "a process without a node and a dataFolder is a client, which needs Akka.Remote");
        Keyring.Of(_system).Adopt(ClusterSecret.Create(All.GetConfig("raft")));
        if (!IsInCluster)
            return RaftClient.Connect(
                _system, _group, Members.Select(one => Address.Parse(RemotePeers.RootOf(one, Self))));
        if (_options.DataFolder is { } folder && IsAlone
            && (AutopilotSettings.FounderIn(All) is not { } founder || founder == Place))
            throw new RaftConfigException("dataFolder", folder, $"only members with the role {Role} keep the journal. "
                + "Add it to the roles of this member, or remove dataFolder to make it a client");
        _system.Log.Info("This member is a client of the group {0}, because it lacks the role {1}", _group, Role);
        Advice = $"Check that a majority of the members with the role {Role} runs";
        return RaftClient.ConnectToRole(_system, _group, Role);
    }

    private string FirstName()
    {
        if (!IsInCluster)
            return NodeName.First;
        var host = Self.Host!.Select(one => char.IsAsciiLetterOrDigit(one) || one == '.' ? one : '-');
        return $"{string.Concat(host.Take(NodeId.MaxLength - ":65535".Length))}-{Self.Port}";
    }

    /// <summary>Uses the journal's defaults for settings that belong together, unless the user has set one.</summary>
    private void Prefer(Config plugin, params string[] keys)
    {
        foreach (var key in keys.All(key => HasDefault(_options, _system.Settings.Config, key)) ? keys : [])
            Set(_options, key, plugin.GetString($"node-defaults.{key}"));
    }
}
