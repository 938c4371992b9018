namespace Raft.Actors.Machines;

/// <summary>
/// The classes of a <see cref="RaftMachine{TState}"/> and of its predecessors. Each has its own
/// <see cref="MachineCore"/>, and only the active one has a state. This class passes entries, queries and images to it,
/// and converts the requests of earlier versions on the way.
/// </summary>
internal sealed class MachineVersions : IRehearsal, ISuccession, IDescribedTypes
{
    private static readonly ReadOnlyMemory<byte> Nothing = new MachineEntry(EntryCause.Tick).Write();

    private readonly List<MachineClass> _all = [];        // the oldest first
    private volatile MachineClass _active;
    private volatile Conversion? _prepared;
    private int _libraryLevel;                              // of the log before an activation
    private int _recorded;                                  // the class level that the log or an image has shown

    /// <exception cref="InvalidOperationException">A class does not fit its predecessor.</exception>
    public MachineVersions(IImmutableMachine newest)
    {
        for (var version = new MachineClass(newest); version is not null; version = version.Previous)
            _all.Insert(0, version);
        (_active, Known) = (_all[0], [.. _all.Select(version => version.Number)]);
    }

    public IReadOnlyList<MachineClass> All => _all;

    /// <summary>The class that has the applied state. Any thread can read it.</summary>
    public MachineClass Current => _active;

    /// <summary>The highest feature level that the newest class knows.</summary>
    public int Level => TypedBytes.LevelBase + _all[^1].HighestNumber;

    public IReadOnlyList<int> Known { get; }

    public int Active => _active.Number;

    public TimeSpan? ActivatesAfter => _all[^1].Machine.Succession?.ActivatesAfter;

    public bool IsNewGroup { get; set; }

    private string Name => _all[^1].Machine.GetType().Name;

    private MachineClass Answering => IsNewGroup && _active.Core.Steps == 0 ? _all[^1] : _active;

    /// <summary>The feature level that a command or an entry needs.</summary>
    public static int LevelIn(ReadOnlyMemory<byte> payload) => ActivationRequest.Read(payload) is { Version: > 1 } order
        ? TypedBytes.LevelBase + order.Version
        : TypedBytes.LevelIn(MachineEntry.Read(ConvertedEntry.Read(payload).Payload).Command);

    public int LevelOf(int version) => version > 1 ? TypedBytes.LevelBase + version : 0;

    public int VersionAt(int level) => At(level).Number;

    public int LatestIn(int version, int level) =>
        Math.Max(version, Math.Min(At(LevelOf(version)).HighestNumber, level - TypedBytes.LevelBase));

    public int LaterVersionOf(ReadOnlyMemory<byte> command, int version)
    {
        if (version >= Known[^1] || TypedBytes.NameIn(command) is not { } name)
            return 0;
        var first = _all.Find(one => one.Handles(MessageKind.Command, name))?.Number ?? 0;
        var needed = Math.Max(first, VersionAt(TypedBytes.LevelIn(command)));
        return needed > version ? needed : 0;
    }

    public string WhyTooOld(int level)
    {
        var stored = Math.Max(1, level - TypedBytes.LevelBase);
        return $"this node has data of version {stored} of {Name}, and this release has no class before version "
            + $"{Known[0]}. The data is not damaged: start the last release that still has the class of version "
            + $"{stored}, activate its successor, and wait until no member needs an earlier one. Repeat that with "
            + $"later releases until version {Known[0]} is active";
    }

    public Func<Action> Prepare(int version, bool isRehearsal)
    {
        var (from, to) = (_active, At(LevelOf(version)));
        var (source, isUsed, libraryLevel) = (from.Core.Last, from.Core.Steps > 0, _libraryLevel);
        return () =>
        {
            using var rules = new EarlierRules(libraryLevel);
            var step = isRehearsal ? Rehearse() : Convert();
            return () => _prepared = new Conversion(source, to, step, libraryLevel);
        };

        MachineStep Rehearse()
        {
            var first = DigestOfTrial();
            var step = Convert();
            to.CheckPending(step.PendingWork);
            to.Core.ImageOf(step).WriteTo(Stream.Null);
            return DigestOf(to.Core, step) == first ? step : throw new InvalidOperationException(
                "two conversions of the same state give different results, so the nodes would differ. Derive ids and "
                + "times from the old state, or set them with a command after the activation");
        }

        // Only the digest is kept, because there is no memory for a third state.
        ulong DigestOfTrial() => DigestOf(to.Core, Convert());

        MachineStep Convert()
        {
            var step = source;
            foreach (var next in Between(from, to))
            {
                if (isRehearsal && isUsed)
                    next.CheckUsedState(step.State);
                step = next.Convert(step);
            }

            return step;
        }
    }

    public bool IsPrepared(int version) =>
        _prepared is { } done && done.To.Number == version && ReferenceEquals(done.From, _active.Core.Last)
        && done.LibraryLevel == _libraryLevel;

    public void Discard() => _prepared = null;

    public byte[]? DescribeTypes() => MachineShapes.Of(this) is { } shapes ? MachineShapes.Write(shapes) : null;

    public ITypeChanges? ChangesSince(byte[] description) => ShapeChanges.Since(description, this);

    /// <summary>The next entries apply under a configuration. Its feature level can activate a version.</summary>
    /// <exception cref="InvalidDataException">In this release, the level has another class than in the log.</exception>
    public void Configure(Protocol.ClusterConfiguration members)
    {
        if (VersionAt(members.Level) < Active && IsInitial(_active.Core))
        {
            // A release without the earlier classes has written this image before any command. Only the log counts.
            Use(At(members.Level));
            _recorded = 0;
        }

        // The raft command of 0.4.0 drops the record when it recovers a node, and then the earlier one still holds.
        var (inLog, own) = (Math.Max(_recorded, members.Levels.Class), LevelOf(VersionAt(members.Level)));
        if (inLog != own && members.Level >= LevelOf(Known[0]))
            throw MissingClassException.Of(
                $"the group runs the class of version {Math.Max(1, inLog - TypedBytes.LevelBase)} of {Name}, where "
                + $"this release would run that of version {VersionAt(members.Level)}. The data is not damaged: "
                + "start the previous release, and give its class a successor with an unused version");
        _recorded = inLog;
        _all.ForEach(one => one.Core.Records = members.LibraryLevel >= Protocol.FeatureLevel.Records);
        Reach(members.Level);
        _libraryLevel = members.LibraryLevel;
    }

    /// <summary>Activates the version of a feature level. That is slow unless <see cref="Prepare"/> has run.</summary>
    /// <exception cref="InvalidOperationException">The conversion has failed, and nothing has changed.</exception>
    public void Reach(int level)
    {
        if (_active == _all[^1] || At(level) is var next && next.Number <= Active)
            return;
        if (!IsPrepared(next.Number))
            Prepare(next.Number, isRehearsal: false)()();
        next.Core.Adopt(_prepared!.Step);
        Use(next);
    }

    public void Begin() => _active.Core.Begin();

    public Rehearsed Rehearse(
        CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader = null)
    {
        var core = _active.Core;
        if (isInLog)
        {
            var stored = Open(context, command);
            var done = core.Rehearse(context, stored.Payload, isInLog, leader);
            return done with { Payload = command, Result = stored.Reply ?? done.Result };
        }

        return _active.Previous is not null && MachineEntry.Read(command) is var entry
            && entry.Cause is EntryCause.Client or EntryCause.Effect && IsEarlier(MessageKind.Command, entry.Command)
                ? RehearseEarlier(context, entry, leader)
                : core.Rehearse(context, command, isInLog, leader);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        Reach(context.Level);
        var stored = Open(context, command);
        var result = _active.Core.Apply(context, stored.Payload);
        return stored.Reply ?? result;
    }

    /// <summary>Whether a message has a handler only in a class before the active one.</summary>
    public bool IsEarlier(MessageKind kind, ReadOnlyMemory<byte> message) => _active.Previous is not null
        && TypedBytes.NameIn(message) is { } name && !_active.Handles(kind, name)
        && _all.Exists(one => one.Number < Active && one.Handles(kind, name));

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Query(Answering, Answering.Core.Last, query);

    public Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var (version, now) = (Answering, Answering.Core.Last);
        for (var one = version; one is not null; one = one.Previous)
        {
            if (one.Core.Handlers.OfQuery(query) is { } handler)
                return handler.InBackground ? () => Query(version, now, query) : null;
        }

        return null;
    }

    /// <summary>
    /// Says how a reader of the change feed gets a state of one class: as it is (null), or by a conversion.
    /// </summary>
    /// <param name="owner">The class that has the state.</param>
    /// <param name="reader">The class that the reader's client is for.</param>
    /// <exception cref="InvalidOperationException">The reader's class is an earlier one.</exception>
    public Func<object, object>? ViewOf(MachineClass owner, Type reader)
    {
        var wanted = _all.FindLast(one => reader.IsInstanceOfType(one.Machine)) ?? _all[^1];
        if (wanted.Number < owner.Number)
            throw new InvalidOperationException(
                $"This change feed is for version {wanted.Number}, and version {owner.Number} is active. Use the "
                + $"client of {owner.Machine.GetType().FullName}");
        return wanted == owner
            ? null
            : state => Between(owner, wanted).Aggregate(state, (before, next) => next.ConvertState(before));
    }

    public IMachineImage Capture() => new VersionedImage(Active, _active.Core.Capture());

    public void Restore(Stream image)
    {
        var (number, state) = VersionedImage.Open(image);
        var version = _all.Find(one => one.Number == number) ?? throw MissingClassException.Of(number < Known[0]
            ? WhyTooOld(LevelOf(number))
            : $"it has the state of version {number} of {Name}, for which this release has no class. Start a release "
                + $"that calls Succeeds(version: {number}). That call stays when the old class is deleted");
        Use(version);
        _recorded = LevelOf(number);
        version.Core.Restore(state);
    }

    private static ulong DigestOf(MachineCore core, MachineStep step) =>
        MachineHash.Of(core, step.State, step.PendingWork, true).Hash;

    private static bool IsInitial(MachineCore core) => DigestOf(core, core.Last) == DigestOf(core, core.Initial);

    private MachineClass At(int level)
    {
        var found = _all[^1];
        while (LevelOf(found.Number) > level && found.Previous is { } earlier)
            found = earlier;
        return found;
    }

    private IEnumerable<MachineClass> Between(MachineClass after, MachineClass last) =>
        _all.Where(one => one.Number > after.Number && one.Number <= last.Number);

    /// <summary>Makes a class the active one, and frees the state of the other.</summary>
    private void Use(MachineClass next)
    {
        var before = _active;
        (_active, _prepared) = (next, null);
        if (before != next && before.Core.Steps > 0)
            before.Core.Adopt(before.Core.Initial);
    }

    /// <summary>The log gets a version's level before its first command, so a lower one is of an older class.</summary>
    private ConvertedEntry Open(CommandContext context, ReadOnlyMemory<byte> payload) =>
        context.Level < LevelOf(_all[0].Number)
            ? throw MissingClassException.Of(WhyTooOld(context.Level))
            : ConvertedEntry.Read(payload);

    /// <summary>
    /// Runs a command of an earlier version as one of the active version. Without a conversion the entry does nothing,
    /// so a client gets a refusal, and an effect stays pending and runs again in its new form.
    /// </summary>
    private Rehearsed RehearseEarlier(CommandContext context, MachineEntry entry, ILeaderInputs? leader)
    {
        var core = _active.Core;
        Converted converted;
        try
        {
            using var scope = core.ToRead(core.Ahead);
            converted = _active.Convert(MessageKind.Command, entry.Command);
            if (leader?.MayUse(TypedBytes.LevelIn(converted.Bytes)) == false)
                throw new InvalidOperationException("its new form needs an upgrade of all members");
            if (converted.Bytes.Length > leader?.MaxCommandBytes)
                throw new InvalidOperationException("its new form is larger than raft.max-command-size");
        }
        catch (Exception broken)
        {
            var refusal = TypedBytes.Refusal(NotConverted("command", entry.Command, broken));
            return With(core.Rehearse(context, Nothing, isInLog: true), refusal);
        }

        var done = core.Rehearse(context, (entry with { Command = converted.Bytes }).Write(), isInLog: false, leader);
        if (done.Failure is not null || entry.Cause != EntryCause.Client || converted.Reply is not { } back
            || core.Ahead.Command is null)
            return done;
        try
        {
            using var scope = core.ToRead(core.Ahead);
            var reply = back(done.Result);
            return With(done, reply.Length <= ConvertedEntry.MaxReplyBytes
                ? reply
                : TypedBytes.LostAnswer($"its converted form has more than {ConvertedEntry.MaxReplyBytes} bytes"));
        }
        catch (Exception broken)
        {
            return With(done, TypedBytes.LostAnswer(NotConverted("reply to", entry.Command, broken)));
        }

        static Rehearsed With(Rehearsed done, ReadOnlyMemory<byte> reply) =>
            done with { Payload = new ConvertedEntry(done.Payload, reply).Write(), Result = reply };
    }

    private ReadOnlyMemory<byte> Query(MachineClass version, MachineStep step, ReadOnlyMemory<byte> query)
    {
        var core = version.Core;
        if (_all.Count == 1 || TypedBytes.NameIn(query) is not { } name || version.Handles(MessageKind.Query, name)
            || _all.Find(one => one.Handles(MessageKind.Query, name)) is not { } owner)
            return core.Query(step, query);
        if (owner.Number > version.Number)
            return TypedBytes.Refusal(
                $"the query '{name}' belongs to version {owner.Number}, which is not active yet. Send the old query");
        try
        {
            using var scope = core.ToRead(step);
            var converted = version.Convert(MessageKind.Query, query);
            var reply = core.Query(step, converted.Bytes);
            return converted.Reply is { } back && !TypedBytes.IsRefusal(reply) ? back(reply) : reply;
        }
        catch (Exception broken)
        {
            return TypedBytes.Refusal(NotConverted("query", query, broken));
        }
    }

    private static string NotConverted(string what, ReadOnlyMemory<byte> message, Exception broken) =>
        $"the {what} '{TypedBytes.NameIn(message)}' belongs to an earlier version, and cannot be converted: "
        + (broken.Message.Length > 1000 ? $"{broken.Message[..1000]}…" : broken.Message);

    private sealed record Conversion(MachineStep From, MachineClass To, MachineStep Step, int LibraryLevel);
}
