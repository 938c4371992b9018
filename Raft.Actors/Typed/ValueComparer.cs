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

    private static readonly string[] IgnoreAttributes =
        ["JsonIgnoreAttribute", "IgnoreDataMemberAttribute", "NonSerializedAttribute"];

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();

    private readonly bool _hasPrivateFields;
    private HashSet<object>? _seen;

    private ValueComparer(bool hasPrivateFields) => _hasPrivateFields = hasPrivateFields;

    /// <summary>The first difference as a sentence, or null. Only ignored members may differ.</summary>
    public static string? OfAllFields(object? written, object? read) => new ValueComparer(true).Describe(written, read);

    /// <summary>The first difference in public fields and automatic properties, or null.</summary>
    public static string? OfPublicMembers(object written, object read) =>
        new ValueComparer(false).Describe(written, read);

    /// <summary>The field of an automatic property, or null.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Own);

    private static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttributes().Any(one => IgnoreAttributes.Contains(one.GetType().Name)
            && one is not JsonIgnoreAttribute { Condition: not JsonIgnoreCondition.Always });

    private static bool IsOfDotNet(Type type) => type.Namespace?.Split('.')[0] == "System";

    private static bool IsCollection(Type type) => type.IsAssignableTo(typeof(IEnumerable));

    // Such an ImmutableArray throws if it is enumerated.
    private static bool IsDefaultArray(object value) => value is ValueType and IList
        && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));

    private static Shape ShapeOf(Type type) => Shapes.GetOrAdd(type, static one =>
    {
        var isOfDotNet = IsOfDotNet(one);
        var hasEquals = one.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object);
        return new Shape(
            IsAtom: one.IsEnum || typeof(ISurrogated).IsAssignableFrom(one)
                || (isOfDotNet && !one.IsGenericType && hasEquals),
            ComparesAllFields: one.IsValueType || one.GetMethod("<Clone>$") is not null,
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
            foreach (var field in type.GetFields(Own))
            {
                var property = Array.Find(properties, one => field.Equals(FieldOf(one)));
                if (!IsIgnored(field) && (property is null || !IsIgnored(property)))
                    yield return new Member(
                        field, property?.Name ?? field.Name,
                        isTuple || field.IsPublic || property?.GetMethod?.IsPublic == true);
            }
        }
    }

    // The path and the kind of a difference. It has no values, because they could be secret.
    private string? Describe(object? written, object? read) => Compare(written, read) is { } found
        ? $"{(written is null ? "" : TypeNames.Show(written.GetType()))}{found}"
        : null;

    private string? Compare(object? one, object? other)
    {
        if (ReferenceEquals(one, other))
            return null;
        if (one is null || other is null)
            return one is null ? " was null" : " is lost";
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var shape = ShapeOf(one.GetType());
        if ((shape.IsAtom || shape.ComparesAllFields || !_hasPrivateFields) && one.Equals(other))
            return null;
        const string changes = " has another value";
        return (one, other) switch
        {
            (JsonElement a, JsonElement b) => JsonElement.DeepEquals(a, b) ? null : changes,
            (JsonNode a, JsonNode b) => JsonNode.DeepEquals(a, b) ? null : changes,
            (byte[] a, byte[] b) => a.AsSpan().SequenceEqual(b) ? null : changes,
            _ when shape.IsAtom => changes,
            _ when IsDefaultArray(one) || IsDefaultArray(other) => changes,
            _ when _hasPrivateFields && shape.IsSet && !ShapeOf(other.GetType()).IsSet =>
                " is a set, and comes back as a list. Declare it as a set, or store a list",
            (IDictionary, not IDictionary) when _hasPrivateFields =>
                " is a dictionary, and comes back as a list. Declare it as a dictionary, or store a list",
            (IEnumerable a, IEnumerable b) => CompareItems(a, b, shape)
                ?? (one.GetType() == other.GetType() ? CompareMembers(one, other, shape, withPrivate: false) : null),
            _ when one.GetType() != other.GetType() => $" comes back as a {TypeNames.Show(other.GetType())}",
            _ when shape.ToArray is { } copy => Compare(copy.Invoke(one, null), copy.Invoke(other, null)),
            _ => CompareMembers(one, other, shape, _hasPrivateFields),
        };
    }

    private string? CompareMembers(object one, object other, Shape shape, bool withPrivate)
    {
        if (shape.Members.Length == 0)
            return null;
        // Objects can refer to each other.
        if (one is not ValueType && !(_seen ??= new(ReferenceEqualityComparer.Instance)).Add(one))
            return null;
        foreach (var (field, name, isPublic) in shape.Members)
        {
            if ((isPublic || withPrivate) && Compare(field.GetValue(one), field.GetValue(other)) is { } found)
                return isPublic
                    ? $".{name}{found}"
                    : $".{name} is not stored. Mark it with [JsonInclude], or with [JsonIgnore] if it is a cache";
        }

        return null;
    }

    private string? CompareItems(IEnumerable one, IEnumerable other, Shape shape)
    {
        var (written, read) = (one.Cast<object?>().ToList(), other.Cast<object?>().ToList());
        if (written.Count != read.Count)
            return $" has {read.Count} items instead of {written.Count}";
        // Keys that have no equality of their own are compared in their order.
        if (one is IDictionary map && other is IDictionary copy && map.Keys.Cast<object>().All(copy.Contains))
            return map.Keys.Cast<object>().Select(key => Compare(map[key], copy[key]))
                .FirstOrDefault(found => found is not null) is { } inValue
                ? $"[…]{inValue}"
                : null;
        if (shape.IsSet && written.ToHashSet().SetEquals(read))
            return null;
        for (var i = 0; i < written.Count; i++)
        {
            if (Compare(written[i], read[i]) is { } found)
                return $"[{i}]{found}";
        }

        return null;
    }

    private sealed record Shape(bool IsAtom, bool ComparesAllFields, bool IsSet, MethodInfo? ToArray, Member[] Members);

    private readonly record struct Member(FieldInfo Field, string Name, bool IsPublic);
}
