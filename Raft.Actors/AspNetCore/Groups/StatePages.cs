using System.Buffers;
using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// The state of a <c>RaftMachine</c> as a tree, level by level: the members of a record, or a part of a collection.
/// An item has the beginning of its JSON and of a preview, so an answer's size does not depend on that of the state.
/// </summary>
internal sealed class StatePages(MachineCore machine)
{
    private const int ValueBytes = 500, PreviewLength = 240, LeafBytes = 64 << 10;

    private readonly JsonFormat _format = machine.Handlers.Bytes.Format!;
    private readonly Part _state = new("", machine.Last.State, machine.StateType);

    /// <summary>The items below a JSON Pointer (RFC 6901), or null if there is no such value.</summary>
    public ListPart? At(string pointer, long from, int count)
    {
        using var culture = InvariantScope.Begin();
        var part = _state;
        foreach (var step in pointer.Split('/').Skip(pointer is ['/', ..] or "" ? 1 : 0))
        {
            var name = step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
            if (Below(part, 0)?.Items.FirstOrDefault(one => one.Name == name) is not { } found)
                return null;
            part = found;
        }

        if (Below(part, from) is not var (items, total))
        {
            var single = Show(part, LeafBytes);
            single["isSingle"] = true;
            return new([single], null, 1);
        }

        var shown = items.Take(count).Select(one => Show(one, ValueBytes));
        return new([.. shown], from < total - count ? from + count : null, total);
    }

    private static Type? ItemTypeOf(object? value) => value is string or RaftBytes
        ? null
        : value?.GetType().GetInterface(typeof(IEnumerable<>).Name)?.GenericTypeArguments[0];

    private static bool IsMap(Type type) => type.GetProperty("Keys") is not null
        && type.GetInterface(typeof(IEnumerable<>).Name)?.GenericTypeArguments[0].Name == typeof(KeyValuePair<,>).Name;

    private static long CountOf(IEnumerable items) => items is ICollection known ? known.Count
        : items.GetType().GetProperty("Count")?.GetValue(items) as int? ?? items.Cast<object>().LongCount();

    /// <summary>The parts of a value from a position on, and the number of all; null for a single value.</summary>
    private (IEnumerable<Part> Items, long Total)? Below(Part part, long from)
    {
        var skipped = (int)Math.Min(from, int.MaxValue);
        if (part.Value is { } owner && _format.MembersOf(owner.GetType()) is { Count: > 0 } members)
            return (members.Skip(skipped).Select(one => new Part(one.Name, one.Get?.Invoke(owner), one.PropertyType)),
                members.Count);
        if (ItemTypeOf(part.Value) is not { } type)
            return null;
        var all = (IEnumerable)part.Value!;
        var items = all.Cast<object?>().Skip(skipped);
        var (key, value) = IsMap(all.GetType()) ? (type.GetProperty("Key"), type.GetProperty("Value")) : default;
        return (key is null
            ? items.Select((item, at) => new Part($"{from + at}", item, type))
            : items.Select(pair => new Part(
                NameOf(key.GetValue(pair), key.PropertyType), value!.GetValue(pair), value.PropertyType)),
            CountOf(all));
    }

    private string NameOf(object? key, Type type) => key as string
        ?? (JsonOf(new Part("", key, type), ValueBytes) is var (json, isWhole) && isWhole && json[0] == '"'
            ? JsonElement.Parse(json).GetString()!
            : json);

    private JsonObject Show(Part part, int mostBytes)
    {
        var (json, isWhole) = JsonOf(part, mostBytes);
        return new JsonObject
        {
            ["key"] = part.Name.Length > LeafBytes ? $"{part.Name[..ValueBytes]}…" : part.Name,
            ["json"] = isWhole ? json : $"{json}…",
            ["preview"] = Below(part, 0) is null ? null : Preview(part, PreviewLength),
            ["items"] = Below(part, 0)?.Total,
        };
    }

    /// <summary>
    /// The beginning of a value as a programmer would write it. In the stored JSON, a map is a list of pairs. Here the
    /// outermost one has a line for each key.
    /// </summary>
    private string Preview(Part part, int room)
    {
        if (Below(part, 0) is not var (items, total))
        {
            var (json, isWhole) = JsonOf(part, Math.Max(room, 20));
            return isWhole ? json : $"{json}…";
        }

        var type = part.Value!.GetType();
        var isRecord = _format.MembersOf(type).Count > 0;
        var hasNames = isRecord || IsMap(type);
        // The kind of a record in a hierarchy is part of its data.
        var text = new StringBuilder(isRecord && type != part.Type && !type.IsValueType ? $"{type.Name} " : "");
        var (open, comma, close) = !hasNames ? ("[", ", ", "]")
            : !isRecord && total > 0 && room == PreviewLength ? ("", "\n", "")
            : ("{", ", ", "}");
        var start = text.Append(open).Length;
        foreach (var item in items)
        {
            text.Append(text.Length > start ? comma : "");
            if (text.Length + (hasNames ? item.Name.Length : 0) >= room)
            {
                text.Append('…');
                break;
            }

            text.Append(isRecord ? $"{item.Name}: " : hasNames ? $"{item.Name} → " : "");
            text.Append(Preview(item, room - text.Length));
        }

        return text.Append(close).ToString();
    }

    private (string Json, bool IsWhole) JsonOf(Part part, int mostBytes)
    {
        var sink = new Beginning(mostBytes);
        try
        {
            _format.Write(part.Value, part.Type, sink);
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            if (!sink.IsFull)
                return ($"(cannot be written: {broken.Message})", false);
        }

        return (sink.Text, !sink.IsFull);
    }

    private sealed record Part(string Name, object? Value, Type Type);

    /// <summary>Keeps the first bytes of a value, and then ends the serializer with an exception.</summary>
    private sealed class Beginning(int mostBytes) : IBufferWriter<byte>
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public bool IsFull => _bytes.WrittenCount > mostBytes;

        public string Text => Encoding.UTF8.GetString(_bytes.WrittenSpan[..Math.Min(mostBytes, _bytes.WrittenCount)]);

        public void Advance(int count) => _bytes.Advance(count);

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public Memory<byte> GetMemory(int sizeHint = 0) =>
            IsFull ? throw new OperationCanceledException() : _bytes.GetMemory(sizeHint);
    }
}
