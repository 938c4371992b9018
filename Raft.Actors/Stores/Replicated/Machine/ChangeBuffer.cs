using System.Threading.Channels;

namespace Raft.Actors.Replicated;

/// <summary>The changes that wait for a watcher. If there are too many, one message replaces them.</summary>
internal sealed class ChangeBuffer(int capacity)
{
    private readonly Lock _gate = new();
    private readonly Queue<ContainerChange> _changes = new();

    // The watcher waits here. Its code never runs on the node's thread.
    private readonly Channel<bool> _news =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    public void Add(ContainerChange change)
    {
        lock (_gate)
        {
            if (change is ContainerChange.Missed || _changes.Count >= capacity)
            {
                _changes.Clear();
                change = new ContainerChange.Missed(change.Index);
            }

            _changes.Enqueue(change);
        }

        _news.Writer.TryWrite(true);
    }

    public async ValueTask<ContainerChange> Take(CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            lock (_gate)
            {
                if (_changes.TryDequeue(out var change))
                    return change;
            }

            await _news.Reader.ReadAsync(cancel).ConfigureAwait(false);
        }
    }
}
