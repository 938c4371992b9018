using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A machine as a leader uses it, without a node: it rehearses each proposal, and applies the entry.</summary>
internal sealed class LeadingMachine(IImmutableMachine machine) : ILeaderInputs
{
    public static readonly ReadOnlyMemory<byte> Tick = new MachineEntry(EntryCause.Tick).Write();

    public MachineCore Core => machine.Core;

    public List<(CommandContext Context, ReadOnlyMemory<byte> Payload)> Log { get; } = [];

    public bool Records { get; set; } = true;

    public int MaxCommandBytes { get; set; } = 1000;

    public long SpareBytes { get; set; } = 1000;

    /// <summary>The level of the state machine that all members know.</summary>
    public int KnownLevel { get; set; } = int.MaxValue;

    public bool MayUse(int level) => level <= KnownLevel;

    public long? UtcMs() => 1000;

    public byte[] NewSeed() => new byte[ILeaderInputs.SeedBytes];

    public ReadOnlyMemory<byte> Bytes(IAnyRaftCommand command) => Core.Handlers.WriteCommand(command);

    public Rehearsed Commit(IAnyRaftCommand command) => Commit(Bytes(command));

    public Rehearsed Commit(ReadOnlyMemory<byte> proposed)
    {
        var context = new CommandContext(Log.Count + 1, 1);
        var rehearsed = Core.Rehearse(context, proposed, isInLog: false, this);
        Log.Add((context, rehearsed.Payload));
        Assert.Equal(rehearsed.Failure, Record.Exception(() => Core.Apply(context, rehearsed.Payload))?.Message);
        return rehearsed;
    }

    /// <summary>Lets another machine apply the whole log.</summary>
    public MachineCore Replay(IImmutableMachine other)
    {
        other.Core.Records = Records;
        foreach (var (context, payload) in Log)
            Assert.True(Record.Exception(() => other.Core.Apply(context, payload)) is null or CommandFailedException);
        return other.Core;
    }

    /// <summary>Gives another machine a snapshot.</summary>
    public static MachineCore Copy(MachineCore from, IImmutableMachine to)
    {
        using var image = new MemoryStream();
        from.Capture().WriteTo(image);
        image.Position = 0;
        to.Core.Restore(image);
        return to.Core;
    }
}
