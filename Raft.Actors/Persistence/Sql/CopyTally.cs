using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>All that one side of a copy has. It is read in pages, so it can have any size.</summary>
internal interface IJournalContent
{
    /// <summary>The events after an offset, in order.</summary>
    IAsyncEnumerable<(long Offset, JournalEvent Event)> Events(long after);

    IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> Entities();

    IAsyncEnumerable<StoredSnapshot> Snapshots();
}

/// <summary>
/// Counts and hashes what passes, and reports the progress. The hashes are sums, because databases sort ids otherwise.
/// </summary>
/// <param name="stage">The stage.</param>
/// <param name="progress">Gets the counts, or null.</param>
/// <param name="hasWriters">Whether both sides store the ids of writers.</param>
internal sealed class CopyTally(SqlCopyStage stage, Action<SqlCopyReport>? progress, bool hasWriters = true)
{
    private (long Count, ulong Hash) _events, _entities, _snapshots;
    private long _tags, _manifests, _reportedAt;

    private SqlCopyReport Report => new(stage, _events.Count, _tags, _entities.Count, _snapshots.Count, _manifests);

    /// <exception cref="InvalidDataException">The sides differ.</exception>
    public static async Task<SqlCopyReport> Compare(
        IJournalContent source, IJournalContent target, bool hasWriters, Action<SqlCopyReport>? progress, string advice)
    {
        var copy = new CopyTally(SqlCopyStage.ReadingTarget, progress, hasWriters);
        var original = new CopyTally(SqlCopyStage.ReadingSource, progress, hasWriters);
        await copy.Read(target).ConfigureAwait(false);
        await original.Read(source).ConfigureAwait(false);
        Check("events", original._events, copy._events);
        Check("highest sequence numbers", original._entities, copy._entities);
        Check("snapshots", original._snapshots, copy._snapshots);
        return original.Report with { Stage = SqlCopyStage.Done };

        void Check(string what, (long Count, ulong) one, (long Count, ulong) other)
        {
            if (one != other)
                throw new InvalidDataException(
                    $"The {one.Count} {what} of the source differ from the {other.Count} of the copy. {advice}.");
        }
    }

    public IAsyncEnumerable<(long Offset, JournalEvent Event)> Events(IJournalContent content, long after) =>
        Tap(content.Events(after), one =>
        {
            var (stored, body) = (one.Event, EventBody.Read(one.Event.Body));
            var hash = FieldHash.Empty.And(one.Offset).And(stored.Id.Span).And(stored.Number).And(body.Ticks)
                .And(body.Payload.Write().Written.Span).And(hasWriters ? body.Writer : null);
            _tags += stored.Tags.Length;
            _manifests += string.IsNullOrEmpty(body.AdapterManifest) ? 0 : 1;
            Add(ref _events, stored.Tags.Aggregate(hash, (all, tag) => all.And(tag.Span)));
        });

    public IAsyncEnumerable<(ReadOnlyMemory<byte> Id, long Highest)> Entities(IJournalContent content) =>
        Tap(content.Entities(), one => Add(ref _entities, FieldHash.Empty.And(one.Id.Span).And(one.Highest)));

    public IAsyncEnumerable<StoredSnapshot> Snapshots(IJournalContent content) => Tap(content.Snapshots(), one =>
        Add(ref _snapshots, FieldHash.Empty.And(one.Id.Span).And(one.Number).And(one.Ticks).And(one.Bytes.Span)));

    private static IAsyncEnumerable<T> Tap<T>(IAsyncEnumerable<T> items, Action<T> see) => items.Select(item =>
    {
        see(item);
        return item;
    });

    private async Task Read(IJournalContent content)
    {
        await Events(content, long.MinValue).LongCountAsync().ConfigureAwait(false);
        await Entities(content).LongCountAsync().ConfigureAwait(false);
        await Snapshots(content).LongCountAsync().ConfigureAwait(false);
    }

    private void Add(ref (long Count, ulong Hash) sum, FieldHash item)
    {
        sum = (sum.Count + 1, sum.Hash + item.Value);
        if (Stopwatch.GetElapsedTime(_reportedAt).TotalSeconds < 1)
            return;
        _reportedAt = Stopwatch.GetTimestamp();
        progress?.Invoke(Report);
    }
}
