using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Keeps the shards of a host from taking a role until each has checked its replay. Otherwise a release that one shard
/// refuses would apply new commands in the others, and these could then refuse the rollback. It is thread-safe.
/// </summary>
/// <param name="count">The number of shards.</param>
/// <param name="time">The time of their actor system.</param>
internal sealed class ReplayBarrier(int count, TimeProvider time)
{
    private readonly TaskCompletionSource<bool> _open = time.NewSource<bool>();
    private readonly HashSet<string> _arrived = [];

    /// <summary>Makes a shard wait for the others, if a changed past would stop them.</summary>
    public NodeSetup AddTo(NodeSetup setup) => setup.Settings.OnReplayChange == ReplayChangeAction.Stop
        ? setup with { WhenAllReplayed = () => Arrive(setup.Group) }
        : setup;

    /// <summary>Stops the waiting shards if this one refuses the release. After any other stop they go on.</summary>
    public async Task Watch(RaftGroup shard)
    {
        await shard.Link.Stopped.ConfigureAwait(false);
        if (shard.Stopped.Exception?.InnerException is { InnerException: ReplayRefusedException })
            _open.TrySetException(new InvalidOperationException($"the shard {shard.Name} refuses this release"));
        else
            _ = Arrive(shard.Name);
    }

    private Task<bool> Arrive(string shard)
    {
        lock (_arrived)
        {
            if (_arrived.Add(shard) && _arrived.Count == count)
                _open.TrySetResult(true);
        }

        return _open.Task;
    }
}
