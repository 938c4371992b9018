using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Manages the files of a state machine that can keep its state on disk (<c>IDurableStateMachine</c>). It checks that
/// they match the node's snapshots, and keeps two threads from changing them at once.
/// </summary>
internal sealed class StateOnDisk(IStateMachine machine, MachineAbilities abilities) : IDisposable
{
    /// <summary>A large commit can take minutes. A node that stops does not wait for its end.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private IDurableStateMachine? _durable;     // null: the whole state is in memory
    private IDisposable? _folderLock;
    private string _folder = "";
    private long _position;                     // of the state on the disk
    private bool _isClosed;

    /// <summary>Opens the state on the disk, if the machine can have one. This method blocks.</summary>
    /// <param name="folder">The folder for it; null if the snapshot plug-in has none.</param>
    /// <param name="memoryBytes">The most memory for the state.</param>
    /// <param name="lockFolder">Waits until no other node uses the folder: <see cref="IImageStore.LockState"/>.</param>
    public void Open(string? folder, long memoryBytes, Func<CancellationToken, IDisposable?>? lockFolder = null)
    {
        if (machine is not IDurableStateMachine durable || folder is null)
            return;
        Change(() =>
        {
            _folderLock ??= lockFolder?.Invoke(_stop.Token);
            _position = durable.Open(folder, memoryBytes);
            (_durable, _folder) = (durable, folder);
        });
    }

    /// <summary>Whether the machine could have a state on the disk.</summary>
    public bool IsPossible => machine is IDurableStateMachine;

    /// <summary>Is cancelled when the node stops and closes its files.</summary>
    public CancellationToken Stopped => _stop.Token;

    /// <summary>Whether the state machine's files are open.</summary>
    public bool IsOpen => _durable is not null;

    /// <summary>Captures the changes since the last snapshot, or returns null if the state is in memory.</summary>
    /// <param name="position">The position of the last applied entry.</param>
    public IStateChanges? Capture(long position) => _durable?.CaptureChanges(position);

    /// <summary>Makes changes durable. Their snapshot must be durable already. This method blocks.</summary>
    public void Commit(IStateChanges changes) => Change(changes.Commit);

    /// <summary>Opens a view of the state at the last commit.</summary>
    public IMachineView OpenView() => _durable!.OpenView();

    /// <summary>Returns the unused space of the state's files. This method blocks.</summary>
    public void Shrink() => Change(() => (IsOpen ? abilities.Shrink : null)?.Invoke());

    /// <summary>Verifies a part of the state: see <see cref="MachineAbilities.Scrub"/>. This blocks.</summary>
    public byte[]? Scrub(byte[] from, long maxBytes)
    {
        byte[]? next = null;
        Change(() => next = IsOpen ? abilities.Scrub?.Invoke(from, maxBytes) : null);
        return next;
    }

    /// <summary>Restores the machine from the image of a snapshot. This method blocks.</summary>
    /// <param name="image">The image, after the part of the node.</param>
    /// <param name="since">
    /// The position to which the changes in the image belong; null if the image has the whole state.
    /// </param>
    /// <param name="position">The position of the snapshot.</param>
    /// <param name="lastChange">The position of the last change, or 0.</param>
    /// <exception cref="StateMismatchException">The snapshot needs a state on the disk.</exception>
    /// <exception cref="InvalidDataException">The state on the disk does not fit the snapshot.</exception>
    public void Restore(Stream image, long? since, long position, long lastChange = 0)
    {
        if (since is { } from)
            CheckFits(from, position);
        if (_durable is not null)
        {
            // A read that fails ends the restore of any state machine.
            var stopped = _stop.Token;
            image = new WatchedStream(image, _ => stopped.ThrowIfCancellationRequested());
        }

        Change(() =>
        {
            if (since is not null)
            {
                _durable!.Resume(image, position);
                return;
            }

            abilities.BeforeRestore?.Invoke(lastChange);
            machine.Restore(image, position);
        });
        _position = position;
    }

    /// <summary>Calls the machine from another thread. A stop does not close its files during the call.</summary>
    /// <exception cref="OperationCanceledException">The node has stopped.</exception>
    public void WhileOpen(Action call) => Change(call);

    /// <summary>Whether the machine can begin at a snapshot with this disk. Null is the empty state.</summary>
    public bool Fits(LedgerSnapshot? snapshot) => snapshot switch
    {
        null => _position == 0,
        { ChangesSince: { } since, Snapshot: var header } =>
            Fits(since, header.Configuration.PositionAt(header.Index)),
        _ => true,
    };

    /// <summary>Checks the disk of a node without a snapshot: its log begins with an empty state.</summary>
    /// <exception cref="StateMismatchException">The disk has a state.</exception>
    public void CheckIsEmpty()
    {
        if (_position != 0)
            throw new StateMismatchException(
                $"{_folder} has the state at position {_position}, but the node has no snapshot. If the snapshots are "
                + "lost, restore them; if the node is new, delete this folder");
    }

    /// <summary>Ends a restore, and closes the files. If a change takes long, its thread closes them.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        Close(IsPossible ? LongestWait : TimeSpan.Zero);
    }

    /// <summary>
    /// Checks that an incremental snapshot matches the files. They must hold either the state just before its changes,
    /// or the state with those changes applied.
    /// </summary>
    private void CheckFits(long since, long position)
    {
        if (_durable is null)
            throw new StateMismatchException(
                "the latest snapshot has only the changes of a state on the disk, and this state machine or its "
                + "snapshot plug-in has none. Start the node with the program and the settings that it had");
        if (!Fits(since, position))
            throw DamagedFileException.Of(
                _folder,
                $"it has {(_position == 0 ? "no state" : $"the state at position {_position}")}, and the latest "
                + $"snapshot needs the one at {since} or {position}");
    }

    private bool Fits(long since, long position) => since == 0 || _position == since || _position == position;

    private void Change(Action change)
    {
        try
        {
            lock (_gate)
            {
                _stop.Token.ThrowIfCancellationRequested();
                change();
            }
        }
        finally
        {
            if (_stop.IsCancellationRequested)
                Close(Timeout.InfiniteTimeSpan);
        }
    }

    private void Close(TimeSpan patience)
    {
        if (!_gate.TryEnter(patience))
            return;
        try
        {
            if (_isClosed)
                return;
            _isClosed = true;
            using (_folderLock)
                _durable?.Dispose();
        }
        finally
        {
            _gate.Exit();
        }
    }
}

/// <summary>The state on the machine's disk and the node's snapshots are not from the same time.</summary>
internal sealed class StateMismatchException(string problem) : Exception(problem);
