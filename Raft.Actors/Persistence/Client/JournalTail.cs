using Raft.Actors.Protocol;
using Raft.Actors.Timing;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// Wakes the live queries of a process that have new items. While there are any, one read waits at a node for the next
/// entry of the log, and returns the topics that have changed. It carries no events: each query reads those itself,
/// when it has demand. So a slow query needs no buffer.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="hold">The time after which that read is renewed, before the node would refuse it.</param>
internal sealed class JournalTail(GroupCalls group, TimeSpan hold)
{
    private readonly Dictionary<long, HashSet<Watch>> _watches = [];
    private bool _isRunning;

    /// <summary>Call it before the first read of a query. Then no item can fall between a read and the wait.</summary>
    public Watch Add(long topic)
    {
        var watch = new Watch(this, topic, group.Time);
        bool wasRunning;
        lock (_watches)
        {
            if (!_watches.TryGetValue(topic, out var same))
                _watches[topic] = same = [];
            same.Add(watch);
            (wasRunning, _isRunning) = (_isRunning, true);
        }

        if (!wasRunning)
            _ = Follow();
        return watch;
    }

    private async Task Follow()
    {
        var (index, offset, waits) = (0L, long.MaxValue - 1, false);
        while (GoesOn())
        {
            var since = group.Time.GetTimestamp();
            if (await Next(offset, waits ? index + 1 : null).ConfigureAwait(false) is ({ } page, var applied))
            {
                // At the start and after too many changes, any query may have new items.
                Wake(page.End < offset || page.Reached < page.End ? null : page.Items);
                (index, offset, waits) = (applied, page.End, true);
                continue;
            }

            // A node is also silent while it is behind, cut off or removed. So a linearizable read follows each wait.
            // If that fails too, the queries' own reads report why, and wait for the end of the outage.
            if (!waits)
                Wake(null);
            waits = false;
            if (group.Time.GetElapsedTime(since) < hold)
                await group.Rest().ConfigureAwait(false);
        }

        Wake(null);                             // if the client has ended, their next read tells them why
    }

    private async Task<(JournalPage? Page, long Index)> Next(long offset, long? index)
    {
        var read = new ClientRead(
            new JournalQuery(JournalRead.Topics, default, new(offset + 1, long.MaxValue)).ToBytes(),
            index is null ? ReadConsistency.Linearizable : ReadConsistency.Stale);
        try
        {
            var answer = await group.Client.Read(read with { MinIndex = index }, hold).ConfigureAwait(false);
            return answer is ReadAnswer.Value value ? (JournalPage.Read(value.Result), value.AppliedIndex) : default;
        }
        catch (Exception)
        {
            Wake(null);                         // their own reads report it
            return default;
        }
    }

    private bool GoesOn()
    {
        lock (_watches)
            return _isRunning = _watches.Count > 0 && !group.HasEnded;
    }

    private void Wake(IReadOnlyList<PageItem>? topics)
    {
        List<Watch> woken;
        lock (_watches)
        {
            var sets = topics?.Select(topic => _watches.GetValueOrDefault(topic.Number)) ?? _watches.Values;
            woken = [.. sets.OfType<HashSet<Watch>>().SelectMany(same => same)];
        }

        woken.ForEach(watch => watch.Wake());
    }

    /// <summary>The interest of one query in a topic.</summary>
    public sealed class Watch(JournalTail tail, long topic, TimeProvider time) : IDisposable
    {
        private volatile TaskCompletionSource<bool> _changed = time.NewSource<bool>();

        /// <summary>Completes when the topic may have changed since <see cref="Reset"/>.</summary>
        public Task Changed => _changed.Task;

        /// <summary>Call it before each read.</summary>
        public void Reset() => _changed = time.NewSource<bool>();

        public void Wake() => _changed.TrySetResult(true);

        public void Dispose()
        {
            lock (tail._watches)
            {
                if (tail._watches.TryGetValue(topic, out var same) && same.Remove(this) && same.Count == 0)
                    tail._watches.Remove(topic);
            }
        }
    }
}
