using System.Collections.Concurrent;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>The place of a node in its cluster.</summary>
/// <param name="Number">From 1.</param>
/// <param name="Disk">The folder that stands for its disk.</param>
/// <param name="PeerPorts">Those of all nodes.</param>
/// <param name="Settings">More settings below <c>raft</c>, each as <c>KEY=VALUE</c>.</param>
internal sealed record NodePlace(int Number, string Disk, int[] PeerPorts, string[] Settings)
{
    /// <summary>All nodes start and stop together, so Akka.Remote would wait for its peers in each state.</summary>
    public const string QuickRemoting = "akka.remote { flush-wait-on-shutdown = 10ms, retry-gate-closed-for = 50ms }";

    public string Name => $"node-{Number}";

    public string Data => Path.Combine(Disk, "data");

    /// <summary>All settings below <c>raft</c>. Elections are quick, because each state needs one.</summary>
    public IEnumerable<string> AllSettings =>
    [
        $"node={Name}", .. PeerPorts.Select((port, i) => $"members.node-{i + 1}=127.0.0.1:{port}"),
        .. PeerPorts.Length == 1
            ? (string[])["heartbeat-interval=10ms", "election-timeout.min=40ms", "election-timeout.max=80ms"]
            : ["heartbeat-interval=40ms", "election-timeout.min=200ms", "election-timeout.max=400ms"],
        "journal-deadline=2m", .. Settings,
    ];

    /// <summary>Whether nothing of a stopped node is left that could write into the next state.</summary>
    public bool IsAtRest => FreePort.IsFree(PeerPorts[Number - 1]) && !OpenFiles.Any();

    public IEnumerable<string> OpenFiles => Directory.GetFiles("/proc/self/fd")
        .Select(file => new FileInfo(file).LinkTarget ?? "")
        .Where(path => path.StartsWith(Disk, StringComparison.Ordinal));
}

/// <summary>A running node of one of the product's uses, seen as a map of texts.</summary>
internal abstract class PoweredNode : IAsyncDisposable
{
    /// <summary>The time limit of a request.</summary>
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>What the node has logged.</summary>
    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>Whether it has stopped by itself.</summary>
    public abstract bool HasStopped { get; }

    /// <summary>Writes a key, or deletes it for null. Returns whether that was acknowledged.</summary>
    public abstract Task<bool> Write(string key, string? value);

    /// <summary>Reads all keys linearizably. Returns null if the node cannot respond now.</summary>
    public abstract Task<Dictionary<string, string>?> Read();

    public abstract ValueTask DisposeAsync();
}
