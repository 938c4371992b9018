namespace Raft.Actors.Machines;

/// <summary>A <see cref="RaftMachine{TState}"/> with any type of state.</summary>
internal interface IImmutableMachine : IMemoryMachine
{
    /// <summary>Runs the handlers of this class. It has a state only while this class is the active one.</summary>
    MachineCore Core { get; }

    /// <summary>This class and its predecessors. The constructor must have ended.</summary>
    MachineVersions Versions { get; }

    /// <inheritdoc cref="RaftMachine.FirstVersion"/>
    int FirstVersion { get; }

    /// <summary>How this class takes over from its predecessor; null if it has none in this release.</summary>
    RaftSuccession? Succession { get; }

    /// <summary>The user's estimate of the state's size, or null.</summary>
    long? Size { get; }

    /// <inheritdoc cref="RaftMachine.Grows"/>
    bool? Grows(ReadOnlyMemory<byte> command);
}

/// <summary>Passes a node's calls to the active class of a <see cref="RaftMachine{TState}"/>.</summary>
internal sealed class ImmutableRunner(IImmutableMachine newest) : IMachineRunner
{
    public MachineAbilities Abilities => new()
    {
        Hashed = newest is IHashedState ? new MachineHash(Versions) : null,
        Immutable = MachineHash.IsOfJson(newest) ? new MachineHash(Versions) : null,
        HashLevel = new MachineHash(Versions).LevelOfActive,
        ChecksSnapshots = () => true,
        Rehearsal = Versions,
        KindOf = TypedBytes.NameIn,
        Succession = Versions,
        Types = Versions,
        PendingWork = new AppliedPendingWork(() => Active),
        Configure = Versions.Configure,
        Copies = 2,
    };

    public HandlerHost Active => Versions.Current.Core;

    public IEnumerable<HandlerHost> All => Versions.All.Select(one => one.Core);

    public bool HasSize => newest.Size is not null;

    public long StateBytes => Versions.Current.Machine.Size ?? 0;

    public int Level => Versions.Level;

    private MachineVersions Versions => newest.Versions;

    public int LevelOf(ReadOnlyMemory<byte> command) => MachineVersions.LevelIn(command);

    public bool MayGrow(ReadOnlyMemory<byte> command) =>
        Versions.Current.Machine.Grows(command) ?? Versions.IsEarlier(MessageKind.Command, command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Versions.Apply(context, command);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Versions.Query(query);

    public Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query) =>
        Versions.QueryInBackground(query);

    public IMachineImage Capture() => Versions.Capture();

    public void Restore(Stream image) => Versions.Restore(image);
}
