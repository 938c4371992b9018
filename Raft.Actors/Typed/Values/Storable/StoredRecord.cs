using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>One piece of a record's data.</summary>
/// <param name="Field">The field that holds it.</param>
/// <param name="Declared">The automatic property of the field, or else the field.</param>
/// <param name="Problem">Why it cannot be stored, with the remedy; or null.</param>
internal sealed record StoredMember(FieldInfo Field, MemberInfo Declared, string? Problem)
{
    /// <summary>An attribute of the member, or of its parameter in a positional record; or null.</summary>
    public T? Mark<T>()
        where T : Attribute =>
        Declared.GetCustomAttribute<T>()
        ?? Declared.DeclaringType!.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => Declared.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))
            .SelectMany(parameter => parameter.GetCustomAttributes<T>()).FirstOrDefault();
}

/// <summary>
/// The description of a record, a struct or a tuple: its data is its fields, and nothing else.
/// <see cref="StorableTypes"/> checks these members and <see cref="FieldContracts"/> stores them. System.Text.Json only
/// supplies their names, order and converters, and <see cref="LossesIn"/> finds a member that it does not see.
/// </summary>
internal sealed class StoredRecord
{
    private static readonly ConcurrentDictionary<Type, StoredRecord> Known = new();

    private readonly StoredMember[] _members;

    private StoredRecord(Type type)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        _members = [.. StorableTypes.FieldsOf(type).Select(Describe)];

        StoredMember Describe(FieldInfo field)
        {
            var member = StorableTypes.MemberOf(field);
            return new(field, member, member switch
            {
                FieldInfo { IsPublic: false } or PropertyInfo { GetMethod.IsPublic: false } =>
                    "it is not public. Make it a public property, or compute it without a field",
                _ when !field.IsInitOnly && !type.IsValueType => "it can change. Use init instead of set, or readonly",
                _ when member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition is JsonIgnoreCondition.Always
                    or JsonIgnoreCondition.WhenReading or JsonIgnoreCondition.WhenWriting =>
                    "[JsonIgnore] would lose its value. Remove the attribute, or compute the value without a field",
                _ when !names.Add(member.Name) => "it hides a member of its base type. Make that one abstract",
                _ => null,
            });
        }
    }

    /// <summary>The members, those of base types first.</summary>
    public IReadOnlyList<StoredMember> Members => _members;

    /// <summary>The description of a type.</summary>
    public static StoredRecord Of(Type type) => Known.GetOrAdd(type, static one => new(one));

    /// <summary>What a finished contract would lose of a value, as sentences with the remedy.</summary>
    public static IEnumerable<string> LossesIn(JsonTypeInfo contract)
    {
        var (record, name) = (Of(contract.Type), TypeNames.Show(contract.Type));
        foreach (var subclass in contract.PolymorphismOptions?.DerivedTypes ?? [])
        {
            if (subclass.TypeDiscriminator is null && subclass.DerivedType != contract.Type)
                yield return $"{subclass.DerivedType.Name} would come back as a {name}. Give its [JsonDerivedType] "
                    + $"the name \"{TypeNames.KeyOf(subclass.DerivedType)}\", or remove the attribute";
        }

        if (contract.Type.IsDefined(typeof(InlineArrayAttribute)))
            yield return $"{name} would keep only its first item. Use RaftList";
        if (contract.Type.IsAbstract)
            yield break;
        foreach (var lost in record._members.Except(contract.Properties.Select(record.Find)))
            yield return $"{lost!.Declared.DeclaringType!.Name}.{lost.Declared.Name} would be lost in a {name}, which "
                + "overrides or hides it. Give the computed property another name";
    }

    /// <summary>The member that System.Text.Json means, or null if it means a computed property.</summary>
    public StoredMember? Find(JsonPropertyInfo seen) => Array.Find(
        _members, member => member.Declared.HasSameMetadataDefinitionAs((MemberInfo)seen.AttributeProvider!));
}
