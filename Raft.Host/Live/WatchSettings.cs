using Raft.Host.Configuration;

namespace Raft.Host.Live;

/// <summary>How many changes a node keeps for watchers of its store.</summary>
/// <param name="History">The most changes that it keeps.</param>
/// <param name="HistoryBytes">The most bytes of keys and values among them.</param>
/// <param name="MaxWatchers">The most watches at a time, and the most streams of them.</param>
internal sealed record WatchSettings(int History, long HistoryBytes, int MaxWatchers)
{
    /// <summary>The memory for clients.</summary>
    internal ClientMemory Memory { get; init; } = ClientMemory.Default;

    /// <summary>The defaults of reference.conf.</summary>
    public static WatchSettings Default { get; } = new(10_000, 16 << 20, 10_000);
}
