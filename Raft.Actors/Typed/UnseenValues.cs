using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The names of properties that have values in the rows behind a reply, and that the replying release lacks. A caller
/// that has such a property would take its default for the stored value, and might save that. The names follow the JSON
/// in the frame, where older versions ignore them.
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

    public static IReadOnlyCollection<string> In(ReadOnlyMemory<byte> reply)
    {
        if (!reply.Span.StartsWith(TypedBytes.JsonStart))
            return [];
        var outer = new CompactReader(reply[TypedBytes.JsonStart.Length..]);
        outer.Blob();
        var inner = new CompactReader(outer.Blob());
        inner.Number();
        inner.Blob();
        HashSet<string>? names = null;
        while (!inner.Complete && !inner.Broken)
            (names ??= []).Add(inner.Text());
        return names ?? (IReadOnlyCollection<string>)[];
    }

    /// <summary>Why a caller must not use a reply, or null.</summary>
    /// <param name="names">The marked names.</param>
    /// <param name="sent">The reply.</param>
    /// <param name="seen">The same, after the caller's release has read and written it.</param>
    public static string? Problem(IReadOnlyCollection<string> names, JsonElement sent, JsonElement seen) =>
        RenamedReply.OnlyIn(seen, sent).FirstOrDefault(path => names.Contains(path.Split('.')[^1])) is { } missing
            ? $"the node that has answered runs a release without {missing}, and a row has a value there. Ask again "
                + "when the rollout has reached that node"
            : null;
}
