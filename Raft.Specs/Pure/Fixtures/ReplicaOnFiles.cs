using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs;

/// <summary>
/// The state machine of one life of a node: the registers of the simulation, and after them one on real files. Each
/// snapshot has all registers.
/// </summary>
internal abstract class ReplicaOnFiles(
    SimulatedNode node, RegisterMachine registers, IDurableStateMachine machine, NodeFiles files)
    : IDurableStateMachine, IHashedState
{
    private readonly HashSet<Image> _open = [];
    private readonly IHashedState _hashed = machine.Abilities.Hashed!;
    private Moment _committed = null!;

    /// <summary>Whether the node has opened the machine, and has not crashed since.</summary>
    public bool IsOpen { get; private set; }

    public int Level => machine.Level;

    public long StateBytes => machine.StateBytes;

    public ulong StateHash => registers.StateHash + _hashed.StateHash;

    protected SimulatedNode Node => node;

    protected RegisterMachine Registers => registers;

    protected IDurableStateMachine Machine => machine;

    /// <summary>The configuration under which the next command is applied.</summary>
    protected ClusterConfiguration Members { get; private set; } = ClusterConfiguration.Empty;

    private Moment Now => new(registers.Capture(), ExpectImage());

    long IDurableStateMachine.UncommittedBytes => machine.UncommittedBytes;

    // Only those for which the model of the simulation has an expectation.
    MachineAbilities IStateMachine.Abilities => Wrap(machine.Abilities);

    private MachineAbilities Wrap(MachineAbilities inner) => new()
    {
        Hashed = this,
        FloorLevel = inner.FloorLevel,
        HasRights = version => version == registers.Rights,
        Configure = members =>
        {
            Members = members;
            inner.Configure?.Invoke(members);
        },
        Rehearsal = inner.Rehearsal is { } own ? Wrap(own) : null,
        Scrub = inner.Scrub,
        Shrink = inner.Shrink,
        LastChange = inner.LastChange,
        BeforeRestore = inner.BeforeRestore,
        Measure = inner.Measure,
        CostOf = command => Own(command) is { } own ? inner.CostOf(own) : default,
    };

    public LevelRequest RequestLevel(ReadOnlyMemory<byte> command, int logLevel) =>
        Own(command) is { } own ? machine.RequestLevel(own, logLevel) : default;

    public int LevelOf(ReadOnlyMemory<byte> command) => Own(command) is { } own ? machine.LevelOf(own) : 0;

    public bool MayGrow(ReadOnlyMemory<byte> command) => Own(command) is { } own && machine.MayGrow(own);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var first = registers.Apply(context, command);
        if (Own(command) is not { } own)
            return first;
        var result = Run(context, own);
        Applied(context, own, result);
        return (byte[])[.. first.Span, .. result.Span];
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        (byte[])[.. registers.Query(query[..1]).Span, .. query.Length > 1 ? Answer(query[1..]).Span : []];

    public long Open(string folder, long memoryBytes)
    {
        IsOpen = true;
        return machine.Open(files.Open(), memoryBytes);
    }

    public IMachineImage Capture() => new Image(this, "a whole snapshot", Now, machine.Capture());

    public IStateChanges? CaptureChanges(long index) =>
        machine.CaptureChanges(index) is { } changes ? new Changes(this, Now, changes) : null;

    public IMachineView OpenView() => new Image(this, "a view of the disk", _committed, machine.OpenView());

    public void Resume(Stream changes, long index) =>
        Restore("a resumed state", changes, index, () => machine.Resume(changes, index));

    public void Restore(Stream image, long index) =>
        Restore("a restored state", image, index, () => machine.Restore(image, index));

    /// <summary>Checks the result of a command.</summary>
    protected abstract void Applied(CommandContext context, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result);

    /// <summary>A snapshot has replaced the state.</summary>
    protected abstract void Restored(long index);

    /// <summary>Returns the check for an image of the present state. It gets the image's kind and its bytes.</summary>
    protected abstract Action<string, byte[]> ExpectImage();

    /// <summary>Checks the responses to queries about the present state.</summary>
    protected abstract void CheckQueries();

    protected virtual IRehearsal Wrap(IRehearsal own) => new UserRehearsal(own);

    protected virtual ReadOnlyMemory<byte> Run(CommandContext context, ReadOnlyMemory<byte> command) =>
        machine.Apply(context, command);

    protected virtual ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> query) => machine.Query(query);

    /// <summary>Compares the present state with the reference. A read may fail, but must not be wrong.</summary>
    public void Check(string what)
    {
        try
        {
            using var image = new Image(this, what, Now, machine.Capture());
            image.WriteTo(Stream.Null);
            CheckQueries();
        }
        catch (InvalidDataException damage) when (files.IsDamaged && DamagedFileException.In(damage) is not null)
        {
            // The node has to find it by itself.
        }
    }

    public virtual void Dispose()
    {
        if (!IsOpen)
            return;
        IsOpen = false;
        files.Crash(() =>
        {
            foreach (var image in _open.ToList())
                image.Dispose();
            machine.Dispose();
        });
    }

    private static ReadOnlyMemory<byte>? Own(ReadOnlyMemory<byte> command) =>
        command.Length > RegisterCommand.Length ? command[RegisterCommand.Length..] : default(ReadOnlyMemory<byte>?);

    private void Restore(string what, Stream image, long index, Action restoreMachine)
    {
        registers.Restore(image, index);
        restoreMachine();
        Restored(index);
        _committed = Now;
        Check(what);
    }

    private sealed record Moment(IMachineImage Registers, Action<string, byte[]> Compare);

    /// <summary>A whole image. It is compared when it is written, so later commands must not change it.</summary>
    private sealed class Image : IMachineView
    {
        private readonly ReplicaOnFiles _owner;
        private readonly string _what;
        private readonly Moment _at;
        private readonly IMachineImage _inner;

        public Image(ReplicaOnFiles owner, string what, Moment at, IMachineImage inner)
        {
            (_owner, _what, _at, _inner) = (owner, what, at, inner);
            owner._open.Add(this);
        }

        public void WriteTo(Stream target)
        {
            using var bytes = new MemoryStream();
            _inner.WriteTo(bytes);
            _at.Compare(_what, bytes.ToArray());
            _at.Registers.WriteTo(target);
            bytes.WriteTo(target);
        }

        public void Dispose()
        {
            if (_owner._open.Remove(this))
                (_inner as IDisposable)?.Dispose();
        }
    }

    private sealed class Changes(ReplicaOnFiles owner, Moment at, IStateChanges inner)
        : IStateChanges
    {
        public long Since => inner.Since;

        public void WriteTo(Stream target)
        {
            at.Registers.WriteTo(target);
            inner.WriteTo(target);
        }

        public void Commit()
        {
            if (owner.Node.Disk.Registers.FailingCommits-- > 0)
                throw new IOException("the disk is full");
            inner.Commit();
            owner._committed = at;
        }

        public void Discard() => inner.Discard();
    }
}
