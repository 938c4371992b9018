using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the default that a parameter declares for a property in any constructor: also in that of a base record, and in
/// one of several.
/// </summary>
internal static class DeclaredDefaults
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>
    /// The nearest primary constructor of a record decides. Other constructors count only if each public one has the
    /// parameter, so that no initializer applies, and if their defaults agree.
    /// </summary>
    public static bool TryFind(JsonTypeInfo contract, JsonPropertyInfo member, out object? value)
    {
        var (name, declared) = ((member.AttributeProvider as MemberInfo)?.Name, new List<ParameterInfo>());
        for (var type = contract.Type; type is not null; type = type.BaseType)
            declared.AddRange(type.GetConstructors(All).SelectMany(one => one.GetParameters())
                .Where(one => one.HasDefaultValue && IsMember(one)));
        List<ParameterInfo> trusted = declared.Find(IsPrimary) is { } primary ? [primary]
            : contract.Type.GetConstructors().All(one => one.GetParameters().Any(IsMember)) ? declared
            : [];
        var values = trusted.Select(JsonContracts.DefaultOf).Distinct().ToList();
        value = values.FirstOrDefault();
        return values.Count == 1 && (value is not null || member.IsGetNullable);

        bool IsMember(ParameterInfo one) => one.ParameterType == member.PropertyType
            && string.Equals(one.Name, name, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Lets a finished contract read a reply that lacks such a property.</summary>
    public static void Allow(JsonTypeInfo contract)
    {
        foreach (var member in contract.Properties.Where(member => member.IsRequired))
        {
            if (contract.CreateObject is not { } create || !TryFind(contract, member, out var value))
                continue;
            member.IsRequired = false;
            contract.CreateObject = () =>
            {
                var created = create();
                member.Set!(created, value);
                return created;
            };
        }
    }

    // The compiler gives a record a Deconstruct with the parameters of its primary constructor.
    private static bool IsPrimary(ParameterInfo parameter) => parameter.Member.DeclaringType!
        .GetMethods(All | BindingFlags.DeclaredOnly)
        .Any(one => one.Name == "Deconstruct" && one.IsDefined(typeof(CompilerGeneratedAttribute))
            && one.GetParameters().Select(own => (own.Name, own.ParameterType.GetElementType())).SequenceEqual(
                ((MethodBase)parameter.Member).GetParameters().Select(own => (own.Name, (Type?)own.ParameterType))));
}
