using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// A queue of log entries, stored as structs in chunked arrays to relieve the garbage collector. Entries live until the
/// next snapshot, so an object for each would be copied into the old generation. Payloads often live longer still, as
/// part of the state, so the dead entries between them would fragment the heap.
/// </summary>
internal sealed class EntryRows
{
    private const int ChunkRows = 64;

    /// <summary>The payloads of a chunk must together stay below the size of a large object.</summary>
    private const int LargestPacked = 1024;

    private readonly List<Row[]> _chunks = [];
    private int _first;                         // the place of row 0 in the first chunk

    /// <summary>The number of rows.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Whether the small payloads of a full chunk move into one array, for the same reason. A state machine that kept
    /// a payload would then keep that whole array.
    /// </summary>
    public bool PacksPayloads { get; set; }

    /// <summary>A row. The oldest one has the number 0.</summary>
    public ref Row this[long number]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((ulong)number, (ulong)Count, nameof(number));
            var (chunk, at) = Math.DivRem(_first + (int)number, ChunkRows);
            return ref _chunks[chunk][at];
        }
    }

    /// <summary>Adds a row at the end.</summary>
    public void Add(Row row)
    {
        if (_first + Count == _chunks.Count * ChunkRows)
            _chunks.Add(new Row[ChunkRows]);
        this[Count++] = row;
        if (PacksPayloads && _first + Count == _chunks.Count * ChunkRows)
            Pack(_chunks[^1]);
    }

    /// <summary>Removes the oldest rows.</summary>
    public void RemoveFirst(int count)
    {
        Clear(0, count);
        _chunks.RemoveRange(0, (_first + count) / ChunkRows);
        (_first, Count) = ((_first + count) % ChunkRows, Count - count);
    }

    /// <summary>Removes all rows but the oldest ones.</summary>
    public void KeepFirst(int count)
    {
        Clear(count, Count);
        var used = (_first + count + ChunkRows - 1) / ChunkRows;
        _chunks.RemoveRange(used, _chunks.Count - used);
        Count = count;
    }

    private static void Pack(Span<Row> chunk)
    {
        var length = 0;
        foreach (ref var row in chunk)
            length += row.IsSmall ? row.Payload.Length : 0;
        var free = GC.AllocateUninitializedArray<byte>(length).AsMemory();
        for (var at = 0; at < chunk.Length; at++)
        {
            if (chunk[at] is not { IsSmall: true } row)
                continue;
            row.Payload.CopyTo(free);
            chunk[at] = row with { Payload = free[..row.Payload.Length] };
            free = free[row.Payload.Length..];
        }
    }

    // Zeroes removed rows. Their chunk may stay in use, and must not keep their payloads alive.
    private void Clear(int from, int to)
    {
        for (var number = from; number < to; number++)
            this[number] = default;
    }

    /// <summary>An entry without its index.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="sum">Its <see cref="Sum"/>.</param>
    public readonly struct Row(LogEntry entry, long sum)
    {
        private readonly long _clockMs = entry.ClockMs;
        private readonly long _session = entry.Session, _sequence = entry.Sequence, _acknowledged = entry.Acknowledged;
        private readonly ClusterConfiguration? _configuration = entry.Configuration;

        public EntryKind Kind { get; } = entry.Kind;

        public long Term { get; } = entry.Term;

        /// <summary>
        /// The running total of memory, up to and including this entry. The difference of two totals gives the memory
        /// of a range without a loop.
        /// </summary>
        public long Sum { get; } = sum;

        public ReadOnlyMemory<byte> Payload { get; init; } = entry.Payload;

        public bool IsSmall => Payload.Length is > 0 and <= LargestPacked;

        public int SizeBytes => Payload.Length + LogEntry.OverheadBytes;

        public LogEntry ToEntry(long index) => new()
        {
            Index = index,
            Term = Term,
            Kind = Kind,
            ClockMs = _clockMs,
            Session = _session,
            Sequence = _sequence,
            Acknowledged = _acknowledged,
            Payload = Payload,
            Configuration = _configuration,
        };
    }
}
