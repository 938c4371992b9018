using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Some values in the fields of a running state machine, at the moment of a capture. A restored one must have them too.
/// Comparing two captures cannot show what <c>Capture</c> leaves out of both. The node's thread takes the sample, so
/// its size is limited.
/// </summary>
internal sealed class FieldSample
{
    private const int MaxDepth = 6, MaxItems = 100, MaxValuesOfField = 2000;

    private static readonly ConcurrentDictionary<Type, (FieldInfo, Place)[]> Members = new();

    private readonly List<(Place Place, FieldSample Sample)> _parts = [];
    private object? _atom;
    private (int Count, KeyComparer Comparer)? _collection;

    private FieldSample()
    {
    }

    /// <summary>Samples the fields that commands can change. A read-only object is taken for a service.</summary>
    public static FieldSample Of<TState>(object machine)
    {
        var sample = new FieldSample();
        foreach (var (field, place) in MembersOf(machine.GetType()))
        {
            var (value, left) = (field.GetValue(machine), MaxValuesOfField);
            var isParameter = field.Name is ['<', .., '>', 'P'];
            var isState = value is (IEnumerable and not string) or (TState and not (ValueType or string))
                || field is { IsInitOnly: false, FieldType.IsInterface: false };
            try
            {
                if (isState && !isParameter && Of(value, depth: 0, ref left) is { } inner)
                    sample._parts.Add((place with { IsPrivate = false }, inner));
            }
            catch (Exception changed) when (changed is InvalidOperationException or ArgumentException)
            {
                // Another thread uses this collection, so it is not state.
            }
        }

        return sample;
    }

    /// <summary>The path and the kind of the first difference, or null. It quotes no value.</summary>
    /// <param name="restored">What a restored machine has in this place.</param>
    /// <param name="withPrivate">Whether private fields count also in the objects that the machine refers to.</param>
    public string? DifferenceFrom(object? restored, bool withPrivate)
    {
        if (restored is null)
            return _collection is { Count: 0 } ? null : " is lost";
        if (_atom is not null)
            return _atom.Equals(restored) ? null : " has another value";
        if (_collection is var (count, comparer) && CountOf(restored) is { } found)
        {
            if (found != count)
                return $" has {found} items instead of {count}";
            if (!comparer.IsLike(ValueComparer.ComparerOf(restored)))
                return " has another comparer";
        }

        foreach (var (place, sample) in _parts)
        {
            if ((withPrivate || !place.IsPrivate) && place.Owner.IsInstanceOfType(restored)
                && sample.DifferenceFrom(place.ValueIn(restored), withPrivate) is { } inner)
                return place.Name + inner;
        }

        return null;
    }

    private static FieldSample? Of(object? value, int depth, ref int left)
    {
        if (value is null or Delegate || depth > MaxDepth || left-- <= 0)
            return null;
        if (StorableTypes.IsAtom(value.GetType()))
            return new() { _atom = value };
        var sample = new FieldSample();
        if (CountOf(value) is { } count)
            sample._collection = (count, ValueComparer.ComparerOf(value));
        else if (value is IEnumerable || (value is ValueType ? IsView(value) : IsForeign(value.GetType())))
            return null;
        foreach (var place in PlacesIn(value))
        {
            if (Of(place.ValueIn(value), depth + 1, ref left) is { } inner)
                sample._parts.Add((place, inner));
        }

        return sample;
    }

    /// <summary>The fields of an object, or the items that have the same place in any copy of a collection.</summary>
    private static IEnumerable<Place> PlacesIn(object value) => value switch
    {
        IDictionary map =>
            from key in KeysOf(map).Take(MaxItems)
            where StorableTypes.IsAtom(key.GetType()) || StorableTypes.IsRecord(key.GetType())
            select Item<IDictionary>(other => other.Contains(key) ? other[key] : null),
        IList list and not Array { Rank: > 1 } =>
            from at in Enumerable.Range(0, list.Count).TakeLast(MaxItems)
            select Item<IList>(other => other[at]),
        IEnumerable => [],
        _ => MembersOf(value.GetType()).Select(member => member.Place),
    };

    private static Place Item<T>(Func<T, object?> valueIn) => new("[…]", typeof(T), all => valueIn((T)all));

    // The property Keys of some dictionaries copies all of them.
    private static IEnumerable<object> KeysOf(IDictionary map)
    {
        for (var entries = map.GetEnumerator(); entries.MoveNext();)
            yield return entries.Key;
    }

    /// <summary>Null for anything but a known collection, because enumerating that could have effects.</summary>
    private static int? CountOf(object value) => value switch
    {
        not IEnumerable => null,
        _ when ValueComparer.IsDefaultArray(value) => null,
        ICollection all => all.Count,
        _ when value.GetType().Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true
            || StorableTypes.IsCollection(value.GetType()) =>
            value.GetType().GetProperty(nameof(ICollection.Count))?.GetValue(value) as int?,
        _ => null,
    };

    /// <summary>Its fields say where its data is, and a copy has it in another place.</summary>
    private static bool IsView(object value) =>
        value is JsonElement || value.GetType().Name is "Memory`1" or "ReadOnlyMemory`1";

    private static bool IsForeign(Type type) => type.Assembly == typeof(FieldSample).Assembly
        || type.Namespace?.Split('.')[0] is "System" or "Microsoft" or "Akka";

    private static (FieldInfo Field, Place Place)[] MembersOf(Type type) => Members.GetOrAdd(type, static one =>
    [
        .. from field in StorableTypes.FieldsOf(one)
           let member = StorableTypes.MemberOf(field)
           where (one.IsValueType || !IsForeign(field.DeclaringType!))
               && !ValueComparer.IsIgnored(field) && !ValueComparer.IsIgnored(member)
           let isPublic = field.IsPublic || member is PropertyInfo { GetMethod.IsPublic: true }
           select (field, new Place($".{member.Name}", field.DeclaringType!, field.GetValue, !isPublic)),
    ]);

    /// <summary>A field or an item, which the objects of the type <c>Owner</c> have.</summary>
    private sealed record Place(string Name, Type Owner, Func<object, object?> ValueIn, bool IsPrivate = false);
}
