using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>
/// What a running handler sees and changes. It belongs to the handler's thread, so no other code reaches the state, and
/// a handler that throws leaves nothing behind.
/// </summary>
internal sealed class HandlerScope : IDisposable
{
    [ThreadStatic]
    private static HandlerScope? _current;

    private readonly HandlerScope? _outer = _current;
    private readonly CultureInfo _culture = CultureInfo.CurrentCulture;
    private readonly MachineCore _machine;
    private readonly CommandContext? _context;
    private int _effects;

    /// <summary>Begins a handler. Without a context it can only read.</summary>
    public HandlerScope(MachineCore machine, object state, Agenda agenda, CommandContext? context)
    {
        (_machine, State, Agenda, _context, _current) = (machine, state, agenda, context, this);
        Use(CultureInfo.InvariantCulture);
    }

    public object State { get; set; }

    public Agenda Agenda { get; set; }

    public CommandContext Context => _context!.Value;

    public static HandlerScope ToRead(MachineCore machine) => _current is { } scope && scope._machine == machine
        ? scope
        : throw new InvalidOperationException(
            "Only the handler of a command or a query can use the state. Put what an effect needs into its record");

    public static HandlerScope ToChange(MachineCore machine) => ToRead(machine) is { _context: not null } scope
        ? scope
        : throw new InvalidOperationException(
            "Only the handler of a command has a context, and can change the state, timers and effects");

    public EffectId NextEffect() => new(Context.Index, ++_effects);

    public void Dispose()
    {
        _current = _outer;
        Use(_culture);
    }

    private static void Use(CultureInfo culture)
    {
        if (!ReferenceEquals(CultureInfo.CurrentCulture, culture))
            CultureInfo.CurrentCulture = culture;
    }
}
