using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>The settings of autopilot, <c>raft.autopilot</c>.</summary>
internal sealed record AutopilotSettings
{
    /// <summary>The key of <see cref="AwaitedSeeds"/>.</summary>
    public const string WaitForSeeds = "autopilot.wait-for-seeds";

    /// <summary>The group's position among its shards, from 0; null if it is no shard.</summary>
    internal int? Shard { get; init; }

    /// <summary>The role of the Akka.Cluster members that run a node of the group.</summary>
    public string Role { get; init; } = "raft";

    /// <summary>The number of nodes with which the group is bootstrapped. It is odd.</summary>
    public int BootstrapExpect { get; init; } = 3;

    /// <summary>The only node that may bootstrap the group, as <c>host:port</c> of its Akka.Remote.</summary>
    public required string Founder { get; init; }

    /// <summary>The seed nodes, as <c>host:port</c>, that must have joined before the group is bootstrapped.</summary>
    public IReadOnlyList<string> AwaitedSeeds { get; init; } = [];

    /// <summary>
    /// How many members must have joined before the group is bootstrapped. Akka.Management forms a cluster without seed
    /// nodes, so the number of members that it has to discover stands in for <see cref="AwaitedSeeds"/>.
    /// </summary>
    public int AwaitedContacts { get; init; }

    /// <summary>All seed nodes. An operator's order needs them, also if autopilot itself would not wait.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>The number of members that discovery requires, which stands in for <see cref="Seeds"/>.</summary>
    public int Contacts { get; init; }

    /// <summary>The fewest voters after a removal.</summary>
    public int MinQuorum { get; init; } = 3;

    /// <summary>The most voters. It is odd. The other members are learners, and replace voters that fail.</summary>
    public int MaxVoters { get; init; } = 5;

    /// <summary>
    /// The time for which a learner must keep up with the log before it becomes a voter, and after which a member that
    /// left the cluster is removed.
    /// </summary>
    public TimeSpan Stabilisation { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time without an answer after which a member is removed that has not left the cluster.</summary>
    public TimeSpan DeadServer { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The prefix of the roles that are zones.</summary>
    public string ZonePrefix { get; init; } = "zone-";

    /// <summary>The interval at which autopilot checks the members.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The zone of a member of Akka.Cluster with these roles, or an empty text.</summary>
    public string ZoneAmong(IEnumerable<string> roles) => roles.Order(StringComparer.Ordinal)
        .FirstOrDefault(role => role.StartsWith(ZonePrefix, StringComparison.Ordinal)) ?? "";

    /// <summary>
    /// Reads <c>raft.autopilot</c> from the configuration of an actor system. Returns null if it is off.
    /// </summary>
    /// <param name="config">The whole configuration, with the defaults of this library.</param>
    /// <param name="hasCluster">Whether the system runs Akka.Cluster. Akka.Hosting sets that outside of HOCON.</param>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public static AutopilotSettings? Create(Config config, bool hasCluster = false)
    {
        var read = new SettingsReader(config.Section("raft")!, "raft");
        if (!read.Switch("autopilot.enabled"))
            return null;
        if (!hasCluster
            && !config.GetString("akka.actor.provider", "").Contains("cluster", StringComparison.OrdinalIgnoreCase))
            throw read.Bad("autopilot.enabled", "it needs akka.actor.provider = cluster");
        if (!config.GetStringList("akka.cluster.roles").Contains(read.Text("autopilot.role")))
            throw read.Bad("autopilot.role", "it is not in akka.cluster.roles, so this node would not be in the group");
        var most = TimeSpan.FromDays(30);
        var waits = !read.IsAuto(WaitForSeeds) && read.Switch(WaitForSeeds);
        var seeds = SeedsIn(config);
        var contacts = seeds is [] ? ContactsIn(config) : 0;
        var settings = new AutopilotSettings
        {
            Role = read.Text("autopilot.role"),
            BootstrapExpect = read.Count("autopilot.bootstrap-expect", 1, 99),
            Founder = FounderIn(config) ?? throw read.Bad("autopilot.founder", "akka.cluster.seed-nodes is empty, so "
                + "set the node here, as host:port, that may bootstrap the group"),
            AwaitedSeeds = waits ? seeds : [],
            AwaitedContacts = waits ? contacts : 0,
            Seeds = seeds,
            Contacts = contacts,
            MinQuorum = read.Count("autopilot.min-quorum", 1, 99),
            MaxVoters = read.Count("autopilot.max-voters", 1, 99),
            Stabilisation = read.Span("autopilot.stabilisation", TimeSpan.Zero, most),
            DeadServer = read.Span("autopilot.dead-server", TimeSpan.FromSeconds(1), most),
            ZonePrefix = read.Text("autopilot.zone-prefix"),
            Interval = read.Span("autopilot.interval", TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1)),
        };
        const string odd = "it must be odd: an even number of voters tolerates no more failures than one voter less";
        if (settings.MaxVoters % 2 == 0)
            throw read.Bad("autopilot.max-voters", odd);
        if (settings.BootstrapExpect % 2 == 0)
            throw read.Bad("autopilot.bootstrap-expect", odd);
        if (settings.BootstrapExpect > settings.MaxVoters)
            throw read.Bad("autopilot.bootstrap-expect", "it must be at most raft.autopilot.max-voters, which is "
                + $"{settings.MaxVoters}, because these nodes are voters");
        if (settings.MinQuorum > settings.MaxVoters)
            throw read.Bad("autopilot.min-quorum", "it must be at most raft.autopilot.max-voters, which is "
                + $"{settings.MaxVoters}");
        return settings;
    }

    /// <summary>
    /// What a tool without Akka.Cluster can read from a node's configuration; null without autopilot.
    /// </summary>
    /// <param name="node">The node's settings.</param>
    /// <param name="config">The configuration of its actor system.</param>
    /// <param name="isShard">Whether its group is a shard.</param>
    public static ExpectedVoters? VotersOf(RaftSettings node, Config config, bool isShard)
    {
        if (isShard && node.Replicas > 0)
            return new(node.Replicas, node.Replicas, Founder: null) { IsPlaced = true };
        if (!node.HasAutopilot)
            return null;
        var read = new SettingsReader(config.WithFallback(SettingsReader.Defaults()).GetConfig("raft"), "raft");
        return new(
            read.Count("autopilot.bootstrap-expect", 1, 99), read.Count("autopilot.max-voters", 1, 99),
            FounderIn(config));
    }

    /// <summary>The <see cref="Founder"/> in the configuration of an actor system, or null if it names none.</summary>
    public static string? FounderIn(Config config)
    {
        if (config.GetString("raft.autopilot.founder", "") is { Length: > 0 } named)
            return HostNames.PlaceOf(named);
        return SeedsIn(config).FirstOrDefault();
    }

    // Akka.Management has its defaults also in a system that discovers nothing.
    private static int ContactsIn(Config config)
    {
        const string discovery = "akka.management.cluster.bootstrap.contact-point-discovery";
        var method = config.GetString($"{discovery}.discovery-method", "akka.discovery");
        if (method == "akka.discovery")
            method = config.GetString("akka.discovery.method", "");
        return method is "" or "<method>" ? 0 : config.GetInt($"{discovery}.required-contact-point-nr", 0);
    }

    private static string[] SeedsIn(Config config) =>
        [.. config.GetStringList("akka.cluster.seed-nodes", []).Select(HostNames.PlaceOf)];
}
