using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the default that a parameter declares for a property in any constructor: also in that of a base record, and in
/// one of several.
/// </summary>
internal static class DeclaredDefaults
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The nearest class wins, and within it the longest constructor.</summary>
    public static bool TryFind(Type record, JsonPropertyInfo member, out object? value)
    {
        var name = (member.AttributeProvider as MemberInfo)?.Name;
        for (var type = record; type is not null; type = type.BaseType)
        {
            var parameter = type.GetConstructors(All)
                .OrderByDescending(one => one.GetParameters().Length).ThenBy(one => one.MetadataToken)
                .SelectMany(one => one.GetParameters()).FirstOrDefault(one => one.HasDefaultValue
                    && one.ParameterType == member.PropertyType
                    && string.Equals(one.Name, name, StringComparison.OrdinalIgnoreCase));
            if (parameter is not null)
                return (value = JsonContracts.DefaultOf(parameter)) is not null || member.IsGetNullable;
        }

        value = null;
        return false;
    }

    /// <summary>Lets a finished contract read a reply that lacks such a property.</summary>
    public static void Allow(JsonTypeInfo contract)
    {
        foreach (var member in contract.Properties.Where(member => member.IsRequired))
        {
            if (contract.CreateObject is not { } create || !TryFind(contract.Type, member, out var value))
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
}
