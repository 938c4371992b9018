using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The snapshots from which actors of this process are recovering. Akka loads a snapshot and the later events in two
/// calls. Between them a second actor can save a newer snapshot and delete those events. The first one would then have
/// the right number with a wrong state, and no fence would stop it.
/// </summary>
internal sealed class Recoveries
{
    /// <summary>Far more than Akka's permits. Only loads that no replay follows add up.</summary>
    private const int Most = 16_384;

    private readonly Dictionary<string, JournalQuery> _newer = new(StringComparer.Ordinal);

    /// <summary>A query has found the snapshot with a number, or with 0 none.</summary>
    public void Loaded(string id, JournalQuery query, long number)
    {
        lock (_newer)
        {
            if (_newer.Count == Most)
                _newer.Clear();
            _newer[id] = query with { Range = query.Range with { Least = Math.Max(query.Range.Least, number + 1) } };
        }
    }

    /// <summary>Forgets a recovery. Returns the query for a snapshot that it has missed, or null without one.</summary>
    public JournalQuery? End(string id)
    {
        lock (_newer)
            return _newer.Remove(id, out var query) ? query : null;
    }
}
