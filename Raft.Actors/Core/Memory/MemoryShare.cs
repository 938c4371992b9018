namespace Raft.Actors.Memory;

/// <summary>A use of memory. All groups of a process draw on the same share for it.</summary>
internal enum MemoryShare
{
    /// <summary>Applied entries, and changes that wait for the disk. A snapshot frees them.</summary>
    Log,

    /// <summary>Commands that are not applied yet, with what they will add to the state.</summary>
    Pending,

    /// <summary>All replicated state in memory, with the sessions. It includes the next three shares.</summary>
    State,

    /// <summary>State that moves to the disk when it outgrows this share.</summary>
    Movable,

    /// <summary>The history of key-value stores. The leader compacts it when it outgrows this share.</summary>
    History,

    /// <summary>The leases of key-value stores.</summary>
    Leases,

    /// <summary>Requests, responses and watches of clients.</summary>
    Clients,
}

/// <summary>The shares that a node cannot relieve without its leader. Messages carry these numbers.</summary>
[Flags]
internal enum Shortage
{
    None = 0,
    State = 1,
    Leases = 2,
    History = 4,

    /// <summary>Not memory: it would rather not lead, because it is stopping or slow.</summary>
    Reluctant = 8,

    /// <summary>Its disk has no room for the builds and migrations of tables.</summary>
    Disk = 16,

    /// <summary>Its disk has no room for more data.</summary>
    DiskFull = 32,

    /// <summary>Its disk has no room for the copies of the migrations that wait for their activation.</summary>
    Copy = 64,
}

/// <summary>The sizes of the shares. The last sixteenth of the memory is left for the runtime.</summary>
internal static class MemoryShares
{
    public static IReadOnlyList<MemoryShare> All { get; } = Enum.GetValues<MemoryShare>();

    /// <summary>The bytes of a share, out of an amount.</summary>
    public static long Of(this MemoryShare share, long amount) => amount / 16 * share.Sixteenths();

    /// <summary>The usual fraction of a share.</summary>
    public static int Sixteenths(this MemoryShare share) => share switch
    {
        MemoryShare.Log => 3,
        MemoryShare.Pending => 1,
        MemoryShare.State => 7,
        MemoryShare.Movable => 1,
        MemoryShare.History => 2,
        MemoryShare.Leases => 3,
        MemoryShare.Clients => 4,
        _ => throw new ArgumentOutOfRangeException(nameof(share)),
    };
}
