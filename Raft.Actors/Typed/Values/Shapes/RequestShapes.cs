using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// What one release knows of a request to tables, and of its reply. Each request carries the hash, in the place of the
/// feature level that tables do not use, so version 0.8.0 ignores it. A node that does not know the hash answers with
/// <see cref="Undescribed"/>, and the sender then adds the shape of the reply. That of the request shows in its JSON.
/// </summary>
/// <param name="Hash">That of the reply in the high bits, and that of the request in the low ones.</param>
/// <param name="Reply">The properties of the reply, with their types and defaults.</param>
internal sealed record RequestShapes(long Hash, Shape Reply)
{
    public const string Undescribed = "this node does not know which reply the sender's release expects";

    private const int RequestBits = 22, ReplyBits = 40;

    private static readonly ConditionalWeakTable<JsonFormat, ConcurrentDictionary<(Type, Type), RequestShapes>> Known =
        [];

    public static RequestShapes Of(JsonFormat format, Type request, Type reply) =>
        Known.GetOrCreateValue(format).GetOrAdd((request, reply), Describe, format);

    public static long ReplyHashIn(long hash) => hash >> RequestBits;

    public bool HasRequestOf(long hash) => hash != 0 && (Hash ^ hash) % (1L << RequestBits) == 0;

    public bool HasReplyOf(long hash) => ReplyHashIn(Hash) == ReplyHashIn(hash);

    /// <summary>
    /// Adds the hash to the frame of a request, and the shape of its reply if a node has asked for it.
    /// </summary>
    public ReadOnlyMemory<byte> Mark(ReadOnlyMemory<byte> frame, bool describes)
    {
        var outer = new CompactReader(frame[TypedBytes.JsonStart.Length..]);
        var (name, rest) = (outer.Blob(), outer.Blob()[1..]);
        var more = describes
            ? new CompactWriter().Number(0).Blob(Reply.WriteTo(new CompactWriter()).Written.Span).Written
            : default;
        return new CompactWriter(frame.Length + more.Length + 16).Raw(TypedBytes.JsonStart).Blob(name.Span)
            .Number(Protocol.Serialization.Varint.SizeOf(Hash) + rest.Length + more.Length)
            .Number(Hash).Raw(rest.Span).Raw(more.Span).Written;
    }

    private static RequestShapes Describe((Type Request, Type Reply) types, JsonFormat format)
    {
        var reply = AsRead(ShapeDescriber.ForCatalog(format, types.Reply));
        var ofReply = FieldHash.Empty.And(reply.WriteTo(new CompactWriter()).Written.Span).Value;
        var ofRequest = FieldHash.Sum(
            ShapeDescriber.ForCatalog(format, types.Request).WithPaths().Where(one => !one.Shape.IsChoice),
            one => FieldHash.Empty.And(one.Path).Value);
        return new(
            (long)((((ofReply >> (64 - ReplyBits)) | 1) << RequestBits) | (ofRequest >> (64 - RequestBits))), reply);
    }

    /// <summary>
    /// Leaves out what cannot make a caller misread a value. One that it cannot hold, such as a null, a large number or
    /// a new enum member, is an error.
    /// </summary>
    private static Shape AsRead(Shape shape) => new(
        shape.Name, shape.Kind,
        shape switch
        {
            { Kind: ShapeKind.Atom, Type: nameof(Int32) } => nameof(Int64),
            { Kind: ShapeKind.Collection, Type: Shape.Set } => Shape.List,
            { Kind: ShapeKind.Opaque } => "converted",
            _ => shape.Type,
        },
        shape.Kind == ShapeKind.Enum ? [] : [.. shape.Parts.Select(AsRead)])
    {
        Default = shape.Default,
    };
}
