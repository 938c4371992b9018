namespace Raft.Actors.Machines;

/// <summary>
/// A state machine that can keep its state on disk, because it is too large for memory. The Raft log serves as its
/// write-ahead log. The machine applies commands in memory, and writes the accumulated changes to its own files when
/// the node takes a snapshot; that step is called a <em>commit</em> here. Snapshots are thus incremental, and a restart
/// does not read the whole state. While the state is small, the machine can keep all of it in memory.
/// </summary>
/// <remarks>
/// <para>
/// The node disposes the machine when it stops. The machine must then close its files without changing them.
/// </para>
/// <para>
/// Implement <see cref="IStateMachine.Restore(Stream, long)"/> to load the whole image of a leader or a backup. After a
/// restart the node may pass the same image again. If its index is the one that <see cref="Open"/> returned, the disk
/// has that state already.
/// </para>
/// </remarks>
public interface IDurableStateMachine : IStateMachine, IDisposable
{
    /// <summary>
    /// The memory of the changes since the last capture, or 0. A small command can cause large changes. The node takes
    /// a snapshot when they reach twice <c>raft.snapshot.every-size</c>. Above four times that size, and at least 128
    /// MiB, new commands wait. The node reads this after each command, so it must be fast.
    /// </summary>
    long UncommittedBytes => 0;

    /// <summary>Only a machine whose <see cref="CaptureChanges"/> can return null needs this method.</summary>
    IMachineImage IStateMachine.Capture() => throw new NotSupportedException(
        "the state machine has no Capture: it needs the default snapshot plug-in, and CaptureChanges must not be null");

    /// <summary>The node calls the overload with an index, so you need not implement this one.</summary>
    void IStateMachine.Restore(Stream image) =>
        throw new NotSupportedException("the state machine must implement Restore(Stream, long)");

    /// <summary>Opens the state on the disk. The node calls this once, before all other methods.</summary>
    /// <param name="folder">A folder that only this state machine uses. It may not exist.</param>
    /// <param name="memoryBytes">
    /// The most memory for the state, from <c>raft.state-memory</c>. A larger state belongs on disk.
    /// </param>
    /// <returns>The position of the last commit, or 0 if the disk has no whole state.</returns>
    long Open(string folder, long memoryBytes);

    /// <summary>
    /// Captures what has changed since the last commit. This must be fast, like <see cref="IStateMachine.Capture"/>.
    /// The node commits or discards the changes before the next call, and before it restores an image.
    /// </summary>
    /// <param name="index">The position of the present state.</param>
    /// <returns>
    /// The changes. Null if the state is in memory; then the node takes the whole image, with
    /// <see cref="IStateMachine.Capture"/>.
    /// </returns>
    IStateChanges? CaptureChanges(long index);

    /// <summary>
    /// Opens a view of the whole state on the disk, as it was at the last commit. Later commits do not change the view.
    /// The node sends it to a follower that needs a snapshot, or writes it into a backup. This must be fast; another
    /// thread writes and disposes the view, while the machine applies commands. The node never calls this during a
    /// commit.
    /// </summary>
    IMachineView OpenView();

    /// <summary>
    /// Restores the state after a restart: the state on the disk, and the changes of the last snapshot. The node calls
    /// this only if both fit together: the disk has the state before these changes, or already has them.
    /// </summary>
    /// <param name="changes">The bytes that the <see cref="IStateChanges"/> wrote.</param>
    /// <param name="index">
    /// The position of the state with the changes. The disk has this state when the method returns.
    /// </param>
    void Resume(Stream changes, long index);
}

/// <summary>What has changed in a state machine since its last commit. It must be immutable.</summary>
public interface IStateChanges : IMachineImage
{
    /// <summary>
    /// The position of the commit to which the changes belong, or 0 if they are the whole state.
    /// </summary>
    long Since { get; }

    /// <summary>
    /// Makes the changes part of the state on the disk, together with their position, atomically. They are durable when
    /// this method returns. The node calls it on another thread, when the snapshot with the changes is durable. After
    /// an <see cref="IOException"/> it calls this method again later; any other exception stops the node.
    /// </summary>
    void Commit();

    /// <summary>The snapshot was not saved, so the changes belong to the next one. This must be fast.</summary>
    void Discard();
}

/// <summary>
/// A view of the whole state on the disk. It writes the same bytes as an image that
/// <see cref="IStateMachine.Capture"/> returns, so that every node can restore them.
/// </summary>
public interface IMachineView : IMachineImage, IDisposable;
