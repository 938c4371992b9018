using System.Reflection;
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
        var (type, name) = (contract.Type, TypeNames.Show(contract.Type));
        var isStored = new Lazy<bool>(() => IsInMessages(type));
        foreach (var field in type.IsAbstract ? [] : StorableTypes.FieldsOf(type))
        {
            var member = contract.Properties.FirstOrDefault(
                one => Holds(field, (one.AttributeProvider as MemberInfo)?.Name ?? one.Name));
            if (member is null)
            {
                var refuse = Refusal($"The JSON of {name} lacks its field {field.Name}. Give the type a "
                    + "[JsonConverter], or add its converter to ASP.NET Core's JSON options too");
                contract.OnSerializing += refuse;
                contract.OnDeserialized += refuse;
            }
            else if (member is { Get: not null, Set: null, AssociatedParameter: null } && type.GetConstructors()
                .SelectMany(one => one.GetParameters()).Any(parameter => Holds(field, parameter.Name)))
                contract.OnDeserialized += Refusal(
                    $"{name} would lose its {member.Name}. Mark the constructor that takes it with [JsonConstructor], "
                    + "or add a converter to ASP.NET Core's JSON options");
        }

        Action<object> Refusal(string message) => _ =>
        {
            if (isStored.Value)
                throw new InvalidOperationException(message);
        };
    }

    /// <summary>Matches <c>Net</c> with <c>_net</c>, <c>m_net</c> and the compiler's <c>&lt;Net&gt;…</c>.</summary>
    private static bool Holds(FieldInfo field, string? name) =>
        ((string[])[field.Name, field.Name.Split('>')[0].TrimStart('<', '_'), field.Name.Split("m_", 2)[^1]])
            .Contains(name, StringComparer.OrdinalIgnoreCase);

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
