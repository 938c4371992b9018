using System.Collections.Immutable;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>A timer that has not fired.</summary>
internal sealed record PendingTimer(string Name, long DueMs, ReadOnlyMemory<byte> Command);

/// <summary>The position of the command that has emitted an effect, and the effect's number in that command.</summary>
internal readonly record struct EffectId(long Index, long Number);

/// <summary>An effect whose result is not in the log yet.</summary>
internal sealed record PendingEffect(EffectId Id, ReadOnlyMemory<byte> Effect)
{
    /// <summary>The stored name of its type.</summary>
    public string Kind => TypedBytes.NameIn(Effect) ?? "";
}

/// <summary>
/// The timers and effects of a machine: an immutable part of its replicated state. Each change takes logarithmic time.
/// All nodes must have the same limits, so they are not settings.
/// </summary>
internal sealed record Agenda
{
    public const int MaxTimers = 1_000_000;
    public const int MaxEffects = 100_000;
    public const long MaxBytes = 256 << 20;

    public static readonly Agenda Empty = new();

    private const int MaxNameLength = 256;
    private const byte ImageVersion = 1;

    private static readonly UTF8Encoding StrictText = new(false, throwOnInvalidBytes: true);

    /// <summary>The timers, the earliest first.</summary>
    public ImmutableSortedSet<PendingTimer> Timers { get; private init; } = ImmutableSortedSet.Create<PendingTimer>(
        Comparer<PendingTimer>.Create((one, other) =>
            one.DueMs == other.DueMs ? string.CompareOrdinal(one.Name, other.Name) : one.DueMs.CompareTo(other.DueMs)));

    /// <summary>The effects, the oldest first.</summary>
    public ImmutableSortedSet<PendingEffect> Effects { get; private init; } = ImmutableSortedSet.Create<PendingEffect>(
        Comparer<PendingEffect>.Create((one, other) =>
            (one.Id.Index, one.Id.Number).CompareTo((other.Id.Index, other.Id.Number))));

    public bool IsEmpty => Timers.IsEmpty && Effects.IsEmpty;

    private ImmutableDictionary<string, PendingTimer> ByName { get; init; } = [];

    private long Bytes { get; init; }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static Agenda ReadFrom(Stream image)
    {
        var (agenda, version) = (Empty, image.ReadByte());
        if (version < 0)
            return agenda;
        if (version != ImageVersion)
            throw new InvalidDataException($"its timers have the format {version}. Start a newer version");
        using var from = new BinaryReader(image, StrictText, leaveOpen: true);
        for (var left = from.ReadInt32(); left > 0; left--)
            agenda = agenda.With(new PendingTimer(from.ReadString(), from.ReadInt64(), Blob()));
        for (var left = from.ReadInt32(); left > 0; left--)
            agenda = agenda.With(new PendingEffect(new(from.ReadInt64(), from.ReadInt64()), Blob()));
        return agenda;

        byte[] Blob() => from.ReadBytes(from.ReadInt32());
    }

    public PendingTimer? TimerOf(string name) => ByName.GetValueOrDefault(name);

    public bool Has(EffectId id) => Effects.Contains(new(id, default));

    /// <summary>The effects that were emitted after a given one.</summary>
    public IEnumerable<PendingEffect> EffectsAfter(EffectId id)
    {
        var at = Effects.IndexOf(new(id, default));
        for (at = at < 0 ? ~at : at + 1; at < Effects.Count; at++)
            yield return Effects[at];
    }

    public Agenda With(PendingTimer timer)
    {
        if (timer.Name.Length > MaxNameLength)
            throw new CommandFailedException($"the name of a timer has more than {MaxNameLength} characters");
        var rest = WithoutTimer(timer.Name);
        return rest with
        {
            Bytes = rest.BytesWith(SizeOf(timer), rest.Timers.Count, MaxTimers, "timers"),
            Timers = rest.Timers.Add(timer),
            ByName = rest.ByName.Add(timer.Name, timer),
        };
    }

    public Agenda With(PendingEffect effect) => this with
    {
        Bytes = BytesWith(effect.Effect.Length, Effects.Count, MaxEffects, "effects"),
        Effects = Effects.Add(effect),
    };

    public Agenda WithoutTimer(string name) => TimerOf(name) is { } timer
        ? this with { Bytes = Bytes - SizeOf(timer), Timers = Timers.Remove(timer), ByName = ByName.Remove(name) }
        : this;

    public Agenda WithoutEffect(EffectId id) => Effects.TryGetValue(new(id, default), out var effect)
        ? this with { Bytes = Bytes - effect.Effect.Length, Effects = Effects.Remove(effect) }
        : this;

    /// <summary>Writes nothing if it is empty. The image is then that of a <c>TypedMachine</c>.</summary>
    public void WriteTo(Stream image)
    {
        if (IsEmpty)
            return;
        using var to = new BinaryWriter(new BufferedStream(image), StrictText, leaveOpen: true);
        to.Write(ImageVersion);
        to.Write(Timers.Count);
        foreach (var (name, dueMs, command) in Timers)
        {
            to.Write(name);
            to.Write(dueMs);
            to.Write(command.Length);
            to.Write(command.Span);
        }

        to.Write(Effects.Count);
        foreach (var (id, effect) in Effects)
        {
            to.Write(id.Index);
            to.Write(id.Number);
            to.Write(effect.Length);
            to.Write(effect.Span);
        }
    }

    // It throws for half of a surrogate pair, which would come back as another name.
    private static int SizeOf(PendingTimer timer) => StrictText.GetByteCount(timer.Name) + timer.Command.Length;

    private static CommandFailedException Full(string reason) => new(reason) { IsTemporary = true };

    private long BytesWith(int more, int count, int most, string what) =>
        count >= most ? throw Full($"{most} {what} are waiting already")
        : Bytes + more > MaxBytes ? throw Full($"the timers and effects would have more than {MaxBytes >> 20} MiB")
        : Bytes + more;
}
