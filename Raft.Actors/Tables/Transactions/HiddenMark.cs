using System.Collections;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Marked = (object Record, Raft.Actors.Machines.HiddenMark? Mark);

namespace Raft.Actors.Machines;

/// <summary>Stands for the hidden values of a record. One without any has no mark.</summary>
/// <param name="Path">The path of the first.</param>
/// <param name="Values">A text that differs if they do.</param>
/// <param name="Position">Its place in a collection or in a converted row, whose records share the values.</param>
internal sealed record HiddenMark(string Path, string Values, int Position = 0)
{
    /// <summary>The records in a message, or in a row that has no hidden values.</summary>
    public static IEnumerable<Marked> NoneIn(object? value) => RecordsIn(value).Select(one => new Marked(one, null));

    /// <summary>The records in a value of a handler, each with its mark.</summary>
    /// <param name="value">The value.</param>
    /// <param name="complete">Its stored JSON.</param>
    /// <param name="shapes">The shapes of that.</param>
    /// <param name="schema">The release.</param>
    /// <param name="isConverted">Whether a migration stands between the two.</param>
    public static IEnumerable<Marked> In(
        object value, ReadOnlyMemory<byte> complete, ShapePair shapes, TableSchema schema, bool isConverted)
    {
        return shapes.KnowsAll
            ? NoneIn(value)
            : Visit(value, StoredJson.Parse(complete), new(shapes.Stored, shapes.Own, null));

        IEnumerable<Marked> Visit(object? part, JsonElement json, ShapePlace place) =>
            isConverted || place.Stored.Kind != ShapeKind.Record || part is null || !IsRecord(part)
                ? Together(part, json, place)
                : Members(part, json, place.VariantOf(json)).Prepend((part, Of(json, place.VariantOf(json), schema)));

        IEnumerable<Marked> Members(object record, JsonElement json, ShapePlace variant) =>
            from part in variant.Properties
            join member in StoredRecord.Of(record.GetType()).Members
                on variant.Own!.Find(part.Name)?.CodeName equals member.Declared.Name
            from one in Visit(member.Field.GetValue(record), json.GetProperty(part.Name), variant.Enter(part))
            select one;

        // Nothing says which object belongs to which JSON here, so each must stay in its position.
        IEnumerable<Marked> Together(object? part, JsonElement json, ShapePlace place)
        {
            var stored = (from one in place.RecordsIn(json)
                          let variant = one.Place.VariantOf(one.Value)
                          select (Type: variant.Own!.Source!, Mark: Of(one.Value, variant, schema))).ToList();
            if (stored.Find(one => one.Mark is not null).Mark is not { } first)
                return NoneIn(part);
            var types = stored.Where(one => one.Mark is not null).Select(one => one.Type).ToHashSet();
            var all = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(
                string.Join('\n', stored.Where(one => types.Contains(one.Type)).Select(one => one.Mark)))));
            var (known, position) = (stored.Select(one => one.Type).ToHashSet(), 0);
            return RecordsIn(part).Select(record => new Marked(
                record,
                types.Any(type => type.IsInstanceOfType(record)) || (isConverted && !known.Contains(record.GetType()))
                    ? new(first.Path, all, ++position)
                    : null));
        }
    }

    private static HiddenMark? Of(JsonElement json, ShapePlace record, TableSchema schema) =>
        record.Properties.Where(part => record.Own!.Find(part.Name) is null
            && !StoredJson.IsDefault(json.GetProperty(part.Name), record, part)
            && !schema.Forgoes(part.PathIn(record.Path))).ToList() is [var first, ..] hidden
            ? new(
                first.PathIn(record.Path),
                string.Join(',', hidden.Select(part => $"{part.Name}:{json.GetProperty(part.Name).GetRawText()}")))
            : null;

    private static bool IsRecord(object value) =>
        value is not (IEnumerable or Enum) && !ValueComparer.IsOfDotNet(value.GetType());

    private static IEnumerable<object> ValuesOf(object value) => value switch
    {
        string or byte[] or Enum => [],
        IEnumerable items => items.OfType<object>(),
        _ when value.GetType() is var type && ValueComparer.IsOfDotNet(type) && !type.IsGenericType => [],
        _ => StoredRecord.Of(value.GetType()).Members.Select(member => member.Field.GetValue(value)).OfType<object>(),
    };

    /// <summary>An object that occurs twice is listed twice, but its members are not.</summary>
    private static IEnumerable<object> RecordsIn(object? root)
    {
        var (seen, open) = (new HashSet<object>(ReferenceEqualityComparer.Instance), new Stack<object?>([root]));
        while (open.TryPop(out var value) && value is not null)
        {
            if (IsRecord(value))
                yield return value;
            foreach (var inner in seen.Add(value) ? ValuesOf(value) : [])
                open.Push(inner);
        }
    }
}
