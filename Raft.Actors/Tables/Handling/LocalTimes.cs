using System.Collections.Concurrent;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Notices the properties in which handlers store a local <see cref="DateTime"/>. It is stored without its offset, so
/// it becomes another instant in another time zone. Only the node's thread uses this class.
/// </summary>
internal sealed class LocalTimes
{
    private readonly ConcurrentDictionary<string, bool> _found = [];

    /// <summary>The warnings that the node has yet to log. Each property gets one.</summary>
    public ConcurrentQueue<string> Warnings { get; } = new();

    public static bool CanOccurIn(Shape shape) => shape.Flatten().Any(IsTime);

    /// <summary>Looks at the JSON that this release has written for one of its shapes.</summary>
    public void Check(ReadOnlyMemory<byte> json, Shape own, string path)
    {
        if (json.Span.IndexOf(" local\""u8) >= 0)
            Visit(StoredJson.Parse(json), own, path, []);
    }

    private static bool IsTime(Shape shape) => shape is { Kind: ShapeKind.Atom, Type: nameof(DateTime) };

    private void Visit(JsonElement value, Shape shape, string path, Dictionary<Type, (Shape, string)> records)
    {
        if (shape.Kind == ShapeKind.Recursive)
            (shape, path) = records[shape.Source!];
        switch (shape.Kind, value.ValueKind)
        {
            case (ShapeKind.Atom, JsonValueKind.String) when IsTime(shape):
                if (KeyBytes.Read<DateTime>(value).Kind == DateTimeKind.Local && _found.TryAdd(path, true))
                    Warnings.Enqueue(
                        $"A handler has stored a local DateTime in {path}. It is stored without its offset, so it is "
                        + "another instant on a node in another time zone, and ambiguous when the clocks go back. "
                        + "Store its ToUniversalTime(), or use a DateTimeOffset");
                break;
            case (ShapeKind.Record, JsonValueKind.Object):
                records[shape.Source!] = (shape, path);
                if (value.TryGetProperty(shape.Type, out var name) && shape.Find($"{name}", isChoice: true) is { } sub)
                    (shape, path) = (sub, sub.PathIn(path));
                foreach (var part in shape.Parts.Where(part => !part.IsChoice))
                {
                    if (value.TryGetProperty(part.Name, out var inner))
                        Visit(inner, part, part.PathIn(path), records);
                }

                break;
            case (ShapeKind.Collection, JsonValueKind.Object):          // the items follow the name of a comparer
                Visit(value.EnumerateObject().Single().Value, shape, path, records);
                break;
            case (ShapeKind.Collection, JsonValueKind.Array):
                foreach (var (item, part) in value.EnumerateArray().SelectMany(one =>
                    shape.Type == Shape.Map ? one.EnumerateArray().Zip(shape.Parts) : [(one, shape.Parts[0])]))
                    Visit(item, part, path, records);
                break;
        }
    }
}
