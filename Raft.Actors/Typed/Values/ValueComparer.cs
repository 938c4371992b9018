using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Akka.Util;

namespace Raft.Actors.Machines;

/// <summary>
/// Compares an object with the one that its bytes were read into, member by member. The bytes alone cannot show that
/// a serializer has left something out.
/// </summary>
internal sealed class ValueComparer
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Only objects below this depth are remembered to end a cycle, because that needs memory.</summary>
    private const int CycleDepth = 32;

    private static readonly string[] IgnoreAttributes =
        ["JsonIgnoreAttribute", "IgnoreDataMemberAttribute", "NonSerializedAttribute"];

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();

    private readonly bool _hasPrivateFields;
    private HashSet<object>? _seen;
    private Dictionary<object, object>? _copies;
    private bool _isExact;
    private bool _trustsEquals;
    private IReadOnlyList<object>? _compared;
    private int _depth;

    private ValueComparer(bool hasPrivateFields) => _hasPrivateFields = hasPrivateFields;

    /// <summary>The first difference as a sentence, or null. Only ignored members may differ.</summary>
    public static string? OfAllFields(object? written, object? read) => new ValueComparer(true).Describe(written, read);

    /// <summary>
    /// As <see cref="OfAllFields"/>, but equal records and keys count as the same. That is enough for a command or an
    /// answer, because all nodes read the same from its bytes.
    /// </summary>
    public static string? OfMessage(object? written, object? read) =>
        new ValueComparer(true) { _trustsEquals = true }.Describe(written, read);

    /// <summary>
    /// As <see cref="AreIdentical"/>, for <see cref="StorableTypes"/>. Only a type with a converter can have ignored
    /// data, which counts, or private fields, which do not if its <c>Equals</c> sees no difference.
    /// </summary>
    /// <param name="written">The value.</param>
    /// <param name="read">Its copy.</param>
    /// <param name="compared">The collections in the value that are compared already, and that the copy lacks.</param>
    public static string? OfImmutable(object? written, object? read, IReadOnlyList<object> compared) =>
        new ValueComparer(true) { _compared = compared, _isExact = true }.Describe(written, read);

    /// <summary>As <see cref="OfAllFields"/>. A mutable object with two references must also stay one object.</summary>
    public static string? OfGraph(object written, object read) =>
        new ValueComparer(true) { _copies = new(ReferenceEqualityComparer.Instance) }.Describe(written, read);

    /// <summary>Whether nothing tells two values apart, also not the scale of a decimal or a time's offset.</summary>
    public static bool AreIdentical(object? one, object? other) =>
        new ValueComparer(true) { _isExact = true }.Compare(one, other) is null;

    /// <summary>What identifies the comparer of a collection, and whether it sorts.</summary>
    public static KeyComparer ComparerOf(object collection)
    {
        if (collection.GetType().Name is "ReadOnlyDictionary`2" or "ReadOnlySet`1" && IsOfDotNet(collection.GetType()))
            collection = JsonCollections.Unwrapped(collection);
        var property = ShapeOf(collection.GetType()).Comparer;
        var isOrder = property?.PropertyType.Name == "IComparer`1";
        return new(isOrder, property?.GetValue(collection) switch
        {
            null => null,
            StringComparer text => isOrder || !text.Equals(StringComparer.Ordinal) ? text : null,
            var other => other.Equals(other.GetType().BaseType?.GetProperty("Default")?.GetValue(null))
                ? null
                : other.GetType(),
        });
    }

    /// <summary>The first difference in public fields and automatic properties, or null.</summary>
    public static string? OfPublicMembers(object written, object read) =>
        new ValueComparer(false).Describe(written, read);

    /// <summary>The field of an automatic property, or null.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Own);

    /// <summary>The fields that a type itself declares for its data.</summary>
    public static IEnumerable<FieldInfo> DataOf(Type type) =>
        type.GetFields(Own).Where(field => !field.IsDefined(typeof(Protocol.NotDataAttribute)));

    /// <summary>Whether an attribute says that a member is not stored.</summary>
    public static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttributes().Any(one => IgnoreAttributes.Contains(one.GetType().Name)
            && one is not JsonIgnoreAttribute { Condition: not JsonIgnoreCondition.Always });

    public static bool IsOfDotNet(Type type) => type.Namespace?.Split('.')[0] == "System";

    private static bool IsCollection(Type type) => type.IsAssignableTo(typeof(IEnumerable));

    // Such an ImmutableArray throws if it is enumerated.
    public static bool IsDefaultArray(object value) => value is ValueType and IList
        && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));

    private static Shape ShapeOf(Type type) => Shapes.GetOrAdd(type, static one =>
    {
        var isOfDotNet = IsOfDotNet(one);
        var hasEquals = one.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object);
        return new Shape(
            IsAtom: one.IsEnum || one == typeof(RaftBytes) || typeof(ISurrogated).IsAssignableFrom(one)
                || (isOfDotNet && !one.IsGenericType && hasEquals),
            IsRecord: one.IsValueType || one.GetMethod("<Clone>$") is not null,
            IsMutable: !one.IsValueType && (isOfDotNet
                ? one.Namespace is "System.Collections.Generic" or "System.Collections.Concurrent"
                : MembersOf(one, false).Any(member => member is { IsIgnored: false, Field.IsInitOnly: false })),
            Comparer: IsCollection(one)
                ? Array.Find(one.GetProperties(), property => property.Name is "Comparer" or "KeyComparer")
                : null,
            IsSet: one.GetInterfaces().Any(face => face.Name is "ISet`1" or "IReadOnlySet`1"),
            ToArray: one.Name is "Memory`1" or "ReadOnlyMemory`1" ? one.GetMethod("ToArray") : null,
            Members: [.. MembersOf(one, isOfDotNet && one.IsGenericType)]);
    });

    private static IEnumerable<Member> MembersOf(Type? type, bool isTuple)
    {
        // The collections of .NET have only their items.
        for (; type is not null && !(IsOfDotNet(type) && IsCollection(type)); type = type.BaseType)
        {
            var properties = type.GetProperties(Own);
            foreach (var field in DataOf(type))
            {
                var property = Array.Find(properties, one => field.Equals(FieldOf(one)));
                yield return new Member(
                    field, property?.Name ?? field.Name,
                    isTuple || field.IsPublic || property?.GetMethod?.IsPublic == true,
                    (property ?? (MemberInfo)field).IsDefined(typeof(JsonIncludeAttribute)),
                    IsIgnored(field) || (property is not null && IsIgnored(property)));
            }
        }
    }

    // The path and the kind of a difference. It has no values, because they could be secret.
    private string? Describe(object? written, object? read) => Compare(written, read) is { } found
        ? $"{(written is null ? "" : TypeNames.Show(written.GetType()))}{found}"
        : null;

    private string? Compare(object? one, object? other)
    {
        if (ReferenceEquals(one, other) || IsCompared(one))
            return null;
        if (one is null || other is null)
            return one is null ? " was null" : " is lost";
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var shape = ShapeOf(one.GetType());
        const string changes = " has another value";
        if ((shape.IsAtom || (_trustsEquals && shape.IsRecord) || !_hasPrivateFields) && one.Equals(other))
            return _isExact && DetailOf(one) != DetailOf(other) ? changes : null;
        if (shape.IsMutable && _copies?.TryAdd(one, other) == false)
            return ReferenceEquals(_copies[one], other)
                ? null
                : " has two references, and comes back as two objects. Store it once, and refer to it by its key";
        return (one, other) switch
        {
            (JsonElement a, JsonElement b) => JsonElement.DeepEquals(a, b) ? null : changes,
            (JsonNode a, JsonNode b) => JsonNode.DeepEquals(a, b) ? null : changes,
            (byte[] a, byte[] b) => a.AsSpan().SequenceEqual(b) ? null : changes,
            _ when shape.IsAtom => changes,
            _ when IsDefaultArray(one) || IsDefaultArray(other) => one.Equals(other) ? null : changes,
            _ when _hasPrivateFields && shape.IsSet && !ShapeOf(other.GetType()).IsSet =>
                " is a set, and comes back as a list. Declare it as a set, or store a list",
            (IDictionary, not IDictionary) when _hasPrivateFields =>
                " is a dictionary, and comes back as a list. Declare it as a dictionary, or store a list",
            (IEnumerable, IEnumerable) when _hasPrivateFields
                && !ComparerOf(one).IsLike(ComparerOf(other)) => " has another comparer",
            (IEnumerable a, IEnumerable b) => CompareItems(a, b, shape)
                ?? (one.GetType() == other.GetType() ? CompareMembers(one, other, shape, withPrivate: false) : null),
            _ when one.GetType() != other.GetType() => $" comes back as a {TypeNames.Show(other.GetType())}",
            _ when shape.ToArray is { } copy => Compare(copy.Invoke(one, null), copy.Invoke(other, null)),
            _ => CompareMembers(one, other, shape, _hasPrivateFields),
        };
    }

    // An ImmutableArray is boxed anew each time, and equals only itself.
    private bool IsCompared(object? value) => _compared is { Count: > 0 } && value is IEnumerable
        && _compared.Any(one => one is ValueType ? one.Equals(value) : one == value);

    private static long DetailOf(object atom) => atom switch
    {
        decimal number => number.Scale,
        double number => number == 0 && double.IsNegative(number) ? 1 : 0,
        float number => number == 0 && float.IsNegative(number) ? 1 : 0,
        DateTime time => (long)time.Kind,
        DateTimeOffset time => time.Offset.Ticks,
        _ => 0,
    };

    private string? CompareMembers(object one, object other, Shape shape, bool withPrivate)
    {
        // Objects can refer to each other.
        if (shape.Members.Length == 0 || (one is not ValueType && (_depth > CycleDepth || _seen is not null)
            && !(_seen ??= new(ReferenceEqualityComparer.Instance)).Add(one)))
            return null;
        _depth++;
        foreach (var (field, name, isPublic, isIncluded, isIgnored) in shape.Members)
        {
            if (isIgnored && !(_compared is not null && isPublic && field.IsInitOnly))
                continue;
            if ((isPublic || withPrivate || (isIncluded && _hasPrivateFields))
                && (isPublic || _compared is null || !one.Equals(other))
                && Compare(field.GetValue(one), field.GetValue(other)) is { } found)
                return isPublic || _compared is not null ? $".{name}{found}"
                    : one is IEnumerable ? $".{name} is not stored, because a collection has only its items"
                    : $".{name} is not stored. Mark it with [JsonInclude], or with [JsonIgnore] if it is a cache";
        }

        _depth--;
        return null;
    }

    private string? CompareItems(IEnumerable one, IEnumerable other, Shape shape)
    {
        var (written, read) = (one.Cast<object?>(), other.Cast<object?>());
        if (written.Count() != read.Count())
            return $" has {read.Count()} items instead of {written.Count()}";
        // Keys that have no equality of their own are compared in their order.
        if (one is IDictionary map && other is IDictionary copy && map.Keys.Cast<object>().All(copy.Contains))
            return (map.Keys.Cast<object>().Select(key => Compare(map[key], copy[key]))
                .FirstOrDefault(found => found is not null) ?? CompareKeys(map.Keys, copy.Keys)) is { } inItem
                ? $"[…]{inItem}"
                : null;
        if (shape.IsSet && written.ToHashSet().SetEquals(read))
            return CompareKeys(one, other) is { } inKey ? $"[…]{inKey}" : null;
        foreach (var (index, (first, second)) in written.Zip(read).Index())
        {
            if (Compare(first, second) is { } found)
                return $"[{index}]{found}";
        }

        return null;
    }

    /// <summary>Compares keys that are equal. Their <c>Equals</c> may look at only some of their fields.</summary>
    private string? CompareKeys(IEnumerable one, IEnumerable other)
    {
        if (_trustsEquals)
            return null;
        var read = other.OfType<object>().Where(key => !ShapeOf(key.GetType()).IsAtom).ToHashSet();
        return one.OfType<object>().Select(key => read.TryGetValue(key, out var same) ? Compare(key, same) : null)
            .FirstOrDefault(found => found is not null);
    }

    private sealed record Shape(
        bool IsAtom, bool IsRecord, bool IsMutable, PropertyInfo? Comparer, bool IsSet, MethodInfo? ToArray,
        Member[] Members);

    private readonly record struct Member(FieldInfo Field, string Name, bool IsPublic, bool IsIncluded, bool IsIgnored);
}

/// <summary>How a collection compares its keys.</summary>
/// <param name="IsOrder">Whether it sorts them.</param>
/// <param name="Identity">What identifies its comparer; null if that compares as the default one does.</param>
internal readonly record struct KeyComparer(bool IsOrder, object? Identity)
{
    /// <summary>Whether both do the same. The ordinal order tells the same keys apart as a hash table does.</summary>
    public bool IsLike(KeyComparer other) =>
        Equals(Identity, other.Identity) || (IsOrder != other.IsOrder && IsExact && other.IsExact);

    private bool IsExact => Identity is null || Identity.Equals(StringComparer.Ordinal);
}
