using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Memory;
using Raft.Actors.Node;

namespace Raft.Host.Configuration;

/// <summary>
/// Divides the memory for clients into the budgets of the program. All of them can be full at the same time, and
/// together they are the whole share. They are defaults: a setting of the user replaces its part.
/// </summary>
/// <param name="Bytes">The share for clients in the memory plan of the process.</param>
internal readonly record struct ClientMemory(long Bytes)
{
    /// <summary>The share of a process without <c>raft.memory</c>.</summary>
    public static ClientMemory Default { get; } = new(MemoryShare.Clients.Of(MemoryPlans.HeapBytes));

    /// <summary>The bodies of requests.</summary>
    public long Bodies => Part(12);

    /// <summary>Responses. Small ones may use an eighth more.</summary>
    public long Responses => Part(24) - Shifted;

    /// <summary>Connections, open calls and watches.</summary>
    public long Connections => Math.Max(Part(17), 32 << 20) + (Shifted / 8 * 9);

    /// <summary>The changes that wait to be sent to watches.</summary>
    public long Changes => Part(4);

    /// <summary>The old items that reads in progress keep beyond the history.</summary>
    public long Pins => Part(4);

    // Responses can wait or go to the disk, connections cannot. So from 512 MiB to 1 GiB their growth goes to these.
    private long Shifted => Math.Clamp(Part(24) - (48 << 20), 0, 48 << 20);

    /// <summary>The share by <c>raft.memory</c>.</summary>
    /// <exception cref="RaftConfigException">That setting cannot be used.</exception>
    public static ClientMemory Of(Config config) =>
        new(MemoryPlans.AmountOf(new SettingsReader(config.GetConfig("raft"), "raft")).LimitOf(MemoryShare.Clients));

    /// <summary>The defaults that replace larger ones of reference.conf.</summary>
    public Config Defaults(Config reference) => ConfigurationFactory.ParseString(string.Join('\n',
        new Dictionary<string, long>
        {
            ["raft.host.http.max-body-memory"] = Bodies,
            ["raft.host.watch.history-size"] = Changes,
        }
            .Where(part => reference.GetByteSize(part.Key) > part.Value)
            .Select(part => $"{part.Key} = {part.Value}B")));

    // With very little memory a node still serves a few clients.
    private long Part(int sixtyFourths) => Math.Max(Bytes, 32 << 20) / 64 * sixtyFourths;
}
