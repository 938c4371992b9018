using System.Net;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Live;
using Raft.Host.Security;

namespace Raft.Host.Nodes;

/// <summary>Everything that a node needs to start, checked before it changes anything.</summary>
/// <param name="Source">The user's files and options, for error messages.</param>
/// <param name="Config">The whole configuration: the user's settings, and the defaults.</param>
/// <param name="Host">The settings of the process.</param>
/// <param name="Raft">The settings of the consensus.</param>
internal sealed record NodePlan(ConfigSource Source, Config Config, HostSettings Host, RaftSettings Raft)
{
    /// <summary>The settings of autopilot; null if it is off.</summary>
    public AutopilotSettings? Autopilot { get; private init; }

    /// <summary>The node's security; null for a node that is not started.</summary>
    public NodeSecurity? Security { get; private init; }

    /// <summary>The course's part of the node; null for a node that is not started.</summary>
    public ICourse? Course { get; private init; }

    /// <summary>Warnings about weak security; a sentence each.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <summary>Reads the configuration, and finds all errors that it can find without a change.</summary>
    /// <param name="files">The files of the user.</param>
    /// <param name="settings">Options of the form <c>KEY=VALUE</c>.</param>
    /// <param name="data">The folder that holds the folders of all nodes, or null.</param>
    /// <param name="readCourse">Reads the settings of the course's part.</param>
    /// <exception cref="UsageException">The first error, in one line.</exception>
    public static NodePlan Make(
        IReadOnlyList<string> files, IReadOnlyList<string> settings, string? data, Func<Config, ICourse> readCourse) =>
        Read(files, settings, data, plan =>
        {
            FoundersRule.Check(plan.Raft, plan.Autopilot);
            var course = readCourse(plan.Config);
            var log = plan.Host.Log with { IsCourse = course.HasConsole };
            return (plan with { Course = course, Host = plan.Host with { Log = log } }).Secure().CheckFolderAndPorts();
        });

    /// <summary>The same for a node that is not started: ports and security are not checked.</summary>
    /// <exception cref="UsageException">The first error, in one line.</exception>
    public static NodePlan MakeOffline(IReadOnlyList<string> files, IReadOnlyList<string> settings, string? data) =>
        Read(files, settings, data, plan => plan);

    private static NodePlan Read(
        IReadOnlyList<string> files, IReadOnlyList<string> settings, string? data, Func<NodePlan, NodePlan> check)
    {
        var source = ConfigSource.Load(files, settings);
        var reference = Reference();
        source.Check(reference);
        try
        {
            RemovedSettings.CheckClasses(source.Config);
            var memory = ClientMemory.Of(source.Config.WithFallback(reference));
            var defaults = memory.Defaults(reference).WithFallback(reference);
            var config = Beside(source, source.Config.WithFallback(defaults));
            var host = HostSettings.Create(config, data);
            var plan = new NodePlan(source, config, host, RaftSettings.Create(config.GetConfig("raft")))
            {
                Autopilot = AutopilotSettings.Create(config),
            };
            plan.Raft.CheckFrame(config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size") ?? 0);
            SqliteFile.PageBytesOf(config.GetConfig("raft.journal"), "raft.journal");
            return check(plan);
        }
        catch (RaftConfigException wrong)
        {
            throw source.Explain(wrong);
        }
    }

    /// <summary>
    /// The configuration of the node's actor system: the user's, and the settings for its addresses and its folder.
    /// </summary>
    public Config SystemConfig(DataFolder folder) => ConfigurationFactory.ParseString(
        $$"""
        raft {
          data-dir = {{Text(folder.Path)}}
          journal.connection-string = {{Text(SqliteFile.ConnectionTo(folder.Journal))}}
          snapshots.connection-string = {{Text(SqliteFile.ConnectionTo(folder.Snapshots))}}
        }
        akka.remote.dot-netty.tcp {
          hostname = {{Text(Host.Listening.Host)}}
          port = {{Host.Listening.Port}}
          public-hostname = {{Text(Host.Remoting.Host)}}
          public-port = {{Host.Remoting.Port}}
          {{PeerTcpTransport.SettingsFor(Config.GetConfig("akka.remote.dot-netty.tcp"), Security?.Peers is not null)}}
        }
        {{IgnoredSettings.Fixed}}
        {{(Autopilot is null ? "" : ClusterConfig(folder))}}
        """).WithFallback(Config);

    // The seed nodes with the stored addresses of the members, and the role that publishes this node's HTTP address.
    private string ClusterConfig(DataFolder folder)
    {
        var seeds = Config.GetStringList("akka.cluster.seed-nodes");
        var known = seeds is [var seed, ..]
            ? MemberFile.Read(folder.Members).Select(address => seed[..(seed.IndexOf('@') + 1)] + address)
            : [];
        var roles = Config.GetStringList("akka.cluster.roles").Append(KnownNodes.RoleOf(Host.Node, ClientUrl()));
        return $"""
            akka.cluster.seed-nodes = [{string.Join(", ", seeds.Union(known).Select(Text))}]
            akka.cluster.roles = [{string.Join(", ", roles.Select(Text))}]
            """;
    }

    /// <summary>Where clients reach this node: as the settings say, or at the host that its peers use.</summary>
    public string ClientUrl()
    {
        if (Host.DashboardNodes[Host.Node] is { Length: > 0 } named)
            return named;
        // A node can have one network for its peers and another one for its clients.
        var bound = Host.Http.Address;
        var host = IPAddress.TryParse(Host.Remoting.Host, out _) && !IPAddress.IsLoopback(bound)
            && !bound.Equals(IPAddress.Any) && !bound.Equals(IPAddress.IPv6Any) ? $"{bound}" : Host.Remoting.Host;
        return new UriBuilder(Host.Http.Tls is null ? "http" : "https", host, Host.Http.Port)
            .Uri.GetLeftPart(UriPartial.Authority);
    }

    /// <summary>Every setting, with its default.</summary>
    public static Config Reference() => ConfigurationFactory
        .FromResource("Raft.Host.reference.conf", typeof(NodePlan).Assembly)
        .WithFallback(Actors.Remoting.PeerGuard.Settings).WithFallback(RaftSettings.DefaultConfig());

    // A path in a file is relative to that file, not to the folder in which the node is started.
    private static Config Beside(ConfigSource source, Config config)
    {
        var paths = NodeSecurity.Paths.Where(key => config.GetString(key) is { Length: > 0 })
            .Select(key => $"{key} = {Text(source.PathOf(key, config.GetString(key)))}");
        return ConfigurationFactory.ParseString(string.Join('\n', paths)).WithFallback(config);
    }

    private NodePlan Secure()
    {
        var security = NodeSecurity.Create(Config);
        security.RefuseIfOpen(Config, Host, Raft, Course);
        return this with
        {
            Host = Host with
            {
                Http = Host.Http with
                {
                    Tls = security.Http is { } files ? files.Current : null,
                    Tokens = security.Tokens,
                    Certificates = security.Clients,
                },
            },
            Security = security,
            Warnings = [.. security.Warnings(Config, Host, Raft)],
        };
    }

    /// <summary>A text in HOCON's format.</summary>
    public static string Text(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns the plan with the IP addresses to bind.</summary>
    private NodePlan CheckFolderAndPorts()
    {
        DataFolder.RefuseIfLinked(Host.DataFolder);
        DataFolder.RefuseIfInUse(Host.DataFolder);
        var listen = new ListenAddresses(Config);
        var host = listen.Resolve(Host, NodeSecurity.MayBeOpen(Config));
        listen.Check(host);
        if (host.Http.Probes is { } probes)
            Ports.Check("raft.host.probes.port", $"{probes.Port}", probes.Address.ToString(), probes.Port);
        Course?.CheckPorts();
        return this with { Host = host };
    }
}
