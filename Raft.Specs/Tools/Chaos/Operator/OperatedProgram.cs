using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>The three things that an operator can have in a cluster.</summary>
internal enum ClusterUse
{
    /// <summary>The key-value store of the program <c>raft</c>.</summary>
    Store,

    /// <summary>A user's <c>RaftMachine</c>.</summary>
    Machine,

    /// <summary>The journal for persistent actors.</summary>
    Journal,
}

/// <summary>What differs between the uses: the files, the start, and a few options of the command.</summary>
internal abstract class OperatedProgram
{
    public abstract string Group { get; }

    /// <summary>The name of a node's file.</summary>
    public abstract string FileName { get; }

    /// <summary>The path in <c>--nodes</c>.</summary>
    public abstract string AdminPath { get; }

    /// <summary>The path below which a process has the routes of its own node.</summary>
    public abstract string NodePath(string group);

    public static OperatedProgram Of(ClusterUse use) =>
        use == ClusterUse.Store ? new StoreProgram() : new UsersProgram(use == ClusterUse.Journal);

    /// <summary>The text of a node's file.</summary>
    /// <param name="node">Its settings.</param>
    /// <param name="clients">Its HTTP address.</param>
    /// <param name="hocon">The settings that all nodes share.</param>
    public abstract string TextOf(NodeSettings node, Uri clients, string hocon);

    public abstract string DataOf(NodeSettings node);

    /// <summary>Starts a node, with the program of a release unless that is null.</summary>
    public abstract HostProcess Launch(NodeSettings node, string file, string? release);

    /// <summary>The options that select the group of a running cluster.</summary>
    public abstract string[] OnlineOptions();

    /// <summary>The options that select a stopped node.</summary>
    public abstract string[] OfflineOptions(NodeSettings node, string file);

    private sealed class StoreProgram : OperatedProgram
    {
        public override string Group => "kv";

        public override string FileName => "node.conf";

        public override string AdminPath => "";

        public override string NodePath(string group) => "";

        public override string TextOf(NodeSettings node, Uri clients, string hocon) => $$"""
            raft {
              node = {{node.Name}}
              group = {{node.Group}}
              members { {{string.Join(", ", node.Members.Select(one => $"{one.Key} = \"{one.Value}\""))}} }
              join = {{(node.Joins ? "on" : "off")}}
              founders = {{(node.AwaitsAllFounders ? "all" : "majority")}}
              host.http.port = {{clients.Port}}
            }
            {{hocon}}
            """;

        public override string DataOf(NodeSettings node) => Path.Combine(node.Volume, node.Name);

        public override HostProcess Launch(NodeSettings node, string file, string? release) => release is null
            ? HostProcess.StartWith(UpgradePace.Shared.Variables, ["node", .. OfflineOptions(node, file)])
            : HostProcess.StartVersion(release, UpgradePace.Shared.Variables, ["node", .. OfflineOptions(node, file)]);

        public override string[] OnlineOptions() => [];

        public override string[] OfflineOptions(NodeSettings node, string file) =>
            ["--config", file, "--data", node.Volume];
    }

    /// <summary>A <see cref="NotesProgram"/>. The operator has none of its code.</summary>
    private sealed class UsersProgram(bool isJournal) : OperatedProgram
    {
        public override string Group => isJournal ? NotesProgram.Journal : "notes";

        public override string FileName => "appsettings.json";

        public override string AdminPath => NotesProgram.AdminPath;

        public override string NodePath(string group) => $"{AdminPath}/groups/{group}";

        public override string TextOf(NodeSettings node, Uri clients, string hocon) => JsonSerializer.Serialize(new
        {
            urls = $"{clients}",
            logging = new { logLevel = new { @default = "Warning", microsoft = "Critical" } },
            raft = new
            {
                node = node.Name,
                members = node.Members,
                dataFolder = DataOf(node),
                clusterId = "shop",
                founders = node.AwaitsAllFounders ? "all" : "majority",
                join = node.Joins,
                secret = new { text = "only for these specs" },
                hocon,
            },
        });

        public override string DataOf(NodeSettings node) => Path.Combine(node.Volume, "data");

        public override HostProcess Launch(NodeSettings node, string file, string? release) =>
            HostProcess.StartSpecs(UpgradePace.Shared.Variables, NotesProgram.Verb, file, node.Group);

        public override string[] OnlineOptions() => ["--group", Group];

        public override string[] OfflineOptions(NodeSettings node, string file) =>
            ["--config", file, "--group", node.Group];
    }
}
