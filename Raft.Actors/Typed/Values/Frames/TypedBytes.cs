using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Machines;

/// <summary>The result of a read.</summary>
/// <param name="Value">The object, or null if there is none of the expected type.</param>
/// <param name="Problem">The reason why there is none.</param>
internal readonly record struct Decoded(object? Value, string Problem)
{
    private const string Remedy = "The data is not damaged: start a version that can read it. A new version must keep "
        + "all stored types and members under their names, and give an added property a default value and [Since]";

    /// <summary>Whether the bytes are sound, and only this version of the program cannot read them.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Whether System.Text.Json wrote the bytes.</summary>
    public bool IsJson { get; init; }

    /// <summary>The feature level that the writer has put into the bytes, or 0.</summary>
    public int Level { get; init; }

    /// <summary>Whether the bytes are sound, and have a null.</summary>
    public bool IsNull { get; init; }

    /// <summary>The parts of a stored value that Akka's JSON has read; otherwise null.</summary>
    public StoredObjects? Parts { get; init; }

    /// <summary>The reason to stop at a command of the log.</summary>
    public InvalidDataException UnreadableCommand() =>
        new($"this version of the node cannot read it: {Problem}. {Remedy}");

    /// <summary>The reason to stop at a snapshot.</summary>
    public InvalidDataException UnreadableState() => new($"this version cannot read its state: {Problem}. {Remedy}");
}

/// <summary>What bytes are written or read for.</summary>
internal enum Purpose
{
    Other,

    /// <summary>A new command. It must have no null in a property that is not nullable.</summary>
    Command,

    /// <summary>A command of the log or the state of a snapshot. It can be years old.</summary>
    Stored,

    /// <summary>An answer. It changes no state.</summary>
    Answer,
}

/// <summary>
/// Writes and reads the objects of a typed machine as bytes: the version of the format, the serializer's id, the
/// manifest, and the serializer's bytes. <see cref="JsonFormat"/> has an id like a serializer of Akka, so a node that
/// does not know it refuses the command. Its bytes begin with the feature level that they need: the level then depends
/// only on the command, and not on the version that reads it.
/// <para>
/// The converters of a <c>RaftMachine</c> run in the invariant culture, like its handlers, in clients too. Those of a
/// <c>TypedMachine</c> keep the process's culture, in which its log was always read.
/// </para>
/// </summary>
internal sealed class TypedBytes
{
    /// <summary>Version n of a machine has this level plus n. Levels that users chose are below it.</summary>
    public const int LevelBase = 1000;

    private const int JsonId = 732;
    private const byte RefusalVersion = 0;
    private const byte Version = 1;
    private const byte LostAnswerVersion = 2;
    private const byte FailureVersion = 3;

    [ThreadStatic]
    private static string? _lastName;

    private readonly AkkaFormat? _akka;
    private readonly JsonFormat? _json;
    private readonly bool _refusesRenames;      // in replies. Only tables do, as other machines were released without

    private TypedBytes(AkkaFormat? akka, JsonFormat? json, bool refusesRenames = false) =>
        (_akka, _json, _refusesRenames) = (akka, json, refusesRenames);

    /// <summary>Whether it knows Akka's serialization.</summary>
    public bool HasAkka => _akka is not null;

    /// <summary>Whether it knows System.Text.Json.</summary>
    public bool HasJson => _json is not null;

    /// <summary>The options that the user gave, or null.</summary>
    public JsonSerializerOptions? Json => _json?.Given;

    /// <summary>The format of System.Text.Json, or null.</summary>
    public JsonFormat? Format => _json;

    /// <summary>The format of Akka's serialization, or null.</summary>
    public AkkaFormat? Akka => _akka;

    /// <summary>The first bytes of each frame with JSON.</summary>
    public static ReadOnlySpan<byte> JsonStart => [Version, sizeof(int), JsonId & 0xFF, JsonId >> 8, 0, 0];

    /// <summary>Uses only <see cref="StorableTypes"/>.</summary>
    public static TypedBytes ForStorable(JsonSerializerOptions? json, bool refusesRenames = false) =>
        new(null, JsonFormat.OfStorable(json), refusesRenames);

    /// <summary>Writes a frame up to its JSON, with room for more bytes. Marks follow the JSON in the frame.</summary>
    public static CompactWriter JsonHead(object? value, string name, int version, long length, int room, int marks = 0)
    {
        var level = version > 1 || (name.Length > 0 && TypeNames.Of(value!.GetType())!.FromAkka)
            ? LevelBase + version
            : 0;
        return new CompactWriter(room + name.Length + 16).Raw(JsonStart).Text(name)
            .Number(Varint.SizeOf(level) + Varint.SizeOf(length) + length + marks).Number(level).Number(length);
    }

    /// <summary>The name of the type in a frame, or null if the bytes are no frame.</summary>
    public static string? NameIn(ReadOnlyMemory<byte> written) =>
        Open(written) is { } frame ? NameOf(frame.Manifest.Span) : null;

    /// <summary>The JSON in a frame, or no bytes if it has another format.</summary>
    public static ReadOnlyMemory<byte> JsonIn(ReadOnlyMemory<byte> written)
    {
        if (Open(written) is not (JsonId, _, var bytes))
            return default;
        var inner = new CompactReader(bytes);
        inner.Number();
        return inner.Blob();
    }

    /// <summary>The feature level in a frame with JSON, or 0.</summary>
    public static int LevelIn(ReadOnlyMemory<byte> written)
    {
        if (!written.Span.StartsWith(JsonStart))
            return 0;
        var reader = new CompactReader(written[JsonStart.Length..]);
        reader.Blob();
        return (int)Math.Min(new CompactReader(reader.Blob()).Number(), int.MaxValue);
    }

    /// <summary>Writes what the log has instead of a command that has failed on the leader.</summary>
    /// <param name="reason">The reason.</param>
    /// <param name="kind">Its kind, only from <see cref="FeatureLevel.SafeDefaults"/> on.</param>
    public static ReadOnlyMemory<byte> Failure(string reason, FailureDetails? kind = null)
    {
        var to = new CompactWriter().Byte(FailureVersion).Text(reason);
        return (kind is null ? to : to.Blob(kind.Write().Span)).Written;
    }

    /// <summary>Marks a command that has succeeded on the leader. All versions ignore a byte after the JSON.</summary>
    public static ReadOnlyMemory<byte> Succeeded(ReadOnlyMemory<byte> command) =>
        Open(command) is (JsonId, var name, var bytes)
            ? new CompactWriter(command.Length + 2).Raw(JsonStart).Blob(name.Span).Number(bytes.Length + 1)
                .Raw(bytes.Span).Byte(0).Written
            : command;

    /// <summary>Whether a command has that mark. JSON never ends with a zero byte.</summary>
    public static bool HasSucceeded(ReadOnlyMemory<byte> command) => command.Span is [.., 0];

    /// <summary>Stops a node whose handler rejects a command that has succeeded.</summary>
    public static InvalidDataException LostWrite(ReadOnlyMemory<byte> command, CommandFailedException rejected) => new(
        $"this version rejects a command '{NameIn(command)}' that has succeeded on its leader: {rejected.Message}. "
        + IStateMachine.WhyNotRepeatable);

    /// <summary>The reason in a <see cref="Failure"/>, or null for other bytes.</summary>
    public static string? ReasonIn(ReadOnlyMemory<byte> written) => FailureIn(written).Reason;

    /// <summary>The same with its kind, if it has one.</summary>
    public static (string? Reason, FailureDetails? Kind) FailureIn(ReadOnlyMemory<byte> written)
    {
        var reader = new CompactReader(written);
        if (reader.Byte() != FailureVersion)
            return default;
        var reason = reader.Text();
        return reader.Complete ? (reason, null)
            : FailureDetails.Read(reader.Blob()) is { } kind && reader.Complete ? (reason, kind) : default;
    }

    /// <summary>Writes an object as JSON, without a check. It throws the exception of the serializer.</summary>
    public ReadOnlyMemory<byte> WriteJson(object? value, Type declared, Purpose purpose)
    {
        using var culture = InvariantScope.Begin(_json!.IsClosed);
        var json = _json.Write(value, declared, refusesNull: purpose == Purpose.Command, out var type);
        return JsonHead(value, type.Name, type.Version, json.Length, json.Length).Raw(json).Written;
    }

    /// <summary>The same with Akka's serialization.</summary>
    public ReadOnlyMemory<byte> WriteUnchecked(object value, Type declared) =>
        Write(value, declared, asJson: false, Purpose.Other);

    /// <summary>Uses only System.Text.Json.</summary>
    public static TypedBytes ForJson(JsonSerializerOptions? json) => new(null, JsonFormat.Of(json));

    /// <summary>Uses Akka's serialization, and also System.Text.Json if the commands have names.</summary>
    public static TypedBytes For(Type command, ActorSystem system, JsonSerializerOptions? json) =>
        new(AkkaFormat.Of(system), TypeNames.Below(command).Count > 0 ? JsonFormat.Of(json) : null);

    /// <summary>Writes the answer of a state machine that cannot read a command or a query.</summary>
    public static ReadOnlyMemory<byte> Refusal(string problem) =>
        new CompactWriter().Byte(RefusalVersion).Text(problem).Written;

    /// <summary>Writes what a client gets in place of the answer to a command that is applied.</summary>
    public static ReadOnlyMemory<byte> LostAnswer(string problem) =>
        new CompactWriter().Byte(LostAnswerVersion).Text(problem).Written;

    /// <summary>Whether the bytes are a <see cref="Refusal"/>. Then the state machine did nothing.</summary>
    public static bool IsRefusal(ReadOnlyMemory<byte> written) => written.Span is [RefusalVersion, ..];

    /// <summary>Checks that the types of a machine can be stored. Returns its feature level, or 0.</summary>
    /// <exception cref="InvalidOperationException">A type cannot be stored.</exception>
    public int Check(Type command, params Type[] others)
    {
        if (_json is null)
            return 0;
        var named = TypeNames.Below(command);
        if (named.Count == 0)
            throw new InvalidOperationException(
                $"The command {TypeNames.Show(command)} has no name. Give each command a record with "
                + "[RaftType(\"its-name\")], in the assembly of its base type");
        if (HasAkka && named.Values.FirstOrDefault(type => TypeNames.Of(type) is { Version: 1, FromAkka: false })
            is { } first)
            throw new InvalidOperationException(
                $"The state machine passes an ActorSystem to TypedMachine, so older nodes may not read {first.Name}. "
                + "In a new cluster, remove this argument. In a cluster that has used Akka's serialization, set "
                + "FromAkka = true in the [RaftType] of each old command, and a Version in that of each new one");
        Array.ForEach(others, type => _json.Check(type));
        return LevelBase + _json.Check(command);
    }

    /// <summary>
    /// Writes an object, and checks that it reads back as an equal one. Otherwise returns null and the reason.
    /// </summary>
    public ReadOnlyMemory<byte>? TryWrite(object value, Type declared, bool asJson, out string problem) =>
        TryWrite(value, declared, asJson, Purpose.Other, out problem);

    /// <summary>Writes a new command in the same way, and also refuses a null where none is declared.</summary>
    public ReadOnlyMemory<byte>? TryWriteCommand(object value, Type declared, bool asJson, out string problem) =>
        TryWrite(value, declared, asJson, Purpose.Command, out problem);

    /// <summary>
    /// How a <c>RaftMachine</c>'s command differs when its bytes are read, or null. Only a user's converter can cause
    /// that, so other commands are not read.
    /// </summary>
    public string? DifferenceOnReading(object command, ReadOnlyMemory<byte> written, Type declared)
    {
        if (_json is not { IsClosed: true } || !_json.HasConverter(declared))
            return null;
        var read = Read(written, declared);
        return (read.Value is null ? read.Problem : ValueComparer.OfMessage(command, read.Value)) is { } difference
            ? $"{TypeNames.Show(command.GetType())} does not read back as it was written: {difference}"
            : null;
    }

    /// <summary>Whether Akka's serialization would write an object as JSON, which drops its private fields.</summary>
    public bool UsesAkkasJson(object value) => _akka?.IsJson(value) == true;

    /// <summary>The faults of a message, given the frame that it was written to or read from.</summary>
    public IReadOnlyList<ValueFault> FaultsOf(object message, ReadOnlyMemory<byte> frame) =>
        frame.Span.StartsWith(JsonStart) ? ValueFaults.In(_json!, message, message.GetType(), frame.Span) : [];

    /// <summary>Whether older nodes can get in Akka's format what these bytes of a command have as JSON.</summary>
    public bool HasAkkaForm(ReadOnlyMemory<byte> command) =>
        HasAkka && Open(command) is { Id: JsonId } frame && new CompactReader(frame.Bytes).Number() == LevelBase + 1;

    /// <summary>Writes the answer to a command. The command is applied, also if its answer cannot be written.</summary>
    public ReadOnlyMemory<byte> WriteAnswer(object answer, Type declared, bool asJson) => asJson
        ? TryWrite(answer, declared, asJson, Purpose.Answer, out var problem) ?? LostAnswer(problem)
        : Write(answer, declared, asJson, Purpose.Answer);      // all versions must answer with the same bytes

    /// <summary>Writes the answer to a query, or the reason why it cannot be written.</summary>
    public ReadOnlyMemory<byte> WriteQueryAnswer(object answer, Type declared, bool asJson) =>
        TryWrite(answer, declared, asJson, Purpose.Answer, out var problem) ?? Refusal(problem);

    /// <summary>Reads a command of the log or the state of a snapshot.</summary>
    public Decoded ReadStored(ReadOnlyMemory<byte> written, Type expected) => Read(written, expected, Purpose.Stored);

    /// <summary>Reads an answer.</summary>
    public Decoded ReadAnswer(ReadOnlyMemory<byte> written, Type expected) =>
        _refusesRenames ? ReadUnlessRenamed(written, expected) : Read(written, expected, Purpose.Answer);

    /// <summary>The same, but a <see cref="RenamedReply"/> cannot be read.</summary>
    public Decoded ReadUnlessRenamed(ReadOnlyMemory<byte> written, Type expected)
    {
        if (Read(written, expected) is ({ Value: not null } or { IsNull: true }) and var withoutUnknown)
            return withoutUnknown;
        var read = Read(written, expected, Purpose.Answer);
        return read.Value is not null
            && RenamedReply.In(Parse(written), Parse(WriteJson(read.Value, expected, Purpose.Answer))) is { } problem
            ? new(null, problem)
            : read;

        static JsonElement Parse(ReadOnlyMemory<byte> frame) =>
            JsonElement.Parse(JsonIn(frame).Span, new() { MaxDepth = int.MaxValue });       // it has been read already
    }

    /// <summary>Reads an object. Invalid bytes and a refusal give the reason.</summary>
    public Decoded Read(ReadOnlyMemory<byte> written, Type expected) => Read(written, expected, Purpose.Other);

    private static (int Id, ReadOnlyMemory<byte> Manifest, ReadOnlyMemory<byte> Bytes)? Open(
        ReadOnlyMemory<byte> written)
    {
        var reader = new CompactReader(written);
        var (version, id, manifest, bytes) = (reader.Byte(), reader.Blob(), reader.Utf8Text(), reader.Blob());
        return version == Version && reader.Complete && id.Length == sizeof(int)
            ? (BinaryPrimitives.ReadInt32LittleEndian(id.Span), manifest, bytes)
            : null;
    }

    private static string NameOf(ReadOnlySpan<byte> manifest) => manifest.IsEmpty ? ""
        : _lastName is { } last && Ascii.Equals(manifest, last) ? last
        : _lastName = Encoding.UTF8.GetString(manifest);

    private static ReadOnlyMemory<byte> Frame(int serializer, string manifest, ReadOnlySpan<byte> bytes)
    {
        Span<byte> id = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(id, serializer);
        return new CompactWriter(bytes.Length + 64).Byte(Version).Blob(id).Text(manifest).Blob(bytes).Written;
    }

    private ReadOnlyMemory<byte>? TryWrite(
        object value, Type declared, bool asJson, Purpose purpose, out string problem)
    {
        try
        {
            problem = "";
            if (_json is { IsClosed: true })
            {
                _json.Check(declared);
                return WriteJson(value, declared, purpose);
            }

            var written = Write(value, declared, asJson, purpose);
            var read = Read(written, declared);
            var difference = read.Value is null ? read.Problem
                : asJson ? ValueComparer.OfMessage(value, read.Value)
                : !UsesAkkasJson(value) ? null  // a serializer of the user may leave out what it can compute again
                : ValueComparer.OfPublicMembers(value, read.Value)
                    ?? (purpose == Purpose.Command ? ValueComparer.OfMessage(value, read.Value) : null);
            if (difference is null)
                return written;
            problem = $"{TypeNames.Show(value.GetType())} does not read back as it was written: {difference}";
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            problem = $"{TypeNames.Show(value?.GetType() ?? declared)} cannot be written: {broken.Message}";
        }

        if (!asJson)
            problem += ". Akka's serialization writes it; with [RaftType], System.Text.Json does";
        return null;
    }

    private ReadOnlyMemory<byte> Write(object value, Type declared, bool asJson, Purpose purpose)
    {
        if (asJson)
            return WriteJson(value, declared, purpose);
        var (serializer, manifest, bytes) = _akka!.Write(value, purpose == Purpose.Answer);
        return Frame(serializer, manifest, bytes);
    }

    private Decoded Read(ReadOnlyMemory<byte> written, Type expected, Purpose purpose)
    {
        if (Open(written) is not var (id, name, bytes))
            return new Decoded(null, written.Span switch
            {
                [] or [Version, ..] => "the bytes are damaged",
                [RefusalVersion or LostAnswerVersion, ..] => new CompactReader(written[1..]).Text(),
                [var other, ..] => $"the format version is {other}, but this node reads version {Version}",
            });
        var (manifest, inner) = (NameOf(name.Span), new CompactReader(bytes));
        var level = id == JsonId ? (int)Math.Min(inner.Number(), int.MaxValue) : 0;
        using var culture = InvariantScope.Begin(_json is { IsClosed: true });
        var (isNull, parts) = (false, default(StoredObjects));
        var (value, problem) = id switch
        {
            JsonId when _json is null => (null, $"'{manifest}' has a [RaftType], and this version has none"),
            JsonId => _json.Read(manifest, inner.Blob(), expected, purpose == Purpose.Answer, out isNull),
            _ when _akka is null => (null, "Akka's serialization wrote it. To read it, pass the ActorSystem to the "
                + "constructor of TypedMachine, and set FromAkka = true in the [RaftType] of each old command"),
            _ => _akka.Read(id, manifest, bytes, expected, purpose, out parts),
        };
        return new Decoded(value, problem)
        {
            IsUnknown = value is null,
            IsJson = id == JsonId,
            IsNull = isNull,
            Level = level,
            Parts = parts,
        };
    }
}
