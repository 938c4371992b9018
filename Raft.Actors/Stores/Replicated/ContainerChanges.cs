using System.Runtime.CompilerServices;

namespace Raft.Actors.Replicated;

/// <summary>
/// The changes of the containers on this process's node, after the node has applied them. Give it to the
/// <see cref="ContainerMachine"/> of one node. This class is thread-safe.
/// </summary>
/// <param name="capacity">The most changes that wait for a slow watcher.</param>
public sealed class ContainerChanges(int capacity = 1000)
{
    private readonly Lock _gate = new();
    private readonly List<(string Name, ChangeBuffer Buffer)> _watchers = [];
    private long _index;

    /// <summary>
    /// Watches a container. The first change is a <see cref="ContainerChange.Missed"/>: read the container then. The
    /// next ones come in the order of the log, each once. If the watcher is too slow, or a snapshot replaces the state,
    /// it gets another <see cref="ContainerChange.Missed"/>. After that, a change can come that the read has already
    /// returned.
    /// </summary>
    /// <param name="name">The container's name.</param>
    /// <param name="cancel">Ends the watch with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ContainerChange> Watch(
        string name, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var buffer = new ChangeBuffer(capacity);
        lock (_gate)
        {
            buffer.Add(new ContainerChange.Missed(_index));
            _watchers.Add((name, buffer));
        }

        try
        {
            while (true)
                yield return await buffer.Take(cancel).ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
                _watchers.RemoveAll(one => one.Buffer == buffer);
        }
    }

    /// <summary>
    /// Reports the changes of a command. A node that starts again applies its log again, so this ignores commands that
    /// it has seen.
    /// </summary>
    internal void Publish(long index, IReadOnlyList<(string Name, ContainerChange Change)> changes)
    {
        lock (_gate)
        {
            if (index <= _index)
                return;
            _index = index;
            foreach (var (name, change) in changes)
                _watchers.FindAll(one => one.Name == name).ForEach(one => one.Buffer.Add(change));
        }
    }

    /// <summary>A snapshot replaced the state.</summary>
    internal void Restored(long index)
    {
        lock (_gate)
        {
            if (index <= _index)
                return;
            _index = index;
            _watchers.ForEach(one => one.Buffer.Add(new ContainerChange.Missed(index)));
        }
    }
}
