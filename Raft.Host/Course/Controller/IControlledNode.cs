using System.Net;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Host.Course.Controller;

/// <summary>The part of a node that its controller uses.</summary>
internal interface IControlledNode
{
    /// <summary>Its name.</summary>
    string Name { get; }

    /// <summary>Its term.</summary>
    long Term { get; }

    /// <summary>The leader that it follows, or null.</summary>
    string? Leader { get; }

    /// <summary>Stores a value. The result is in the log.</summary>
    Task Store(IPAddress from, string key, string value);

    /// <summary>
    /// The latest committed key-value entries, in order, up to this many bytes, and whether there are older ones; null
    /// if the node cannot find out what is committed.
    /// </summary>
    Task<(IReadOnlyList<ControllerEntry> Entries, bool Omitted)?> Committed(int bytes);

    /// <summary>Writes a line of the audit log for a read of the log, or for an order.</summary>
    Task Record(IPAddress from, string request, bool isRead);

    /// <summary>Starts an election now.</summary>
    void Campaign();

    /// <summary>Makes it a follower.</summary>
    void StepDown();

    /// <summary>Suspends it: it takes no part until it is resumed.</summary>
    void Suspend();

    /// <summary>Starts it again after <see cref="Suspend"/>.</summary>
    void Resume();
}

/// <summary>The node of a group.</summary>
/// <param name="group">Its group.</param>
/// <param name="store">Its store.</param>
/// <param name="timeout">How long a request may take.</param>
internal sealed class ControlledNode(RaftGroup group, CourseStore store, TimeSpan timeout) : IControlledNode
{
    // Entries are read from the end, in parts. Entries that are too old for the answer are not read.
    private const int Window = 256;

    private static readonly ReadOnlyMemory<byte> AnyQuery = KeyValueCodec.Encode(new KeyValueQuery.Get("any"));

    // Created at once: it gets the leader by messages, and must have it before the first datagram.
    private readonly Leadership _leadership = group.Leadership;

    public string Name => group.Settings.Node.Value;

    public long Term => _leadership.Term;

    public string? Leader => _leadership.Leader?.Value;

    public Task Store(IPAddress from, string key, string value) =>
        store.Write(from, key, value, CancellationToken.None);

    public async Task<(IReadOnlyList<ControllerEntry> Entries, bool Omitted)?> Committed(int bytes)
    {
        // After a linearizable read the node leads or follows a leader, and has applied all entries that were committed
        // before.
        if (await group.Local.Read(AnyQuery, ReadConsistency.Linearizable, timeout) is not ReadAnswer.Value)
            return null;
        var (first, commit) = await Bounds();
        var found = new List<ControllerEntry>();
        var size = 0L;
        for (var to = commit; to >= first; to -= Window)
        {
            if (size > bytes)
                return (InOrder(found), true);
            var part = await Part(Math.Max(first, to - Window + 1), to);
            part.Reverse();
            found.AddRange(part);
            size += part.Sum(entry => (long)entry.Key.Length + (entry.Value?.Length ?? 0));
        }
        return (InOrder(found), first > 1);
    }

    public Task Record(IPAddress from, string request, bool isRead) => store.Record(from, request, isRead);

    public void Campaign() => group.Campaign();

    public void StepDown() => group.StepDown();

    public void Suspend() => group.Suspend();

    public void Resume() => group.Resume();

    private static List<ControllerEntry> InOrder(List<ControllerEntry> found)
    {
        found.Reverse();
        return found;
    }

    private async Task<(long First, long Commit)> Bounds()
    {
        var page = await group.Local.ReadLog(1, 1, timeout);
        return (page.FirstIndex, page.CommitIndex);
    }

    private async Task<List<ControllerEntry>> Part(long from, long to)
    {
        var part = new List<ControllerEntry>();
        while (from <= to)
        {
            var page = await group.Local.ReadLog(from, (int)(to - from + 1), timeout);
            var entries = page.Entries.Where(entry => entry.Index >= from && entry.Index <= to).ToList();
            if (entries.Count == 0)
                break;
            part.AddRange(entries.Select(ControllerEntry.Of).OfType<ControllerEntry>());
            from = entries[^1].Index + 1;
        }
        return part;
    }
}
