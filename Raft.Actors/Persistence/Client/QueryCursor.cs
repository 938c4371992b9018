using Akka.Event;
using Raft.Actors.Timing;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The place of one running query. Each page begins after the last one, and the journal adds items only at its end. So
/// the query has each item once, whichever nodes answer.
/// </summary>
/// <param name="client">The journal.</param>
/// <param name="reads">Limits the reads in progress of all queries.</param>
/// <param name="query">The query.</param>
/// <param name="lastCount">The query begins so many events before the end; or 0.</param>
/// <param name="watch">Wakes a live query; null for one that ends.</param>
/// <param name="log">The log.</param>
internal sealed class QueryCursor(
    JournalClient client, ByteThrottle reads, JournalQuery query, int lastCount, JournalTail.Watch? watch,
    ILoggingAdapter log) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Interval _left = query.Range;
    private int _missing = lastCount;
    private bool _isAtEnd;

    /// <summary>The next items, or null after the last ones. A live query waits for some.</summary>
    public async Task<IReadOnlyList<PageItem>?> Next()
    {
        if (_missing > 0)
            await GoBack().ConfigureAwait(false);
        while (_left.Least <= _left.Most)
        {
            if (_isAtEnd && watch is not null)
            {
                await watch.Changed.ConfigureAwait(false);
                await client.Group.Time.Resume();
            }

            watch?.Reset();
            var page = await Read(query with { Range = _left }).ConfigureAwait(false);
            (_left, _isAtEnd) =
                (_left with { Least = Math.Max(_left.Least, page.Reached + 1) }, page.Reached >= page.End);
            if (page.Items.Count > 0)
                return page.Items;
        }

        return null;
    }

    public void Dispose()
    {
        watch?.Dispose();
        _stop.Cancel();
    }

    private async Task GoBack()
    {
        var kind = query.Kind == JournalRead.AllEvents ? JournalRead.LastOfAll : JournalRead.LastOfTag;
        for (var most = long.MaxValue; _missing > 0; most = _left.Least - 1)
        {
            var page = await Read(new JournalQuery(kind, query.Name, new(0, most))).ConfigureAwait(false);
            var taken = Math.Min(_missing, page.Items.Count);
            _left = _left with { Least = taken == 0 ? 1 : page.Items[taken - 1].Number };
            _missing = taken == 0 ? 0 : _missing - taken;
        }
    }

    private async Task<JournalPage> Read(JournalQuery next)
    {
        for (var hasWarned = false; ; hasWarned = true)
        {
            try
            {
                var page = await reads.Use(() => (next, 1), one => client.Read(one, _stop.Token)).ConfigureAwait(false);
                if (watch is null)
                    _left = _left with { Most = Math.Min(_left.Most, page.End) };
                return page;
            }
            catch (RaftJournalException problem) when (watch is not null && !client.Group.HasEnded)
            {
                if (!hasWarned)
                    log.Warning("A live query waits until the journal responds again. {0}", problem.Message);
                await client.Group.Rest().ConfigureAwait(false);
            }
        }
    }
}
