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
    /// The nearest primary constructor of a record decides. Other constructors count only if they agree with each
    /// other, and with an initializer.
    /// </summary>
    public static bool TryFind(JsonTypeInfo contract, JsonPropertyInfo member, out object? value)
    {
        var (name, declared) = ((member.AttributeProvider as MemberInfo)?.Name, new List<ParameterInfo>());
        for (var type = contract.Type; type is not null; type = type.BaseType)
            declared.AddRange(type.GetConstructors(All).SelectMany(one => one.GetParameters()).Where(one =>
                one.HasDefaultValue && one.ParameterType == member.PropertyType && IsNamed(one)));
        var primary = declared.Find(IsPrimary);
        var values = (primary is null ? declared : [primary]).ConvertAll(JsonContracts.DefaultOf);
        if (primary is null && values.Count > 0)
            values.AddRange(contract.Type.GetConstructors()
                .Where(one => !Array.Exists(one.GetParameters(), IsNamed)).Select(one => InitialValue(one, member))
                .OfType<object>());
        value = values.FirstOrDefault();
        return values.Distinct().Count() == 1 && (value is not null || member.IsGetNullable);

        bool IsNamed(ParameterInfo one) => string.Equals(one.Name, name, StringComparison.OrdinalIgnoreCase);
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

    /// <summary>What a constructor gives a property by itself. Null if that is zero, or if it refuses zeros.</summary>
    private static object? InitialValue(ConstructorInfo constructor, JsonPropertyInfo member)
    {
        try
        {
            object?[] zeros = [.. constructor.GetParameters().Select(JsonContracts.DefaultOf)];
            var value = member.Get!(constructor.Invoke(zeros));
            return value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()))
                ? null
                : value;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }

    // The compiler gives a record a Deconstruct with the parameters of its primary constructor.
    private static bool IsPrimary(ParameterInfo parameter) => parameter.Member.DeclaringType!
        .GetMethods(All | BindingFlags.DeclaredOnly)
        .Any(one => one.Name == "Deconstruct" && one.IsDefined(typeof(CompilerGeneratedAttribute))
            && one.GetParameters().Select(own => (own.Name, own.ParameterType.GetElementType())).SequenceEqual(
                ((MethodBase)parameter.Member).GetParameters().Select(own => (own.Name, (Type?)own.ParameterType))));
}
