using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// A value's data is its fields, as in storage. Where System.Text.Json would silently drop a field of a message or a
/// reply, this makes it throw. Setting the field directly would let a request get past the type's constructor.
/// </summary>
internal static class LossChecks
{
    /// <summary>A generic type can contain ever larger forms of itself.</summary>
    private const int MostLevels = 64;

    public static void AddTo(JsonTypeInfo contract)
    {
        if (contract.Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Union
            || Nullable.GetUnderlyingType(contract.Type) is not null)
            return;
        var (isStored, name) = (new Lazy<bool>(() => IsInMessages(contract.Type)), TypeNames.Show(contract.Type));
        if (HidesData(contract))
        {
            var refuse = Refusal($"{name} has data that its JSON lacks. Give the type a [JsonConverter], or add its "
                + "converter to ASP.NET Core's JSON options too");
            contract.OnSerializing += refuse;
            contract.OnDeserialized += refuse;
        }
        else if (SkipsConstructor(contract))
            contract.OnDeserialized += Refusal(
                $"{name} would be read without its constructor. Mark that with [JsonConstructor], or with "
                + "[method: JsonConstructor] if it is the primary one");

        Action<object> Refusal(string message) => _ =>
        {
            if (isStored.Value)
                throw new InvalidOperationException(message);
        };
    }

    /// <summary>For options without <c>AddRaftTypes</c>, which read a tuple as zeros and nulls.</summary>
    public static void RefuseIgnoredFields(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || contract.Options.IncludeFields
            || !contract.Type.GetFields(BindingFlags.Instance | BindingFlags.Public).Any(IsIgnored))
            return;
        var isStored = new Lazy<bool>(() => IsInMessages(contract.Type));
        contract.OnDeserialized += _ =>
        {
            if (isStored.Value)
                throw new InvalidOperationException(
                    $"ASP.NET Core's JSON options would ignore the fields of {TypeNames.Show(contract.Type)}. Call "
                    + "ConfigureHttpJsonOptions(json => json.SerializerOptions.AddRaftTypes()), or the same for MVC");
        };

        bool IsIgnored(FieldInfo field) =>
            !contract.Properties.Any(one => one.AttributeProvider is FieldInfo seen && seen.Name == field.Name);
    }

    /// <summary>System.Text.Json knows .NET's collections, and pairs that it builds by their constructor.</summary>
    private static bool HidesData(JsonTypeInfo contract) => contract.Kind != JsonTypeInfoKind.Object
        ? StorableTypes.FieldsOf(contract.Type).Any(field => !ValueComparer.IsOfDotNet(field.DeclaringType!))
        : contract.Type.IsAbstract ? contract.PolymorphismOptions is null
        : !(ValueComparer.IsOfDotNet(contract.Type) && UsesConstructor(contract)) && MembersOf(contract).Contains(null);

    /// <summary>
    /// Setters can replace a constructor if they cover all data, and if it has no defaults. A struct's initializers run
    /// only in its constructor, so each field must also be a parameter.
    /// </summary>
    private static bool SkipsConstructor(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || contract.Type.IsAbstract || UsesConstructor(contract))
            return false;
        var members = MembersOf(contract).ToList();
        return contract.Type
            .GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(one => !one.IsDefined(typeof(CompilerGeneratedAttribute)))
            .Select(one => one.GetParameters()).Where(parameters => parameters.Length > 0)
            .Any(parameters => members.Exists(member => member!.Set is null)
                || parameters.Any(one => one.HasDefaultValue)
                || (contract.Type.IsValueType && parameters.Length < members.Count));
    }

    private static bool UsesConstructor(JsonTypeInfo contract) =>
        contract.ConstructorAttributeProvider is ConstructorInfo used
        && (used.GetParameters() is not [] || used.IsDefined(typeof(JsonConstructorAttribute)));

    /// <summary>For each field, the member of the JSON that has it, or null.</summary>
    private static IEnumerable<JsonPropertyInfo?> MembersOf(JsonTypeInfo contract) =>
        StorableTypes.FieldsOf(contract.Type).Select(StorableTypes.MemberOf).Select(own => contract.Properties
            .FirstOrDefault(one => one.AttributeProvider is MemberInfo seen && own.HasSameMetadataDefinitionAs(seen)));

    /// <summary>The application's other types stay as System.Text.Json treats them.</summary>
    private static bool IsInMessages(Type wanted)
    {
        var (library, seen) = (typeof(RaftTypeAttribute).Assembly.GetName().Name, new HashSet<Type>());
        var level = AppDomain.CurrentDomain.GetAssemblies()
            .Where(one => !one.IsDynamic && one.GetReferencedAssemblies().Any(other => other.Name == library))
            .SelectMany(TypeNames.TypesOf).Where(type => type.IsDefined(typeof(RaftTypeAttribute), inherit: false))
            .SelectMany(type => type.GetInterfaces().Where(HasReply).Prepend(type)).Where(seen.Add).ToList();
        for (var left = MostLevels; left > 0 && !seen.Contains(wanted); left--)
            level = [.. level.SelectMany(PartsOf).Where(seen.Add)];
        return seen.Contains(wanted);

        static bool HasReply(Type one) => one.IsGenericType && one.Assembly == typeof(RaftTypeAttribute).Assembly;

        static IEnumerable<Type> PartsOf(Type type) => type.HasElementType ? [type.GetElementType()!]
            : ValueComparer.IsOfDotNet(type) || type.IsInterface || StorableTypes.IsCollection(type)
                ? type.GenericTypeArguments
                : StorableTypes.FieldsOf(type).Select(field => field.FieldType);
    }
}
