namespace Raft.Actors.Driver;

/// <summary>
/// SQLite empties its write-ahead log only while no query has a view of the file. If background queries overlap, that
/// moment never comes by itself. So when the log has outgrown the changes of one snapshot, this class makes one: it
/// holds back the kinds of query that are slow. The others may run for as long as a slow one keeps the log anyway.
/// </summary>
internal sealed class PinnedLog(INodeState node, INodeEffects effects)
{
    private readonly HashSet<string> _slowKinds = [];
    private long _keptBytes;                    // by another view, such as a backup's, which no pause of queries ends
    private bool _isTooLong, _hasSlowQuery, _isEmptying;

    /// <summary>Whether a query may begin, as of the last <see cref="Update"/>.</summary>
    public bool Admits(string kind) => !_isTooLong || (_hasSlowQuery && !_slowKinds.Contains(kind));

    /// <summary>Looks at the log, and empties it if it is too long and no query runs.</summary>
    /// <param name="slow">The kinds of the running queries that are slow.</param>
    /// <param name="running">The number of all running queries.</param>
    /// <param name="emptied">Called when queries may begin again.</param>
    public void Update(IEnumerable<string> slow, int running, Action emptied)
    {
        if (_isEmptying || node.Abilities is not { PinnedLogBytes: { } measure, EmptyLog: { } empty })
            return;
        var bytes = measure();
        _keptBytes = Math.Min(_keptBytes, bytes);
        _isTooLong = bytes - _keptBytes > node.Settings.SnapshotEveryBytes;
        if (!_isTooLong)
        {
            _slowKinds.Clear();
            return;
        }

        _slowKinds.UnionWith(slow);
        _hasSlowQuery = slow.Any();
        _isEmptying = running == 0;
        if (!_isEmptying)
            return;

        // If this fails, the next commit tries again and reports it.
        effects.Background(() => node.Applier.Disk.WhileOpen(empty), _ =>
        {
            (_isEmptying, _keptBytes) = (false, measure());
            emptied();
        });
    }
}
