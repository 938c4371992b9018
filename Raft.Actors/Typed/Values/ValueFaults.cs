using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>Something that stored data can have, and that a new value must not.</summary>
/// <param name="Identity">What stays the same when a handler copies it.</param>
/// <param name="Problem">What is wrong, with the remedy.</param>
internal sealed record ValueFault(string Identity, string Problem);

/// <summary>
/// Finds local times, and nulls in collections that declare none. It writes the value once more and listens, so it sees
/// exactly what is stored, and nothing that a user's converter hides.
/// </summary>
internal static class ValueFaults
{
    [ThreadStatic]
    private static List<ValueFault>? _found;

    /// <summary>The last property with times that this thread has begun to write.</summary>
    [ThreadStatic]
    private static string? _place;

    /// <param name="format">The format of the value.</param>
    /// <param name="value">The value.</param>
    /// <param name="declared">Its type.</param>
    /// <param name="json">Bytes with its JSON. They show at once that most values have no fault.</param>
    public static IReadOnlyList<ValueFault> In(JsonFormat format, object value, Type declared, ReadOnlySpan<byte> json)
    {
        if (json.IndexOf(" local\""u8) < 0 && (format.IsClosed
                ? json.IndexOf("[null"u8) < 0 && json.IndexOf(",null"u8) < 0
                : json.IndexOf("null"u8) < 0))
            return [];
        (_found, _place) = ([], "the value");
        try
        {
            format.WriteValue(value, declared, refusesNull: false);
            return _found;
        }
        catch (Exception unwritable) when (unwritable is not OutOfMemoryException)
        {
            return _found;                      // a stored value must stay readable all the same
        }
        finally
        {
            _found = null;
        }
    }

    /// <summary>The converter writes a time without its offset.</summary>
    public static void NoteLocal(DateTime time) => _found?.Add(new(
        time.Ticks.ToString(CultureInfo.InvariantCulture),
        $"{_place} has a local DateTime, which would be another instant in another time zone. Use its "
        + "ToUniversalTime(), or a DateTimeOffset"));

    /// <summary>Returns what must see each value of a property that is written, or null.</summary>
    public static Action<object?>? WatcherOf(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        var (hasTimes, hasNull) = (HasTimes(member.PropertyType), NullTestOf(member));
        if (!hasTimes && hasNull is null)
            return null;
        var place = $"{contract.Type.Name}.{member.Name}";
        return value =>
        {
            if (_found is null)
                return;
            _place = hasTimes ? place : _place;
            if (value is not null && hasNull?.Invoke(value) == true)
                _found.Add(new(member.Name, $"{place} has a null, but its items are not nullable"));
        };
    }

    private static bool HasTimes(Type type) => type == typeof(DateTime) || type == typeof(DateTime[])
        || Array.Exists(type.GenericTypeArguments, HasTimes);

    private static Func<object, bool>? NullTestOf(JsonPropertyInfo member) => member switch
    {
        { CustomConverter: not null } or { PropertyType: { IsGenericType: false, IsArray: false } } => null,
        { AttributeProvider: PropertyInfo property } => NullTestOf(new NullabilityInfoContext().Create(property)),
        { AttributeProvider: FieldInfo field } => NullTestOf(new NullabilityInfoContext().Create(field)),
        _ => null,
    };

    /// <summary>The items of a map are its values.</summary>
    private static Func<object, bool>? NullTestOf(NullabilityInfo collection)
    {
        var type = Nullable.GetUnderlyingType(collection.Type) ?? collection.Type;
        if (!type.IsAssignableTo(typeof(IEnumerable))
            || !(type.IsArray || ValueComparer.IsOfDotNet(type) || StorableTypes.IsCollection(type))
            || (collection.ElementType ?? collection.GenericTypeArguments.LastOrDefault()) is not { } item)
            return null;
        var refuses = item is { ReadState: NullabilityState.NotNull, Type.IsValueType: false };
        var inner = NullTestOf(item);
        return !refuses && inner is null ? null : all => !ValueComparer.IsDefaultArray(all)
            && (type.GenericTypeArguments.Length == 2 ? all.GetType().GetProperty("Values")?.GetValue(all) : all)
                is IEnumerable items
            && items.Cast<object?>().Any(one => one is null ? refuses : inner?.Invoke(one) == true);
    }
}
