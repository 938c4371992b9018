using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>Logs the failures of the snapshot store, at most one in ten seconds: a full disk has many.</summary>
internal sealed class DiskWarnings(INodeState node, INodeThread thread)
{
    private readonly LogThrottle _throttle = new(() => node.Now, TimeSpan.FromSeconds(10));

    public void Warn(string problem, Exception failure)
    {
        if (_throttle.Allows(this))
            thread.Warn(problem, failure);
    }
}
