using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>
/// The events and snapshots of persistent actors, as a state machine. Their bytes are opaque, so a node needs no types
/// of the application. Only the changes since the node's last snapshot are in memory.
/// </summary>
internal sealed class JournalMachine : IDurableStateMachine, IHashedState
{
    private readonly DurableRows<JournalHead> _state = new();
    private ClusterConfiguration _members = ClusterConfiguration.Empty;

    /// <summary>They must be the same on all nodes.</summary>
    public JournalLimits Limits { get; init; } = new();

    /// <inheritdoc cref="MachineAbilities.SupportedBytes"/>
    public long SupportedBytes { get; init; } = long.MaxValue;

    public int Level => JournalOperation.Expect.Level;

    public long StateBytes => _state.Rows.Head.Rows.Bytes;

    public long UncommittedBytes => _state.UncommittedBytes;

    public ulong StateHash => _state.Rows.Head.Hash;

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this,
        IsBuiltIn = true,
        FloorLevel = JournalOperation.Expect.Level,
        Configure = members => _members = members,
        Scrub = Scrub,
        Shrink = () => _state.Rows.Shrink(),
        UnusedBytes = () => _state.Rows.File?.UnusedBytes ?? 0,
        SupportedBytes = SupportedBytes,
        EmptyLog = () => _state.Rows.EmptyLog(),
        PinnedLogBytes = () => _state.Rows.File?.PinnedLogBytes ?? 0,
        Measure = _ => _state.Memory,
        ReserveFor = command =>
            JournalCommand.KindOf(command) == CommandKind.Reserved ? JournalLimits.ReserveBytes : 0,
    };

    public bool MayGrow(ReadOnlyMemory<byte> command) => JournalCommand.MayGrow(command);

    public int LevelOf(ReadOnlyMemory<byte> command) => JournalCommand.LevelOf(command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var operations = JournalCommand.Read(command)
            ?? throw new CommandFailedException("the bytes are not a command of the journal");
        var lives = JournalLives.Of(context, _members);
        lock (_state.Rows.Gate)
            return JournalResult.Write(new JournalWriter(_state.Rows, context, lives, Limits).Apply(operations));
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        lock (_state.Rows.Gate)
            return Answer(_state.Rows.View, JournalQuery.Read(query));
    }

    /// <remarks>
    /// A query that waits holds neither memory nor a connection: it takes its view when it runs. So it can include
    /// later commands than the node reports, which a linearizable read may.
    /// </remarks>
    public Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var (rows, asked) = (_state.Rows, JournalQuery.Read(query));
        return asked.IsFast(rows.HeadOnDisk.LastOffset) ? null : () => rows.Read(view => Answer(view, asked));
    }

    /// <inheritdoc cref="RowStore{THead}.Read"/>
    public T Read<T>(Func<RowView<JournalHead>, T> read) => _state.Rows.Read(read);

    public long Open(string folder, long memoryBytes) => _state.Open(folder);

    public IStateChanges? CaptureChanges(long index) => _state.CaptureChanges(index);

    public IMachineImage Capture() => _state.Capture();

    public IMachineView OpenView() => _state.OpenView();

    public void Resume(Stream changes, long index) => _state.Resume(changes, index);

    public void Restore(Stream image) => Restore(image, 0);

    public void Restore(Stream image, long index) => _state.Restore(image, index);

    public byte[]? Scrub(byte[] from, long maxBytes) => _state.Scrub(from, maxBytes);

    public void Dispose() => _state.Dispose();

    private ReadOnlyMemory<byte> Answer(RowView<JournalHead> view, JournalQuery query) =>
        new JournalReader(view, Limits).Answer(query).ToBytes();
}
