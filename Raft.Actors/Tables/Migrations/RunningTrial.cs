using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A trial on a view of a node's rows. Any thread may take its next step, or end it.</summary>
internal sealed class RunningTrial(TableTrial trial, RowStore<TableHead> store, string? folder) : IDisposable
{
    private readonly Lock _gate = new();
    private IEnumerator<string>? _steps;
    private RowReader? _reader;
    private bool _hasEnded;

    public TrialReport Step()
    {
        lock (_gate)
        {
            if (_hasEnded)
                throw new IOException("the node is replacing its state, or has stopped");
            return (_steps ??= Begin()).MoveNext() ? new(_steps.Current, [], []) : trial.Result;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _hasEnded = true;
            _steps?.Dispose();
            EndView();
        }
    }

    private IEnumerator<string> Begin()
    {
        var view = store.Open();
        _reader = view.Disk;
        return trial.Run(view.Head, Rows(), folder).GetEnumerator();

        // A view keeps SQLite's log from being emptied, so it ends before the jobs begin.
        IEnumerable<Row> Rows()
        {
            foreach (var row in view.All())
                yield return row;
            EndView();
        }
    }

    private void EndView()
    {
        _reader?.Dispose();
        _reader = null;
    }
}
