using Akka.Configuration;

namespace Raft.Host.Configuration;

/// <summary>
/// Defaults for a process with little memory, such as one in a small container. The state and each buffer for data of
/// clients and peers have at most a sixteenth of the memory. Settings of the user do not change.
/// </summary>
internal static class SmallMemory
{
    private const int Share = 16;

    // Each can be full alone, and all of them at the same time when many clients write large values.
    private static readonly string[] Bounds =
    [
        "raft.host.http.max-body-memory",
        "raft.host.watch.history-size",
    ];

    /// <summary>
    /// How many bytes this process may use: the memory of the machine, of its container, or its heap's limit.
    /// </summary>
    public static long Available => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The defaults that replace larger ones.</summary>
    /// <param name="reference">The defaults of a process with enough memory.</param>
    /// <param name="available">How many bytes the process may use.</param>
    public static Config Defaults(Config reference, long available) =>
        ConfigurationFactory.ParseString(string.Join('\n', Bounds
            .Where(key => reference.GetByteSize(key) > available / Share)
            .Select(key => $"{key} = {available / Share}B")));
}
