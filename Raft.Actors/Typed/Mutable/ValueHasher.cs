using System.Collections;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Hashes the values that one reading has given to missing members. A value has the same hash in every process, unlike
/// its JSON, which can depend on the order of a hash table. A stored object counts only by its position in the data,
/// and a shared one is hashed once, so the work is linear also if the values refer to each other or to the whole state.
/// </summary>
internal sealed class ValueHasher(AkkaFormat format, StoredObjects stored, Func<Type, AkkaMember[]> membersOf)
{
    private const int MostDepth = 32;

    private Dictionary<object, ulong>? _known;

    private Dictionary<object, ulong> Known => _known ??= PositionsIn(stored);

    /// <summary>The hash of a member of an object. It is a constant if the user's code throws.</summary>
    public ulong Of(AkkaMember member, object owner, int depth = 0)
    {
        try
        {
            return Of(member.ValueIn(owner), depth);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return ulong.MaxValue;
        }
    }

    private static Dictionary<object, ulong> PositionsIn(StoredObjects stored)
    {
        var positions = new Dictionary<object, ulong>(stored.All.Count, ReferenceEqualityComparer.Instance);
        foreach (var (at, (value, _)) in stored.All.Index())
            positions[value] = FieldHash.Empty.And(at).Value;
        return positions;
    }

    private static ulong OfText(string text) => FieldHash.Empty.And(text).Value;

    private ulong Of(object? value, int depth) => value switch
    {
        null => 0,
        string text => OfText(text),
        JToken token => OfText(token.ToString(Formatting.None)),
        DateTime time => FieldHash.Empty.And(time.Ticks).Value,
        Enum or decimal or Guid or TimeSpan or DateTimeOffset => OfText(JsonConvert.ToString(value)),
        _ when value.GetType().IsPrimitive => OfText(JsonConvert.ToString(value)),
        _ when depth == MostDepth || ValueComparer.IsDefaultArray(value) => 0,
        ICollection { Count: 0 } => OfText(""),
        ValueType => OfParts(value, depth + 1),
        _ => OfShared(value, depth + 1),
    };

    private ulong OfShared(object value, int depth) =>
        Known.TryAdd(value, 0) ? Known[value] = OfParts(value, depth) : Known[value];       // the zero ends a cycle

    private ulong OfParts(object value, int depth)
    {
        var type = value.GetType();
        if (value is IEnumerable items)
        {
            // Only a list has an order that every process repeats.
            var hashes = items.Cast<object?>().Select((item, at) =>
                FieldHash.Empty.And(value is IList ? at : 0).And(Of(item, depth)));
            return OfText("") + FieldHash.Sum(hashes, hash => hash.Value);
        }

        return membersOf(type) is { Length: > 0 } members
            ? OfText(type.Name) + FieldHash.Sum(
                members, member => FieldHash.Empty.And(member.Name).And(Of(member, value, depth)).Value)
            : OfText(format.TextOf(value));
    }
}
