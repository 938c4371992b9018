using System.Collections.Immutable;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>A timer that has not fired. It is due by the cluster's clock, or in Unix milliseconds.</summary>
internal sealed record PendingTimer(string Name, long DueMs, ReadOnlyMemory<byte> Command, bool IsUtc = false);

/// <summary>The position of the command that has emitted an effect, and the effect's number in that command.</summary>
internal readonly record struct EffectId(long Index, long Number)
{
    /// <summary>The id that handlers and operators see.</summary>
    public string In(string group) => $"{group}-{Index}-{Number}";
}

/// <summary>An effect whose result is not in the log yet.</summary>
internal sealed record PendingEffect(EffectId Id, ReadOnlyMemory<byte> Effect)
{
    /// <summary>The stored name of its type.</summary>
    public string Kind => TypedBytes.NameIn(Effect) ?? "";

    /// <summary>Whether this node knows only that it exists: see <see cref="RecordedEffects"/>.</summary>
    public bool IsUnknown => Effect.IsEmpty;
}

/// <summary>
/// The timers, effects, failures and time of day of a machine: an immutable part of its replicated state. Each change
/// takes logarithmic time. All nodes must have the same limits, so they are not settings.
/// </summary>
internal sealed record PendingWork
{
    public const int MaxTimers = 1_000_000;
    public const int MaxEffects = 100_000;
    public const long MaxBytes = 256 << 20;

    /// <summary>The time in an entry that must have one although none is agreed. 0 would mean none.</summary>
    public const long LeastUtcMs = 1;

    public static readonly PendingWork Empty = new();

    /// <summary>The objects around a timer or an effect: its record, its nodes in the trees, and its buffer.</summary>
    private const long OverheadBytes = 320;

    private const int MaxNameLength = 256;
    private const byte ImageVersion = 1;

    /// <summary>The version of an image that ends with the time of day and its timers.</summary>
    private const byte UtcVersion = 2;

    /// <summary>The version of an image that has unhandled failures after that.</summary>
    private const byte FailuresVersion = 3;

    private static readonly UTF8Encoding StrictText = new(false, throwOnInvalidBytes: true);

    /// <summary>The timers of the cluster's clock, the earliest first.</summary>
    public ImmutableSortedSet<PendingTimer> Timers { get; private init; } = NoTimers();

    /// <summary>The timers for a UTC time, the earliest first.</summary>
    public ImmutableSortedSet<PendingTimer> UtcTimers { get; private init; } = NoTimers();

    /// <summary>The latest time of day that an entry had, in Unix milliseconds, or 0.</summary>
    public long UtcMs { get; init; }

    /// <summary>Whether an entry had an agreed time, and not only the <see cref="LeastUtcMs"/>.</summary>
    public bool HasTime => UtcMs > LeastUtcMs;

    public FailureList Failures { get; init; } = FailureList.Empty;

    /// <summary>The number of effects that this node cannot run, because it does not know their contents.</summary>
    public int Unknown { get; private init; }

    /// <summary>A hash of the names of the timers and the ids of the effects, which is always at hand.</summary>
    public ulong Outline { get; private init; }

    /// <summary>If it is set: the name of each timer and the id of each effect that has changed since then.</summary>
    public ImmutableStack<object>? Touched { get; init; }

    /// <summary>The size of the timers and effects.</summary>
    public long Bytes { get; private init; }

    /// <summary>Their approximate size on the heap.</summary>
    public long MemoryBytes => Bytes + (OverheadBytes * (TimerCount + Effects.Count));

    public int TimerCount => ByName.Count;

    /// <summary>The effects, the oldest first.</summary>
    public ImmutableSortedSet<PendingEffect> Effects { get; private init; } = ImmutableSortedSet.Create<PendingEffect>(
        Comparer<PendingEffect>.Create((one, other) =>
            (one.Id.Index, one.Id.Number).CompareTo((other.Id.Index, other.Id.Number))));

    public bool IsEmpty => ByName.IsEmpty && Effects.IsEmpty && UtcMs == 0 && Failures.Count == 0;

    private ImmutableDictionary<string, PendingTimer> ByName { get; init; } = [];

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static PendingWork ReadFrom(Stream image)
    {
        var (work, version) = (Empty, image.ReadByte());
        if (version < 0)
            return work;
        if (version is not (>= ImageVersion and <= FailuresVersion))
            throw new InvalidDataException($"its timers have the format {version}. Start a newer version");
        using var from = new BinaryReader(image, StrictText, leaveOpen: true);
        ReadTimers(isUtc: false);
        for (var left = from.ReadInt32(); left > 0; left--)
            work = work.With(new PendingEffect(new(from.ReadInt64(), from.ReadInt64()), Blob()));
        if (version == ImageVersion)
            return work;
        ReadTimers(isUtc: true);
        work = work.At(from.ReadInt64());
        return version == UtcVersion ? work : work with { Failures = FailureList.Read(Blob()) };

        byte[] Blob() => from.ReadBytes(from.ReadInt32());

        void ReadTimers(bool isUtc)
        {
            for (var left = from.ReadInt32(); left > 0; left--)
                work = work.With(new PendingTimer(from.ReadString(), from.ReadInt64(), Blob(), isUtc));
        }
    }

    /// <summary>The time of day for a leader's next entry. It stands still while the agreed time is behind.</summary>
    public long UtcMsAt(long agreedMs) => Math.Max(UtcMs, agreedMs);

    /// <summary>The pending work after an entry with a time of day, or with 0.</summary>
    public PendingWork At(long utcMs) => utcMs > UtcMs ? this with { UtcMs = utcMs } : this;

    /// <summary>The timer that has been due for the longest time, or null.</summary>
    /// <param name="clockMs">The cluster's time.</param>
    /// <param name="utcMs">The agreed time of day, or null. The stored one can be from clocks that were ahead.</param>
    public PendingTimer? FirstDue(long clockMs, long? utcMs)
    {
        var (late, utcLate) = (clockMs - Timers.Min?.DueMs ?? -1, utcMs - UtcTimers.Min?.DueMs ?? -1);
        return Math.Max(late, utcLate) < 0 ? null : late >= utcLate ? Timers.Min : UtcTimers.Min;
    }

    /// <summary>Whether at most the time of day has changed since another pending work.</summary>
    public bool HasWorkOf(PendingWork other) => ByName == other.ByName && Effects == other.Effects;

    public PendingTimer? TimerOf(string name) => ByName.GetValueOrDefault(name);

    public bool Has(EffectId id) => Effects.Contains(new(id, default));

    public PendingEffect? EffectOf(EffectId id) => Effects.TryGetValue(new(id, default), out var known) ? known : null;

    /// <summary>The effects that were emitted after a given one.</summary>
    public IEnumerable<PendingEffect> EffectsAfter(EffectId id)
    {
        var at = Effects.IndexOf(new(id, default));
        for (at = at < 0 ? ~at : at + 1; at < Effects.Count; at++)
            yield return Effects[at];
    }

    public PendingWork With(PendingTimer timer)
    {
        if (timer.Name.Length > MaxNameLength)
            throw CommandFailedException.TooLarge($"the name of a timer has more than {MaxNameLength} characters");
        var rest = WithoutTimer(timer.Name);
        return rest with
        {
            Bytes = rest.BytesWith(SizeOf(timer), rest.TimerCount, MaxTimers, "timers"),
            Timers = timer.IsUtc ? rest.Timers : rest.Timers.Add(timer),
            UtcTimers = timer.IsUtc ? rest.UtcTimers.Add(timer) : rest.UtcTimers,
            ByName = rest.ByName.Add(timer.Name, timer),
            Touched = Touched?.Push(timer.Name),
            Outline = rest.Outline + PendingWorkHash.OutlineOf(timer),
        };
    }

    public PendingWork With(PendingEffect effect) => this with
    {
        Bytes = BytesWith(effect.Effect.Length, Effects.Count, MaxEffects, "effects"),
        Effects = Effects.Add(effect),
        Touched = Touched?.Push(effect.Id),
        Unknown = Unknown + (effect.IsUnknown ? 1 : 0),
        Outline = Outline + PendingWorkHash.OutlineOf(effect),
    };

    public PendingWork WithoutTimer(string name) => TimerOf(name) is not { } timer ? this : this with
    {
        Bytes = Bytes - SizeOf(timer),
        Timers = Timers.Remove(timer),
        UtcTimers = UtcTimers.Remove(timer),
        ByName = ByName.Remove(name),
        Touched = Touched?.Push(name),
        Outline = Outline - PendingWorkHash.OutlineOf(timer),
    };

    public PendingWork WithoutEffect(EffectId id) => EffectOf(id) is not { } effect ? this : this with
    {
        Bytes = Bytes - effect.Effect.Length,
        Effects = Effects.Remove(effect),
        Touched = Touched?.Push(id),
        Unknown = Unknown - (effect.IsUnknown ? 1 : 0),
        Outline = Outline - PendingWorkHash.OutlineOf(effect),
    };

    /// <summary>Writes nothing if it is empty. The image is then that of a <c>TypedMachine</c>.</summary>
    public void WriteTo(Stream image)
    {
        if (IsEmpty)
            return;
        using var to = new BinaryWriter(new BufferedStream(image), StrictText, leaveOpen: true);
        var version = Failures.Count > 0 ? FailuresVersion : UtcMs > 0 ? UtcVersion : ImageVersion;
        to.Write(version);
        Write(to, Timers);
        to.Write(Effects.Count);
        foreach (var (id, effect) in Effects)
        {
            to.Write(id.Index);
            to.Write(id.Number);
            to.Write(effect.Length);
            to.Write(effect.Span);
        }

        if (version == ImageVersion)
            return;
        Write(to, UtcTimers);
        to.Write(UtcMs);
        if (version == UtcVersion)
            return;
        var failures = Failures.Write();
        to.Write(failures.Length);
        to.Write(failures.Span);
    }

    private static void Write(BinaryWriter to, ImmutableSortedSet<PendingTimer> timers)
    {
        to.Write(timers.Count);
        foreach (var (name, dueMs, command, _) in timers)
        {
            to.Write(name);
            to.Write(dueMs);
            to.Write(command.Length);
            to.Write(command.Span);
        }
    }

    private static ImmutableSortedSet<PendingTimer> NoTimers() => ImmutableSortedSet.Create<PendingTimer>(
        Comparer<PendingTimer>.Create((one, other) =>
            one.DueMs == other.DueMs ? string.CompareOrdinal(one.Name, other.Name) : one.DueMs.CompareTo(other.DueMs)));

    // It throws for half of a surrogate pair, which would come back as another name.
    private static int SizeOf(PendingTimer timer) => StrictText.GetByteCount(timer.Name) + timer.Command.Length;

    private static CommandFailedException Full(string reason, bool isOfTimers) =>
        new(reason) { IsTemporary = true, LacksRoomForTimers = isOfTimers };

    private long BytesWith(int more, int count, int most, string what) =>
        count >= most ? throw Full($"{most} {what} are waiting already", isOfTimers: most == MaxTimers)
        : Bytes + more > MaxBytes
            ? throw Full($"the timers and effects would have more than {MaxBytes >> 20} MiB", Effects.IsEmpty)
        : Bytes + more;
}
