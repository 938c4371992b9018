using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Ranges of keys in which the applied state has no row. Deleted rows stay in the file until the next snapshot, so
/// without these, each search for the head of a queue would pass all that were taken from it.
/// </summary>
internal sealed class DeletedRuns
{
    private const int ShortestRun = 16, MostRuns = 32;

    private readonly List<Run> _runs = [];      // the last one was used last

    /// <summary>The rows from one key up to, and not including, another. The view must not change meanwhile.</summary>
    public IEnumerable<Row> Between(RowView<TableHead> view, Row low, Row high, int direction)
    {
        var (first, last, length) = (low, low, 0);
        for (var next = direction == Row.Forward ? low : high; next is { } start;)
        {
            next = null;
            foreach (var row in view.Merged(start, direction).TakeWhile(row => row.IsBetween(low, high)))
            {
                if (!row.IsDeleted)
                {
                    EndRun();
                    yield return row;
                    continue;
                }

                (first, last) = (length++ == 0 ? row : first, row);
                if (EndAfter(row, direction) is { } end)
                {
                    (next, last, length) = (end, end, ShortestRun);
                    break;
                }
            }
        }

        EndRun();

        void EndRun()
        {
            if (length >= ShortestRun)
                Join(direction == Row.Forward ? new(first, last) : new(last, first));
            length = 0;
        }
    }

    /// <summary>The applied state gets a row, whose key may be new.</summary>
    public void Added(Row row)
    {
        if (Find(row) is not { } run)
            return;
        _runs.Remove(run);
        Join(run with { Last = Row.Key(row.Table, row.Name, row.Number - 1) });
        Join(run with { First = Row.Key(row.Table, row.Name, row.Number + 1) });
    }

    public void Clear() => _runs.Clear();

    private Run? Find(Row key)
    {
        foreach (var run in _runs)
        {
            if (run.Has(key))
                return run;
        }

        return null;
    }

    private Row? EndAfter(Row key, int direction) =>
        (direction == Row.Forward ? Find(key)?.Last : Find(key)?.First) is { } end && Row.Compare(end, key) != 0
            ? end
            : null;

    /// <summary>Adds a run in the place of those that it overlaps, so that no key is in two.</summary>
    private void Join(Run added)
    {
        if (!added.Has(added.First))
            return;
        var whole = new Run(
            Find(added.First)?.First ?? added.First.CopyKey(), Find(added.Last)?.Last ?? added.Last.CopyKey());
        _runs.RemoveAll(run => whole.Has(run.First));
        if (_runs.Count == MostRuns)
            _runs.RemoveAt(0);
        _runs.Add(whole);
    }

    private sealed record Run(Row First, Row Last)
    {
        public bool Has(Row key) => key.Table.Number == First.Table.Number
            && Row.Compare(First, key) <= 0 && Row.Compare(key, Last) <= 0;
    }
}
