namespace Raft.Actors.Node;

/// <summary>
/// Notices a slow disk from the writes of a node's journal. A node handles little else during a write, so it cannot
/// report that in its status in time. Any thread may ask this object instead.
/// </summary>
/// <param name="time">The time of the actor system.</param>
internal sealed class DiskWatch(TimeProvider time)
{
    // A single long write may be a pause of the whole process.
    private const int WritesInARow = 3;

    // A follower can have a whole window of batches waiting, each with its own write. So writes of this length add up
    // to seconds if they follow each other without a break.
    private static readonly TimeSpan LongWrite = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // How long a finding lasts. An idle node writes nothing that could show that its disk has recovered.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Queue<TimeSpan> _longWrites = [];
    private TimeSpan? _writingSince;
    private TimeSpan _busySince, _wroteAt, _delaysUntil;

    /// <summary>Whether requests have recently had to wait for the disk for a second or more.</summary>
    public bool DelaysRequests
    {
        get
        {
            lock (_gate)
                return Now is var now && (now < _delaysUntil || IsBusyForLong(now));
        }
    }

    /// <summary>The time that each of the last few writes has taken at least, or zero if one was quick.</summary>
    public TimeSpan WriteDelay
    {
        get
        {
            lock (_gate)
            {
                var isSlow = _longWrites.Count == WritesInARow && (_writingSince ?? Now) - _wroteAt < Memory;
                return isSlow ? _longWrites.Min() : TimeSpan.Zero;
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_start);

    public void Writes()
    {
        lock (_gate)
        {
            var now = Now;
            if (_longWrites.Count == 0 || now - _wroteAt >= LongWrite)
                _busySince = now;
            _writingSince = now;
        }
    }

    public void Wrote()
    {
        lock (_gate)
        {
            _wroteAt = Now;
            if (IsBusyForLong(_wroteAt))
                _delaysUntil = _wroteAt + Memory;
            if (_wroteAt - _writingSince is { } took && took >= LongWrite)
                _longWrites.Enqueue(took);
            else
                _longWrites.Clear();
            if (_longWrites.Count > WritesInARow)
                _longWrites.Dequeue();
            _writingSince = null;
        }
    }

    private bool IsBusyForLong(TimeSpan now) => _writingSince is not null && now - _busySince >= Patience;
}
