using Raft.Actors.Protocol.Serialization;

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
    /// <summary>The <see cref="RequestShapes.Hash"/> of its sender, or 0 from version 0.8.0 and in a timer.</summary>
    public long SenderHash { get; init; }

    /// <summary>The sender's shape of the reply, if this node has asked for it. A revision of 0 announces it.</summary>
    public ReadOnlyMemory<byte> SenderReply { get; init; }

    /// <summary>Returns null if the bytes are no such frame.</summary>
    public static StoredMessage? Read(ReadOnlyMemory<byte> frame)
    {
        if (!frame.Span.StartsWith(TypedBytes.JsonStart) || TypedBytes.NameIn(frame) is not { } name)
            return null;
        var outer = new CompactReader(frame[TypedBytes.JsonStart.Length..]);
        outer.Blob();
        var inner = new CompactReader(outer.Blob());
        var (hash, json, revision) =
            (inner.Number(), inner.Blob(), inner.Complete ? StoredJson.Present : inner.Number());
        var message = new StoredMessage(name, json, revision > 0 ? revision : StoredJson.Present)
        {
            SenderHash = hash,
            SenderReply = revision == 0 ? inner.Blob() : default,
        };
        return inner.Complete ? message : null;
    }

    public ReadOnlyMemory<byte> Write()
    {
        var isStored = Revision != StoredJson.Present;
        var length = 1 + Varint.SizeOf(Json.Length) + Json.Length + (isStored ? Varint.SizeOf(Revision) : 0);
        var to = new CompactWriter(length + Name.Length + 12).Raw(TypedBytes.JsonStart).Text(Name).Number(length)
            .Number(0).Blob(Json.Span);
        return (isStored ? to.Number(Revision) : to).Written;
    }
}
