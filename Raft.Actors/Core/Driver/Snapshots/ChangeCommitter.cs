using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Applies an incremental snapshot's changes to the state machine's own files. That happens only after the snapshot is
/// durable, so that a restart after a crash can apply them again. Until it has finished, the node takes and installs no
/// other snapshot.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Its thread.</param>
/// <param name="ended">Called when there are no changes in progress any more.</param>
/// <param name="delayed">Called each time a commit has failed and will be tried again.</param>
internal sealed class ChangeCommitter(INodeState node, INodeThread thread, Action ended, Action<Exception> delayed)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private IStateChanges? _changes;

    /// <summary>Whether a snapshot has changes that are not part of the state on the disk yet.</summary>
    public bool IsBusy => _changes is not null;

    /// <summary>Why the last commit has failed, or null.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The time to try a failed commit again, or <see cref="TimeSpan.MaxValue"/>.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Captures the state for a snapshot: only the changes if it is on the disk, otherwise all.</summary>
    /// <param name="since">The position to which the changes belong; null for a whole image.</param>
    public IMachineImage Capture(out long? since)
    {
        try
        {
            var image = node.Applier.CaptureForSnapshot(out _changes);
            since = _changes?.Since;
            return image;
        }
        catch (InvalidDataException broken) when (DamagedFileException.In(broken) is not null)
        {
            since = null;
            return new Unreadable(broken);
        }
    }

    /// <summary>The snapshot is not durable, so its changes belong to the next one.</summary>
    public void Discard()
    {
        _changes?.Discard();
        _changes = null;
    }

    /// <summary>The snapshot is durable: adds its changes to the state on the disk.</summary>
    public void Commit()
    {
        DueAt = TimeSpan.MaxValue;
        if (_changes is { } changes)
            thread.Background(() => node.Applier.Disk.Commit(changes), Committed);
    }

    private Signal? Committed(Exception? failure)
    {
        Failure = failure;
        if (failure is null)
        {
            _changes = null;
            ended();
        }
        else if (failure is IOException or UnauthorizedAccessException)
        {
            // Not fatal: the changes are safe in the snapshot, and the node can serve for a while without taking
            // another.
            thread.Warn("The state on the disk was not changed. The node tries again", failure);
            DueAt = node.Now + RetryDelay;
            thread.Arm();
            delayed(failure);
        }
        else if (!thread.Repairs(failure))
            thread.Stop($"the state machine cannot change its state on the disk: {failure.Message}", failure);

        return null;
    }

    /// <summary>
    /// An image that throws when it is written. Damage found during the capture thus takes the same error path as
    /// damage found while writing.
    /// </summary>
    private sealed class Unreadable(Exception damage) : IMachineImage
    {
        public void WriteTo(Stream target) => throw damage;
    }
}
