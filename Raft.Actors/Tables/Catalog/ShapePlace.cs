using System.Globalization;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>A stored shape with its parents, and that of the release if it has one.</summary>
internal sealed class ShapePlace(Shape stored, Shape? own, ShapePlace? parent)
{
    public Shape Stored => stored;

    public Shape? Own => own;

    public string Path => stored.PathIn(parent?.Path ?? "");

    public IEnumerable<Shape> Properties => stored.Parts.Where(part => !part.IsChoice);

    public ShapePlace Enter(Shape part) => Below(part, own?.Find(part.Name, part.IsChoice));

    public ShapePlace Item(int at) => Below(stored.Parts[at], own?.Parts[at]);

    public ShapePlace VariantOf(JsonElement value) => !value.TryGetProperty(stored.Type, out var name) ? this
        : Enter(stored.Find(name.ToString(), isChoice: true) ?? throw StoredJson.Unknown($"{Path}({name})"));

    /// <summary>The records in some JSON that the release knows, each with its place before the subclass.</summary>
    public IEnumerable<(JsonElement Value, ShapePlace Place)> RecordsIn(JsonElement value) => value.ValueKind switch
    {
        _ when own is null => [],
        JsonValueKind.Object when stored.Kind == ShapeKind.Record =>
            VariantOf(value).Below(value).Prepend((value, this)),
        _ when stored.Kind != ShapeKind.Collection => [],
        JsonValueKind.Object => value.EnumerateObject().SelectMany(comparer => RecordsIn(comparer.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => stored.Type == Shape.Map
            ? item.EnumerateArray().SelectMany((part, at) => Item(at).RecordsIn(part))
            : Item(0).RecordsIn(item)),
        _ => [],
    };

    /// <summary>The single values in some complete JSON, each with its place. An empty collection has none.</summary>
    public IEnumerable<(JsonElement Value, ShapePlace Place)> ValuesIn(JsonElement value) =>
        PartsOf(value)?.SelectMany(part => part.Place.ValuesIn(part.Value)) ?? [(value, this)];

    /// <summary>The properties or items of some complete JSON, or null for a single value.</summary>
    public IEnumerable<(JsonElement Value, ShapePlace Place)>? PartsOf(JsonElement value)
    {
        if (stored.Kind == ShapeKind.Record && value.ValueKind == JsonValueKind.Object)
        {
            var variant = VariantOf(value);
            return variant.Properties.Select(part => (value.GetProperty(part.Name), variant.Enter(part)));
        }

        return stored.Kind != ShapeKind.Collection ? null : value.ValueKind switch
        {
            JsonValueKind.Object => PartsOf(value.EnumerateObject().Single().Value),
            JsonValueKind.Array when stored.Type == Shape.Map =>
                value.EnumerateArray().SelectMany(pair => pair.EnumerateArray().Select((part, at) => (part, Item(at)))),
            JsonValueKind.Array => value.EnumerateArray().Select(item => (item, Item(0))),
            _ => null,
        };
    }

    /// <summary>Whether a value here is the default of its property, or a null where there is no default.</summary>
    public bool IsUnset(JsonElement value) => stored.Default is null || parent is null
        ? value.ValueKind == JsonValueKind.Null
        : StoredJson.IsDefault(value, parent, stored);

    private IEnumerable<(JsonElement, ShapePlace)> Below(JsonElement record) => Properties.SelectMany(part =>
        part.Kind != ShapeKind.Atom && record.TryGetProperty(part.Name, out var inner)
            ? Enter(part).RecordsIn(inner)
            : []);

    private ShapePlace Below(Shape part, Shape? ownPart) => part.Kind == ShapeKind.Recursive
        ? Up(int.Parse(part.Type, CultureInfo.InvariantCulture) - 1)
        : new(part, ownPart, this);

    private ShapePlace Up(int levels) => levels == 0 ? this : parent?.Up(levels - 1) ?? this;
}
