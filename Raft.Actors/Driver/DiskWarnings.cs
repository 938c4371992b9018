namespace Raft.Actors.Driver;

/// <summary>Logs the failures of the snapshot store, at most one in ten seconds: a full disk has many.</summary>
internal sealed class DiskWarnings(INodeState node, INodeThread thread)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private TimeSpan _nextAt = TimeSpan.MinValue;

    public void Warn(string problem, Exception failure)
    {
        if (node.Now < _nextAt)
            return;
        _nextAt = node.Now + Interval;
        thread.Warn(problem, failure);
    }
}
