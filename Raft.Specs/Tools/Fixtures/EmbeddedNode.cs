namespace Raft.Specs.Tools.Fixtures;

/// <summary>The configuration of a process that has a node of a group in its own actor system.</summary>
internal static class EmbeddedNode
{
    /// <summary>Returns the settings of the node as HOCON, without the process's own address.</summary>
    /// <param name="folder">The folder for the node's data.</param>
    /// <param name="node">The position of its port, from 0.</param>
    /// <param name="ports">The ports at which the nodes reach each other.</param>
    public static string Configure(string folder, int node, IReadOnlyList<int> ports)
    {
        var members = ports.Select((port, i) => $"node-{i + 1} = \"127.0.0.1:{port}\"");
        var data = Path.Combine(folder, $"node-{node + 1}").Replace('\\', '/');
        return $$"""
            akka.remote.dot-netty.tcp.maximum-frame-size = 4MiB
            raft {
              node = node-{{node + 1}}
              members { {{string.Join(", ", members)}} }
              journal.connection-string = "Data Source={{data}}.db"
              snapshots.connection-string = "Data Source={{data}}-snapshots.db"
            }
            """;
    }
}
