namespace Raft.Actors.Machines;

/// <summary>A command, a query or an effect in a frame of <see cref="TypedBytes"/>.</summary>
/// <param name="Name">The stored name of its type.</param>
/// <param name="Json">Its JSON.</param>
/// <param name="Revision">
/// The catalog's revision when it was stored. It follows the JSON, where others ignore it.
/// </param>
internal readonly record struct StoredMessage(
    string Name, ReadOnlyMemory<byte> Json = default, long Revision = StoredJson.Present)
{
    /// <summary>Returns null if the bytes are no such frame.</summary>
    public static StoredMessage? Read(ReadOnlyMemory<byte> frame)
    {
        if (!frame.Span.StartsWith(TypedBytes.JsonStart) || TypedBytes.NameIn(frame) is not { } name)
            return null;
        var outer = new CompactReader(frame[TypedBytes.JsonStart.Length..]);
        outer.Blob();
        var inner = new CompactReader(outer.Blob());
        inner.Number();
        var message = new StoredMessage(name, inner.Blob(), inner.Complete ? StoredJson.Present : inner.Number());
        return inner.Complete && message.Revision > 0 ? message : null;
    }

    public ReadOnlyMemory<byte> Write()
    {
        var inner = new CompactWriter(Json.Length + 16).Number(0).Blob(Json.Span);
        var bytes = (Revision == StoredJson.Present ? inner : inner.Number(Revision)).Written.Span;
        return new CompactWriter(bytes.Length + Name.Length + 12).Raw(TypedBytes.JsonStart).Text(Name).Blob(bytes)
            .Written;
    }
}
