using System.IO.Compression;

namespace Raft.Actors.Machines;

/// <summary>
/// The shapes of all that a machine stores: the state, the commands and the effects of each class. They are saved with
/// every high-water mark, so they are compressed.
/// </summary>
internal static class MachineShapes
{
    private const byte Version = 1;
    private const int MostBytes = 64 << 10, MostPlainBytes = 8 << 20;

    /// <summary>Returns null for types that only pass because their checks are turned into warnings.</summary>
    public static List<Shape>? Of(MachineVersions versions)
    {
        try
        {
            return [.. versions.All.SelectMany(Of)];
        }
        catch (Exception unusual) when (unusual is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Returns null above the limits.</summary>
    public static byte[]? Write(List<Shape> shapes)
    {
        var plain = shapes.Aggregate(new CompactWriter().Number(shapes.Count), (to, one) => one.WriteTo(to)).Written;
        var packed = new byte[MostBytes];
        return plain.Length <= MostPlainBytes && BrotliEncoder.TryCompress(plain.Span, packed, out var length, 5, 20)
            ? new CompactWriter().Byte(Version).Number(plain.Length).Blob(packed.AsSpan(0, length)).Written.ToArray()
            : null;
    }

    /// <summary>Returns null for other bytes, such as those of a later version.</summary>
    public static List<Shape>? Read(byte[] description)
    {
        var from = new CompactReader(description);
        var (version, length, packed) = (from.Byte(), from.Number(), from.Blob());
        if (version != Version || !from.Complete || length is < 0 or > MostPlainBytes)
            return null;
        var plain = new byte[length];
        if (!BrotliDecoder.TryDecompress(packed.Span, plain, out var written))
            return null;
        from = new CompactReader(plain.AsMemory(0, written));
        List<Shape> shapes = [];
        for (var left = from.Number(); left > 0 && !from.Broken; left--)
            shapes.Add(Shape.Read(ref from));
        return from.Complete ? shapes : null;
    }

    /// <summary>Each shape has a stored name, and the number of its class as its <see cref="Shape.Since"/>.</summary>
    private static IEnumerable<Shape> Of(MachineClass version)
    {
        var handlers = version.Core.Handlers;
        var describer = new ShapeDescriber(handlers.Bytes.Format!);
        return handlers.All.Where(one => one.Kind != MessageKind.Query)
            .Select(one => describer.Of(one.Type, (one.Kind == MessageKind.Effect ? "effect " : "command ") + one.Name))
            .Prepend(describer.Of(version.Core.StateType, "state"))
            .Select(shape => shape with { Since = version.Number });
    }
}
