using System.Diagnostics;
using Raft.Actors.Storage.State;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>What a persistence id holds. The bytes are those of its events and snapshots.</summary>
internal readonly record struct IdSize(ReadOnlyMemory<byte> Id, long Highest, long Bytes, long Events, long Snapshots);

/// <summary>
/// Finds the largest persistence ids. No index has their sizes, because each write would pay for it. So a thread of its
/// own reads the whole journal in short steps, and keeps only the largest.
/// </summary>
internal sealed class LargestIds
{
    /// <summary>The most ids that it keeps.</summary>
    public const int Most = 10_000;

    /// <summary>The rows of one step. While a view is open, SQLite cannot reuse its write-ahead log.</summary>
    private const int StepRows = 10_000;

    /// <summary>A result is used this many times as long as it took, which limits the share of the CPU.</summary>
    private const int ReuseFactor = 10;

    private readonly PriorityQueue<IdSize, long> _largest = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private TimeSpan _took;
    private long _seen;

    // Where the next step begins: within an id and at an event, or else at the first id from this name on.
    private IdSize _current;
    private long? _nextEvent;

    public LargestIds(Func<JournalMachine> machine) => Done = Task.Factory.StartNew(
        () =>
        {
            while (machine().Read(Step))
                Thread.Yield();
            _took = _clock.Elapsed;
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Completes when the whole journal is read.</summary>
    public Task Done { get; }

    public bool IsOutdated => Done.IsCompleted && _clock.Elapsed > _took * ReuseFactor;

    /// <summary>The largest ids so far, the largest first, and the number of all ids so far.</summary>
    public (List<IdSize> Largest, long Seen) Now()
    {
        lock (_largest)
            return ([.. _largest.UnorderedItems.Select(one => one.Element).OrderByDescending(one => one.Bytes)], _seen);
    }

    /// <summary>Returns whether there is more.</summary>
    private bool Step(RowView<JournalHead> view)
    {
        for (var left = StepRows; left > 0; left--)
        {
            if (_nextEvent is null && !BeginId(view))
                return false;
            foreach (var number in view.Range(JournalTables.Numbers, _current.Id, _nextEvent!.Value, long.MaxValue))
            {
                _nextEvent = number.Number;
                if (--left < 0)
                    return true;
                var bytes = view.Get(JournalTables.Events, JournalFields.NumberIn(number)).Sum.Bytes;
                _current = _current with { Bytes = _current.Bytes + bytes, Events = _current.Events + 1 };
            }

            foreach (var row in view.Range(JournalTables.Snapshots, _current.Id, 0, long.MaxValue))
            {
                var bytes = SnapshotEntry.Read(row.Value).Parts.Sum.Bytes;
                _current = _current with { Bytes = _current.Bytes + bytes, Snapshots = _current.Snapshots + 1 };
            }

            EndId();
        }

        return true;
    }

    // An id can have snapshots and no events.
    private bool BeginId(RowView<JournalHead> view)
    {
        var entity = view.From(Row.Key(JournalTables.Entities, _current.Id)).FirstOrDefault();
        var snapshot = view.From(Row.Key(JournalTables.Snapshots, _current.Id)).FirstOrDefault();
        if (snapshot is not null && (entity is null || snapshot.Name.Span.SequenceCompareTo(entity.Name.Span) < 0))
            entity = null;
        if ((entity ?? snapshot) is not { } first)
            return false;
        var head = EntityHead.Of(entity);
        (_current, _nextEvent) = (new IdSize(first.Name.ToArray(), head.Highest, 0, 0, 0), head.DeletedTo + 1);
        return true;
    }

    private void EndId()
    {
        lock (_largest)
        {
            _seen++;
            _largest.Enqueue(_current, _current.Bytes);
            if (_largest.Count > Most)
                _largest.Dequeue();
        }

        byte[] next = [.. _current.Id.Span, 0];
        (_current, _nextEvent) = (new IdSize { Id = next }, null);
    }
}
