using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The receipt for the <see cref="RaftOnceAttribute"/> key of one command. It has the time of its end, the
/// <see cref="CommandHash"/>, the reply and the hash of the reply's shape. Below the level
/// <see cref="FeatureLevel.SafeDefaults"/> it has the command itself, and version 0.8.0 writes no shape. A second row
/// sorts the receipts by that time, so a chore finds the expired ones.
/// </summary>
internal sealed class Receipts(TableTransaction tables, Row key, StoredMessage command, long clockMs, long keepMs)
{
    private const byte ByKey = 0, ByEnd = 1;
    private const byte Frees = 0, Restores = 1;
    private const int MaxRemoved = 2000;

    private Row? _old;

    private static ReadOnlySpan<byte> EmptyGuid => "\"00000000-0000-0000-0000-000000000000\""u8;

    /// <summary>Whether its key is that of another command, which this one replaces.</summary>
    private bool IsContinued { get; init; }

    /// <summary>The command as it was sent.</summary>
    private JsonElement Json { get; init; }

    /// <summary>Its key, for messages.</summary>
    private JsonElement Id { get; init; }

    /// <summary>Returns null if the command has no key.</summary>
    public static Receipts? For(TableTransaction tables, StoredMessage command, OnceKey once, long clockMs)
    {
        var property = once.Ids.Property;
        var shape = tables.Binding[MessageKind.Command, command.Name].Stored.Find(property)!;
        if (shape.Since > command.Revision)
            return null;
        var json = StoredJson.Parse(command.Json);
        if (!json.TryGetProperty(property, out var value) || value.ValueKind == JsonValueKind.Null)
            return null;
        if (IsEmpty(value))
            throw new CommandFailedException(
                $"the key {property} is empty, or a part of it is. Give each request its own, or null")
            {
                Kind = FailureDetails.Invalid,
            };
        var first = once.Ids.Continues is [_, ..] old ? tables.Catalog.Root.Find(old) : null;
        var name = new CompactWriter().Byte(ByKey)
            .Text(first?.Name[TableSchema.GroupOf(first).Length..] ?? command.Name)
            .Text(property).Number((first?.Find(property) ?? shape).Since);
        var limit = name.Written.Length + TableLimits.KeyBytes;
        return name.Key(value, shape).Written.Length <= limit
            ? new(tables, Row.Key(TableHead.Receipts, name.Written), command, clockMs, once.KeepMs)
            {
                IsContinued = first is not null,
                Json = json,
                Id = value,
            }
            : throw new CommandFailedException($"the key {property} has more than {TableLimits.KeyBytes} bytes")
            {
                Kind = FailureDetails.Invalid,
            };
    }

    /// <summary>The receipt of a line of corrections. It has the name of no command, because none is empty.</summary>
    public static Receipts OfCorrection(TableTransaction tables, UInt128 id, int lineage, long clockMs, long keepMs)
    {
        var name = new CompactWriter().Byte(ByKey).Text("").Integer(id).Number(lineage);
        return new(tables, Row.Key(TableHead.Receipts, name.Written), new(""), clockMs, keepMs);
    }

    /// <summary>
    /// The second rows of the receipts that have ended before a time. The search begins where the last one has ended,
    /// so it does not pass all deleted rows that wait for a snapshot.
    /// </summary>
    public static IEnumerable<Row> Expired(RowTransaction rows, long clockMs)
    {
        var fromMs = new CompactReader(rows.Find(MetaRows.Key(MetaKind.Expired))?.Value ?? default).Number();
        return rows.Between(TableHead.Receipts, EndingAt(fromMs), EndingAt(clockMs), false, rows.Changes.Copy());
    }

    public static void RemoveExpired(RowTransaction rows, long clockMs, long maxBytes)
    {
        foreach (var row in Expired(rows, clockMs).Take(MaxRemoved).TakeWhile(_ => rows.Changes.Bytes < maxBytes))
        {
            rows.Delete(row);
            rows.Put(FirstRow(row));
            rows.Put(MetaRows.Key(MetaKind.Expired).With(row.Value));
        }
    }

    /// <summary>
    /// The order that takes back what a result has done to the receipt of a command, or empty. It names the second row,
    /// which has the receipt's end, so it means no later receipt for the same key.
    /// </summary>
    public static ReadOnlyMemory<byte> UndoOf(Row[] result) => Array.Find(result, row =>
            row.Table.Number == TableHead.Receipts.Number && row is { IsDeleted: false, Name.Span: [ByEnd, ..] }
            && FirstRow(row).Name.Span is not [ByKey, 0, ..]) is { } second
        ? IsFreed(second) ? [Restores, .. second.Name.Span[..^1]] : (byte[])[Frees, .. second.Name.Span]
        : default(ReadOnlyMemory<byte>);

    /// <summary>
    /// Carries out such an order. A freed receipt waits until its end, in case that undo is taken back too. Its row
    /// sorts like the second one, but has one more byte, so that its expiry removes no later receipt.
    /// </summary>
    public static void Undo(RowTransaction rows, ReadOnlyMemory<byte> order)
    {
        if (order.Span is not [var kind, ByEnd, ..])
            return;
        var (second, freed) =
            (Row.Key(TableHead.Receipts, order[1..]), Row.Key(TableHead.Receipts, (byte[])[.. order.Span[1..], 0]));
        if (kind == Frees && rows.Find(second) is { } end && rows.Find(FirstRow(end)) is { } first)
        {
            rows.Delete(first);
            rows.Delete(end);
            rows.Put(freed.With(first.Value));
        }
        else if (kind == Restores && rows.Find(freed) is { } waiting
            && FirstRow(second.With(waiting.Value)) is var key && rows.Find(key) is null)
        {
            rows.Delete(waiting);
            rows.Put(key.With(waiting.Value));
            rows.Put(second.With(new CompactWriter().Number(EndOf(waiting)).Written));
        }
    }

    /// <summary>Whether the key has been used, and its time has not ended.</summary>
    public bool Exists() => (_old = tables.Rows.Find(key)) is not null && EndOf(_old) >= clockMs;

    /// <summary>The reply to the command that has used this key, or null if none has.</summary>
    /// <param name="bytes">Reads and writes as this release does.</param>
    /// <param name="type">The type of the reply in this release.</param>
    /// <param name="own">The shapes of this release.</param>
    /// <param name="caller">The reply that the caller expects if it is another, or null.</param>
    /// <exception cref="CommandFailedException">That reply is not one to this command.</exception>
    public ReadOnlyMemory<byte>? FirstReply(TypedBytes bytes, Type type, RequestShapes own, Shape? caller)
    {
        if (!Exists())
            return null;
        var from = new CompactReader(_old!.Value);
        from.Number();                          // its end
        var (revision, json, reply) = (from.Number(), from.Blob(), from.Blob());
        var hash = from.Complete ? 0 : from.Number();
        var stored = new StoredReply(tables, revision, from.Complete ? revision : Math.Min(revision, from.Number()));
        var hasShapes = hash != 0 && command.SenderHash != 0;
        if (!IsRepetitionOf(json, revision))
            throw Reused(IsContinued ? "with other values, or as the command that it replaces" : "with other values");
        if ((stored.Misfit(caller ?? own.Reply, hash == 0 ? own.Reply : stored.ShapeOf(hash))
            ?? (hasShapes ? null : stored.Misreading(bytes, reply, type))) is { } why)
            throw Reused($"but this release cannot read its reply: {why}");

        // Without shapes, the caller's release may have edited the default of a property that the stored reply lacks.
        return !hasShapes && bytes.Read(reply, type).Value is { } known
            ? bytes.WriteJson(known, type, Purpose.Answer)
            : reply;

        CommandFailedException Reused(string problem) =>
            new($"the command '{command.Name}' was already applied for the key {Id.GetRawText()}, {problem}")
            {
                Kind = FailureDetails.OfLibrary(FailureCodes.ReusedId),
            };
    }

    /// <summary>Stores the receipt, after <see cref="Exists"/> has found none that holds.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="asHash">Whether all nodes can compare a command with a hash.</param>
    /// <param name="shapes">Those of the command, or null if it has no reply.</param>
    public void Keep(ReadOnlyMemory<byte> reply, bool asHash = false, RequestShapes? shapes = null)
    {
        if (_old is not null)
            tables.Rows.Put(SecondRow(EndOf(_old)));
        var value = new CompactWriter((asHash ? 48 : command.Json.Length) + reply.Length + 24).Number(clockMs + keepMs);
        tables.Rows.Set(SecondRow(clockMs + keepMs), value.Written, FormerRow.Of(null));
        var revision = Math.Min(command.Revision, tables.Catalog.Revision);
        value.Number(revision).Blob(asHash ? HashAt(revision, shapes) : command.Json.Span).Blob(reply.Span);
        if (shapes is not null)
            value.Number(StoredReply.Register(tables, shapes));
        if (shapes is not null && !tables.HasMetHidden && tables.Binding.KnowsUpTo is { } known)
            value.Number(known);
        tables.Rows.Set(key, value.Written, FormerRow.Of(_old));
    }

    /// <summary>Such a key was left out by mistake, and would make different requests look like one.</summary>
    private static bool IsEmpty(JsonElement key) => key.ValueKind switch
    {
        JsonValueKind.Object => key.EnumerateObject().Any(part => IsEmpty(part.Value)),
        JsonValueKind.String =>
            JsonMarshal.GetRawUtf8Value(key) is var text && (text is [_, _] || text.SequenceEqual(EmptyGuid)),
        var other => other == JsonValueKind.Null,
    };

    private static Row FirstRow(Row second) =>
        Row.Key(TableHead.Receipts, second.Name[EndingAt(EndOf(second)).Length..]);

    private static bool IsFreed(Row second)
    {
        var from = new CompactReader(second.Value);
        from.Number();                          // its end
        return !from.Complete;
    }

    private static long EndOf(Row either) => new CompactReader(either.Value).Number();

    private static byte[] EndingAt(long endMs) => EndingAt(endMs, []).ToArray();

    private static ReadOnlyMemory<byte> EndingAt(long endMs, ReadOnlySpan<byte> name) =>
        new CompactWriter(name.Length + 10).Byte(ByEnd).Integer(endMs).Raw(name).Written;

    private Row SecondRow(long endMs) => Row.Key(TableHead.Receipts, EndingAt(endMs, key.Name.Span));

    /// <summary>
    /// Two commands that share their keys never repeat each other, because their replies may differ in unit.
    /// </summary>
    private ReadOnlySpan<byte> Salt =>
        IsContinued ? new CompactWriter().Raw(key.Name.Span).Text(command.Name).Written.Span : key.Name.Span;

    /// <summary>A sender with this release's shapes has written all properties that the catalog has.</summary>
    private byte[] HashAt(long revision, RequestShapes? own = null) =>
        tables.Binding[MessageKind.Command, command.Name] is var shapes && shapes.KnowsAll
        && revision == tables.Catalog.Revision && own?.HasRequestOf(command.SenderHash) == true
            ? CommandHash.OfComplete(Json, Salt)
            : CommandHash.Of(command, shapes.Stored, revision, Salt);

    /// <summary>Both get the catalog's values for what they lack, so an added property is no difference.</summary>
    private bool IsRepetitionOf(ReadOnlyMemory<byte> first, long revision)
    {
        if (CommandHash.IsOne(first))
            return first.Span.SequenceEqual(CommandHash.OfComplete(Json, Salt))
                || first.Span.SequenceEqual(HashAt(revision));
        var shape = tables.Binding[MessageKind.Command, command.Name].Stored;
        try
        {
            return first.Span.SequenceEqual(command.Json.Span) || StoredJson.AreEqual(
                StoredJson.Parse(StoredJson.Complete(first, shape, revision)),
                StoredJson.Parse(StoredJson.Complete(command.Json, shape, command.Revision)));
        }
        catch (CommandFailedException)
        {
            return false;                       // the caller must learn that the key is used
        }
    }
}
