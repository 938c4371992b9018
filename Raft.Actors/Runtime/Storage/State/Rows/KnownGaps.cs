namespace Raft.Actors.Storage.State;

/// <summary>
/// A few ranges of keys in which an unchanged table has no row. New keys mostly ascend, as ids and times do, so they
/// fall into the same ranges and need no search in the file.
/// </summary>
internal sealed class KnownGaps
{
    /// <summary>Finding the end of a range takes another search, from which random keys gain nothing.</summary>
    private const int MissesForALook = 61;

    private const int MostGaps = 4;

    private readonly List<(Row Low, Row? High)> _gaps = [];
    private int _misses;

    public bool Have(Row key)
    {
        foreach (var (low, high) in _gaps)
        {
            if (high is null ? Row.Compare(key, low) >= 0 : key.IsBetween(low, high))
                return true;
        }

        return false;
    }

    /// <summary>Counts a search that has found nothing. Returns whether to <see cref="Add"/> its range.</summary>
    public bool WantsMiss() => (_misses = (_misses + 1) % MissesForALook) == 0;

    /// <summary>Takes a key without a row, and the table's next row if there is one.</summary>
    public void Add(Row missing, Row? next)
    {
        if (_gaps.Count == MostGaps)
            _gaps.RemoveAt(0);
        _gaps.Add((missing.CopyKey(), next?.CopyKey()));
    }
}
