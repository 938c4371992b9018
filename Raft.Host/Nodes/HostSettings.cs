using System.Net;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Host.Audit;
using Raft.Host.Configuration;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Security;

namespace Raft.Host.Nodes;

/// <summary>The settings under <c>raft.host</c>, and the node's own name and addresses.</summary>
/// <param name="Node">This node's name.</param>
/// <param name="Group">The group's name.</param>
/// <param name="Remoting">Where its peers reach it: its own entry in <c>raft.members</c>.</param>
/// <param name="Listening">Where it listens for them: the same address, unless <c>raft.host.peers</c> has
/// another one.</param>
/// <param name="Peers">The other members' names by their addresses.</param>
/// <param name="DataFolder">This node's own folder, as an absolute path.</param>
/// <param name="Http">Where clients reach it.</param>
/// <param name="StopTimeout">How long a stop may take.</param>
internal sealed record HostSettings(
    string Node,
    string Group,
    DnsEndPoint Remoting,
    DnsEndPoint Listening,
    IReadOnlyDictionary<string, string> Peers,
    string DataFolder,
    HttpSettings Http,
    TimeSpan StopTimeout)
{
    /// <summary>Every node's HTTP address for browsers, by its name; empty to show only this node.</summary>
    public IReadOnlyDictionary<string, string> DashboardNodes { get; init; } = new Dictionary<string, string>();

    /// <summary>How many changes the node keeps for watchers of its store.</summary>
    public WatchSettings Watch { get; init; } = WatchSettings.Default;

    /// <summary>Whether and where the node records requests; null for no record.</summary>
    public AuditSettings? Audit { get; init; }

    /// <summary>The settings of the node's log.</summary>
    internal Nodes.LogSettings Log { get; init; } = new(Nodes.LogFormat.Text, Nodes.LogImportance.Info);

    /// <summary>Reads and checks the settings.</summary>
    /// <param name="config">The whole configuration, defaults included.</param>
    /// <param name="data">
    /// The folder that holds the folders of all nodes, when it was named on the command line.
    /// </param>
    /// <exception cref="RaftConfigException">A setting cannot be used.</exception>
    public static HostSettings Create(Config config, string? data)
    {
        var node = config.GetString("raft.node", "");
        var read = new SettingsReader(config);
        var listen = new ListenAddresses(config);
        var http = new HttpSettings(
            listen.ForClients(),
            read.Count("raft.host.http.port", 1, 65535),
            read.Span("raft.host.request-timeout"),
            read.Span("raft.host.max-request-timeout"),
            read.Count("raft.host.http.max-connections", 1, 1_000_000))
        {
            Limits = Limits(read),
            Memory = ClientMemory.Of(config),
            Names = Names(config),
            Probes = ProbesOf(read),
            HasPublicMembers = read.Switch("raft.host.http.public-members"),
            Readiness = new Readiness(read.Count("raft.host.max-apply-lag", 0, 1_000_000_000)),
        };
        if (http.RequestTimeout > http.MaxRequestTimeout)
            throw new RaftConfigException(
                "raft.host.request-timeout",
                config.GetString("raft.host.request-timeout"),
                "must not be longer than raft.host.max-request-timeout");
        var members = Members(config);
        var remoting = OwnAddress(members, node);
        if (remoting.Port == http.Port)
            throw new RaftConfigException(
                "raft.host.http.port", $"{http.Port}", $"is also the port of raft.members.{node}; use another one");
        if (http.Probes?.Port is { } probes && (probes == http.Port || probes == remoting.Port))
            throw new RaftConfigException(
                "raft.host.probes.port", $"{probes}", "is also the port for clients or for peers; use another one");
        var group = config.GetString("raft.group");
        if (!NodeId.IsValid(group))
            throw new RaftConfigException("raft.group", group, $"must be {MemberRules.NameRule}");
        var folder = data is null ? config.GetString("raft.data-dir", "") : Path.Combine(data, node);
        if (folder.Length == 0)
            folder = Path.Combine("data", node);
        // RaftSettings refuses two members with one address.
        var peers = members.Where(member => member.Key != node)
            .Select(member => (Address: HostNames.WithPortInAkka(member.Value), Name: member.Key))
            .DistinctBy(peer => peer.Address).ToDictionary();
        return new HostSettings(
            node,
            group,
            remoting,
            listen.ForPeers(remoting),
            peers,
            Path.GetFullPath(folder),
            http,
            read.Span("raft.host.stop-timeout"))
        {
            DashboardNodes = DashboardAddresses(config, node),
            Watch = new WatchSettings(
                read.Count("raft.host.watch.history", 1, 10_000_000),
                read.Size("raft.host.watch.history-size", 1 << 10, 1 << 30),
                read.Count("raft.host.watch.max-watchers", 1, 100_000))
            {
                Memory = http.Memory,
            },
            Audit = AuditOf(config, read, Path.GetFullPath(folder)),
            Log = Nodes.LogSettings.Create(config),
        };
    }

    private static IPEndPoint? ProbesOf(SettingsReader read)
    {
        var (host, port) = (read.Address("raft.host.probes.host"), read.Count("raft.host.probes.port", 0, 65535));
        return port == 0 ? null : new IPEndPoint(host, port);
    }

    private static AuditSettings? AuditOf(Config config, SettingsReader read, string data)
    {
        var folder = config.GetString("raft.host.audit.folder", "");
        var settings = new AuditSettings(
            folder.Length > 0 ? Path.GetFullPath(folder) : Path.Combine(data, "audit"),
            read.Switch("raft.host.audit.reads"),
            read.Size("raft.host.audit.max-file-size", 64 << 10, 1 << 30),
            read.Count("raft.host.audit.max-files", 1, 1000));
        return read.Switch("raft.host.audit.enabled") ? settings : null;
    }

    private static HttpLimits Limits(SettingsReader read) => new()
    {
        MaxHeaderBytes = (int)read.Size("raft.host.http.max-header-size", 1024, 256 * 1024),
        HeaderTimeout = read.Span("raft.host.http.header-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
        IdleTimeout = read.Span("raft.host.http.idle-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
        MaxConnectionsPerAddress = read.Count("raft.host.http.max-connections-per-address", 1, 1_000_000),
        MaxBodyMemory = read.Size("raft.host.http.max-body-memory", 1 << 20, 1L << 36),
        MaxResponseMemory = read.Size("raft.host.http.max-response-memory", 0, 1L << 36),
        MaxResponseDisk = read.Size("raft.host.http.max-response-disk", 0, 1L << 40),
        MaxConnectionMemory = read.Size("raft.host.http.max-connection-memory", 0, 1L << 36),
        MinBodyBytesPerSecond = read.Count("raft.host.http.min-body-rate", 1, 1_000_000_000),
        MaxRequestsPerSecond = read.Count("raft.host.http.max-requests-per-second", 1, 10_000_000),
    };

    private static IReadOnlyList<string> Names(Config config)
    {
        const string key = "raft.host.http.names";
        var names = config.GetStringList(key);
        return names.FirstOrDefault(name => Uri.CheckHostName(name) == UriHostNameType.Unknown) is { } wrong
            ? throw new RaftConfigException(key, wrong, "must be names without a port, such as db-1.example.com")
            : [.. names];
    }

    private static Dictionary<string, string> DashboardAddresses(Config config, string node)
    {
        const string key = "raft.host.dashboard.nodes";
        // The page always reaches the node that serves it.
        var addresses = new Dictionary<string, string>(StringComparer.Ordinal) { [node] = "" };
        foreach (var (quoted, value) in config.GetConfig(key)?.AsEnumerable() ?? [])
        {
            var (name, text) = (quoted.Trim('"'), value.GetString());
            if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https")
                || address.PathAndQuery != "/" || address.UserInfo.Length > 0)
                throw new RaftConfigException($"{key}.{name}", text, "must be like http://127.0.0.1:8001");
            addresses[name] = address.GetLeftPart(UriPartial.Authority);
        }
        return addresses;
    }

    private static Dictionary<string, string> Members(Config config) =>
        config.GetConfig("raft.members")?.AsEnumerable().ToDictionary(
            member => member.Key.Trim('"'), member => member.Value.GetString(), StringComparer.Ordinal) ?? [];

    private static DnsEndPoint OwnAddress(Dictionary<string, string> members, string node)
    {
        var names = string.Join(", ", members.Keys.Order(StringComparer.Ordinal));
        if (node.Length == 0)
            throw new RaftConfigException(
                "raft.node", "", members.Count == 0 ? "must name this node" : $"must be one of {names}");
        if (members.Count == 0)
            throw new RaftConfigException(
                "raft.members", "",
                $"has no address for {node}. A node that joins a cluster lists only itself, with raft.join = on");
        if (!members.TryGetValue(node, out var address))
            throw new RaftConfigException("raft.node", node, $"is not one of raft.members ({names})");
        return MemberRules.EndPoint(address)
            ?? throw new RaftConfigException($"raft.members.{node}", address, "must be host:port");
    }
}
