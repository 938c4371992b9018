using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>A read with its ticket, and the time at which it got that.</summary>
internal readonly record struct AdmittedRead(long Ticket, ClientCall Call, ICaller Caller, TimeSpan At)
{
    public ReadOnlyMemory<byte> Query => ((ClientRead)Call.Request).Query;
}

/// <summary>A confirmed read that could not be answered at once.</summary>
internal sealed class WaitingRead
{
    public WaitingRead(AdmittedRead read) => (Read, Place) = (read, new(this));

    public AdmittedRead Read { get; }

    /// <summary>Its place in a <see cref="ReadLine"/>.</summary>
    public LinkedListNode<WaitingRead> Place { get; }

    /// <summary>When its caller stops waiting, if the caller has told that.</summary>
    public TimeSpan Deadline { get; set; } = TimeSpan.MaxValue;

    /// <summary>A caller that has not sent it again by this time has left.</summary>
    public TimeSpan SilentAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>What it runs on another thread, or null.</summary>
    public PreparedQuery? Prepared { get; set; }
}

/// <summary>Reads in the order of their confirmation. Those for which nobody waits any more leave it.</summary>
internal sealed class ReadLine(INodeState node, ReadCallers callers)
{
    // A client waits 100 ms beyond its deadline, so the refusal still reaches it.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(25);

    private readonly LinkedList<WaitingRead> _reads = new();
    private TimeSpan _checkAt;

    public int Count => _reads.Count;

    /// <summary>The size of their queries.</summary>
    public long Bytes { get; private set; }

    public WaitingRead? First => _reads.First?.Value;

    public IEnumerable<WaitingRead> All => _reads;

    /// <summary>The time to call <see cref="DropUnwanted"/>.</summary>
    public TimeSpan DueAt => Count > 0 ? _checkAt : TimeSpan.MaxValue;

    public void Add(WaitingRead read)
    {
        if (Count == 0)
            _checkAt = node.Now + CheckInterval;
        _reads.AddLast(read.Place);
        Bytes += read.Read.Query.Length;
    }

    public void Remove(WaitingRead read)
    {
        _reads.Remove(read.Place);
        Bytes -= read.Read.Query.Length;
    }

    /// <summary>Refuses the reads whose time is over, or whose callers have left.</summary>
    public void DropUnwanted()
    {
        if (Count == 0 || node.Now < _checkAt)
            return;
        var now = node.Now;
        _checkAt = now + CheckInterval;
        foreach (var read in _reads.Where(one => now >= one.Deadline || now >= one.SilentAt).ToList())
        {
            Remove(read);
            // Unavailable makes a client try again, in case it was only slow.
            callers.Answer(
                read.Read,
                now >= read.Deadline
                    ? new ReadAnswer.Busy(
                        $"{node.Settings.Node} has more queries than it can answer in time. Send fewer or cheaper ones")
                    : new ReadAnswer.Unavailable("the query has waited, and its caller has stopped asking for it"),
                now);
        }
    }
}
