using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Host.Users;
using Raft.Testing.Simulation;

namespace Raft.Specs.Simulation.Store;

/// <summary>
/// The state machine of one life of a node: the registers of the simulation, and after them that of the program. Each
/// snapshot has all registers.
/// </summary>
internal sealed class StoreReplica(
    SimulatedNode node, RegisterMachine registers, KeyValueMachine keys, WatchEngine watches, StoreFiles files,
    SimulatedStore store) : IDurableStateMachine, IHashedState, IMeasuredMachine
{
    private readonly IDurableStateMachine _host = new HostMachine(keys, new UserView(TimeProvider.System));
    private readonly HashSet<Image> _open = [];
    private (IMachineImage Registers, long Index) _committed;
    private long _index;

    /// <summary>Whether the node has opened the machine, and has not crashed since.</summary>
    public bool IsOpen { get; private set; }

    public int Level => _host.Level;

    public long StateBytes => _host.StateBytes;

    public ulong StateHash => registers.StateHash + ((IHashedState)_host).StateHash;

    private SimulatedDisk Disk => node.Disk;

    long IDurableStateMachine.UncommittedBytes => _host.UncommittedBytes;

    long IDurableStateMachine.LastChange => _host.LastChange;

    void IDurableStateMachine.Shrink() => _host.Shrink();

    byte[]? IDurableStateMachine.Scrub(byte[] from, long maxBytes) => _host.Scrub(from, maxBytes);

    public MachineMemory Measure(long movableBytes) => ((IMeasuredMachine)_host).Measure(movableBytes);

    public CommandCost CostOf(ReadOnlyMemory<byte> command) =>
        Own(command) is { } own ? ((IMeasuredMachine)_host).CostOf(own) : default;

    public LevelRequest RequestLevel(ReadOnlyMemory<byte> command, int logLevel) =>
        Own(command) is { } own ? _host.RequestLevel(own, logLevel) : default;

    public int LevelOf(ReadOnlyMemory<byte> command) => Own(command) is { } own ? _host.LevelOf(own) : 0;

    public bool MayGrow(ReadOnlyMemory<byte> command) => Own(command) is { } own && _host.MayGrow(own);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var first = registers.Apply(context, command);
        if (Own(command) is not { } own)
            return first;
        var result = _host.Apply(context, own);
        _index = context.Index;
        store.Applied(node.Id, context, own, result);
        store.Watchers.Step(watches);
        return (byte[])[.. first.Span, .. result.Span];
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        (byte[])[.. registers.Query(query[..1]).Span, .. _host.Query(query[1..]).Span];

    public long Open(string folder, long memoryBytes)
    {
        IsOpen = true;
        return _host.Open(files.Open(), memoryBytes);
    }

    public IMachineImage Capture() =>
        new Image(this, "a whole snapshot", (registers.Capture(), _index), _host.Capture());

    public IStateChanges? CaptureChanges(long index) =>
        _host.CaptureChanges(index) is { } changes ? new Changes(this, (registers.Capture(), index), changes) : null;

    public IMachineView OpenView() => new Image(this, "a view of the disk", _committed, _host.OpenView());

    public void Resume(Stream changes, long index) =>
        Restore("a resumed state", changes, index, () => _host.Resume(changes, index));

    void IDurableStateMachine.Restore(Stream image, long index, long lastChange) =>
        Restore("a restored state", image, index, () => _host.Restore(image, index, lastChange));

    /// <summary>Checks the state and the watches at the end of a run.</summary>
    public void CheckLast()
    {
        Check("the last state");
        store.Watchers.Finish(watches, keys.Revision);
    }

    /// <summary>Compares the present state with the reference. A read may fail, but must not be wrong.</summary>
    private void Check(string what)
    {
        try
        {
            using var image = new Image(this, what, (registers.Capture(), _index), _host.Capture());
            image.WriteTo(Stream.Null);
            foreach (var query in SimulatedStore.Queries)
                store.Answered(_index, query, _host.Query(query));
        }
        catch (InvalidDataException damage) when (files.IsDamaged && DamagedFileException.In(damage) is not null)
        {
            // The node has to find it by itself.
        }
    }

    public void Dispose()
    {
        if (!IsOpen)
            return;
        IsOpen = false;
        store.Watchers.Disconnect(watches);
        files.Crash(() =>
        {
            foreach (var image in _open.ToList())
                image.Dispose();
            _host.Dispose();
        });
    }

    private static ReadOnlyMemory<byte>? Own(ReadOnlyMemory<byte> command) =>
        command.Length > RegisterCommand.Length ? command[RegisterCommand.Length..] : default(ReadOnlyMemory<byte>?);

    private void Restore(string what, Stream image, long index, Action restoreHost)
    {
        registers.Restore(image, index);
        restoreHost();
        (_index, _committed) = (index, (registers.Capture(), index));
        Check(what);
        store.Watchers.Step(watches);
    }

    private void Compare(string what, long index, byte[] image)
    {
        store.CheckImage(node.Id, what, index, image);
        store.Coverage.Count(what);
    }

    /// <summary>A whole image. It is compared when it is written, so later commands must not change it.</summary>
    private sealed class Image : IMachineView
    {
        private readonly StoreReplica _owner;
        private readonly string _what;
        private readonly (IMachineImage Registers, long Index) _at;
        private readonly IMachineImage _host;

        public Image(StoreReplica owner, string what, (IMachineImage, long) at, IMachineImage host)
        {
            (_owner, _what, _at, _host) = (owner, what, at, host);
            owner._open.Add(this);
        }

        public void WriteTo(Stream target)
        {
            using var bytes = new MemoryStream();
            _host.WriteTo(bytes);
            _owner.Compare(_what, _at.Index, bytes.ToArray());
            _at.Registers.WriteTo(target);
            bytes.WriteTo(target);
        }

        public void Dispose()
        {
            if (_owner._open.Remove(this))
                (_host as IDisposable)?.Dispose();
        }
    }

    private sealed class Changes(StoreReplica owner, (IMachineImage Registers, long Index) at, IStateChanges host)
        : IStateChanges
    {
        public long Since => host.Since;

        public void WriteTo(Stream target)
        {
            at.Registers.WriteTo(target);
            host.WriteTo(target);
        }

        public void Commit()
        {
            if (owner.Disk.Registers.FailingCommits-- > 0)
                throw new IOException("the disk is full");
            host.Commit();
            owner._committed = at;
        }

        public void Discard() => host.Discard();
    }
}
