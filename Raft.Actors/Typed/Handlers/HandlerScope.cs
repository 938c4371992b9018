using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Raft.Actors.Machines;

/// <summary>
/// What a running handler sees and changes. It belongs to the handler's thread, so no other code reaches the state, and
/// a handler that throws leaves nothing behind. Each kind of state machine adds its data in a subclass.
/// </summary>
internal class HandlerScope : ValueScope, IDisposable
{
    /// <summary>Why a command did not get the time of day.</summary>
    public const string NoTime = "there is no time of day now, because no majority confirms the leader's clock. Try "
        + "again, and correct the nodes' clocks if this lasts";

    private readonly CommandInputs? _outer = Current;
    private readonly InvariantScope _culture = InvariantScope.Begin();
    private readonly Handlers _machine;
    private readonly CommandContext? _context;
    private int _effects;
    private int _guids;
    private bool _isUnconfirmed;                // the time in the stamp

    /// <summary>Begins a handler. Without a context it can only read.</summary>
    public HandlerScope(Handlers machine, PendingWork work, CommandContext? context) =>
        (_machine, PendingWork, _context, Current) = (machine, work, context, this);

    /// <summary>Whether the command is in the log, so that no check of the library may refuse it.</summary>
    public bool IsReplay { get; init; }

    public PendingWork PendingWork { get; private set; }

    public CommandContext Context => _context!.Value;

    /// <summary>What the entry has from its leader, or null.</summary>
    public Stamp? Stamp { get; set; }

    /// <summary>Completes the stamp if the entry is not in the log yet; otherwise null.</summary>
    public ILeaderInputs? Leader { get; init; }

    /// <summary>Why the command must fail, such as a missing time of day, whatever its handler catches.</summary>
    public Exception? Missing { get; private set; }

    protected override bool IsUndecided => _context is not null && !IsReplay;

    /// <summary>The scope of a machine's handler that runs on this thread, or null.</summary>
    public static HandlerScope? Find(Handlers machine) =>
        Current is HandlerScope scope && scope._machine == machine ? scope : null;

    public static HandlerScope ToRead(Handlers machine) => Current switch
    {
        HandlerScope scope when scope._machine == machine => scope,
        HandlerScope => throw new InvalidOperationException(
            "This code reads the State of a class that is not active. A conversion of a message can do that only until "
            + "the next class is activated, so send the message of the active version. The conversion of the state "
            + "must use its argument"),
        _ => throw new InvalidOperationException(
            "Only the handler of a command or a query can use the state. Put what an effect needs into its record"),
    };

    public static HandlerScope ToChange(Handlers machine) => ToRead(machine) is { _context: not null } scope
        ? scope
        : throw new InvalidOperationException(
            "Only the handler of a command has a context, and can change the state, timers and effects");

    /// <summary>The handler has started or ended one timer or effect.</summary>
    public virtual void Change(PendingWork work) => PendingWork = work;

    public override void Refuse(string reason) => Missing ??= new CommandFailedException(reason) { Kind = null };

    /// <summary>A state in memory gets its values from commands, whose faults are refused on arrival.</summary>
    public virtual bool IsNew(ValueFault fault) => false;

    public EffectId NextEffect() => new(Context.Index, ++_effects);

    public override DateTimeOffset UtcNow()
    {
        StampTime();
        return _isUnconfirmed
            ? throw (Missing = new CommandFailedException(NoTime) { IsTemporary = true, LacksTime = true })
            : DateTimeOffset.FromUnixTimeMilliseconds(Stamp!.UtcMs);
    }

    /// <summary>
    /// Gives the entry a time, which a timer for a UTC time needs for its feature level and for its place in a
    /// snapshot. Any time will do for that, so without an agreed one the stored time stays.
    /// </summary>
    public void StampTime()
    {
        if (Stamp is { UtcMs: > 0 })
            return;
        var agreedMs = (Leader ?? throw NotInTheEntry("time of day")).UtcMs();
        Stamp = new Stamp(PendingWork.UtcMsAt(agreedMs ?? PendingWork.LeastUtcMs), Stamp?.Seed ?? default);
        _isUnconfirmed = agreedMs is null;
    }

    public override Guid NewGuid()
    {
        if (Stamp is not { Seed.Length: ILeaderInputs.SeedBytes })
            Stamp = new Stamp(Stamp?.UtcMs ?? 0, (Leader ?? throw NotInTheEntry("GUIDs")).NewSeed());
        // Logs depend on these bytes, so they never change.
        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes], hash = stackalloc byte[SHA256.HashSizeInBytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Context.Index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], ++_guids);
        Stamp.Seed.Span.CopyTo(bytes[16..]);
        SHA256.HashData(bytes, hash);
        (hash[6], hash[8]) = ((byte)((hash[6] & 0x0F) | 0x40), (byte)((hash[8] & 0x3F) | 0x80));    // version 4
        return new Guid(hash[..16], bigEndian: true);
    }

    public void Dispose()
    {
        Current = _outer;
        _culture.Dispose();
    }

    protected override bool Runs(CommandContext context) => _context == context;

    private Exception NotInTheEntry(string what) => Missing = new InvalidDataException(
        $"the entry has no {what}, because the handler asked for none on its leader. The data is not damaged: keep "
        + "the old handler, and use UtcNow, NewGuid() and StartTimerAt in a new Version of the command");
}
