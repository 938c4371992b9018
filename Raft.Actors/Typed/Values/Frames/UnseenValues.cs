using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The names of properties that have values in the rows behind the reply to a query, and that the replying release
/// lacks. A caller that has such a property would take its default for the stored value, and might save that. The names
/// follow the JSON in the frame. Only a caller or a node with version 0.8.0 needs them: later ones compare shapes.
/// </summary>
internal static class UnseenValues
{
    public static ReadOnlyMemory<byte> Mark(ReadOnlyMemory<byte> reply, IReadOnlyCollection<string>? names)
    {
        if (names is not { Count: > 0 })
            return reply;
        var outer = new CompactReader(reply[TypedBytes.JsonStart.Length..]);
        var (type, inner) = (outer.Blob(), new CompactWriter().Raw(outer.Blob().Span));
        foreach (var name in names)
            inner.Text(name);
        return new CompactWriter().Raw(TypedBytes.JsonStart).Blob(type.Span).Blob(inner.Written.Span).Written;
    }

    /// <summary>Why a caller must not use what it has read from a reply, or null.</summary>
    public static string? Problem(ReadOnlyMemory<byte> reply, object? read, Type type, TypedBytes bytes) =>
        read is not null && In(reply) is { } names
        && RenamedReply.OnlyIn(Parse(bytes.WriteJson(read, type, Purpose.Answer)), Parse(reply))
            .FirstOrDefault(path => names.Contains(path.Split('.')[^1])) is { } missing
            ? $"the node that has answered runs a release without {missing}, and a row has a value there. Ask again "
                + "when the rollout is complete"
            : null;

    private static HashSet<string>? In(ReadOnlyMemory<byte> reply)
    {
        if (!reply.Span.StartsWith(TypedBytes.JsonStart))
            return null;
        var outer = new CompactReader(reply[TypedBytes.JsonStart.Length..]);
        outer.Blob();
        var inner = new CompactReader(outer.Blob());
        inner.Number();
        inner.Blob();
        HashSet<string>? names = null;
        while (!inner.Complete && !inner.Broken)
            (names ??= []).Add(inner.Text());
        return names;
    }

    private static JsonElement Parse(ReadOnlyMemory<byte> frame) =>
        JsonElement.Parse(TypedBytes.JsonIn(frame).Span, new() { MaxDepth = int.MaxValue });
}
