using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Completes the contracts of System.Text.Json for objects: names for subclasses, members without a public setter,
/// defaults, and the members of later versions.
/// </summary>
internal static class JsonContracts
{
    /// <summary>Changes the contract of a type.</summary>
    public static void Complete(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object)
            return;
        NameSubclasses(contract);
        if (contract.Type.IsAbstract)
            return;
        foreach (var member in contract.Properties.Where(member => member.Get is not null).ToList())
        {
            if (member.AssociatedParameter is null && (member.Set ??= HiddenSetter(member)) is null)
                contract.Properties.Remove(member);     // it is computed
        }

        UseConstructorOfStruct(contract);
        foreach (var member in contract.Properties.Where(member => member.Get is not null))
            LeaveOutDefault(contract, member);
        CheckTypeOnWrite(contract);
    }

    /// <summary>The version that has added a member.</summary>
    public static int VersionOf(JsonPropertyInfo member) =>
        (ParameterOf(member)?.GetCustomAttribute<SinceAttribute>()
            ?? (member.AttributeProvider as MemberInfo)?.GetCustomAttribute<SinceAttribute>()) is { } since
            ? TypeNames.Checked(since.Version, $"{member.DeclaringType.Name}.{member.Name}")
            : 1;

    /// <summary>The declared default of an optional parameter, as a value of its type.</summary>
    public static object? DefaultOf(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        return (parameter.HasDefaultValue ? parameter.DefaultValue : null) switch
        {
            null => ZeroOf(type),
            var value when Nullable.GetUnderlyingType(type) is { IsEnum: true } choice => Enum.ToObject(choice, value),
            var value => value,
        };
    }

    /// <summary>The value of <c>default</c> for a type.</summary>
    public static object? ZeroOf(Type type) => type.IsValueType && Nullable.GetUnderlyingType(type) is null
        ? RuntimeHelpers.GetUninitializedObject(type)
        : null;

    private static void NameSubclasses(JsonTypeInfo contract)
    {
        if (contract.Type.IsSealed || contract.PolymorphismOptions is not null)
            return;
        foreach (var (name, type) in TypeNames.Below(contract.Type).Where(named => named.Value != contract.Type))
            (contract.PolymorphismOptions ??= new()).DerivedTypes.Add(new JsonDerivedType(type, name));
    }

    // System.Text.Json would write a subclass as its base class, without its own members.
    private static void CheckTypeOnWrite(JsonTypeInfo contract)
    {
        var (type, own) = (contract.Type, contract.OnSerializing);
        var version = TypeNames.Of(type)?.Version ?? 1;
        if (type.IsSealed && version == 1)
            return;
        contract.OnSerializing = value =>
        {
            if (value.GetType() != type)
                throw new NotSupportedException(
                    $"{value.GetType().Name} is a {type.Name} without a name. Give it a [RaftType(\"its-name\")]");
            JsonFormat.Needs(version);
            own?.Invoke(value);
        };
    }

    private static Action<object, object?>? HiddenSetter(JsonPropertyInfo member) => member.AttributeProvider switch
    {
        FieldInfo field => field.SetValue,
        PropertyInfo { SetMethod: not null } property => property.SetValue,
        PropertyInfo property when ValueComparer.FieldOf(property) is { } field => field.SetValue,
        _ => null,
    };

    // System.Text.Json creates a struct without its constructor, so each missing member would be zero.
    private static void UseConstructorOfStruct(JsonTypeInfo contract)
    {
        if (!contract.Type.IsValueType || contract.CreateObject is not { } create)
            return;
        var defaults = new List<(Action<object, object?> Set, object? Value)>();
        foreach (var member in contract.Properties)
        {
            if (ParameterOf(member) is not { } parameter || member.Set is not { } set)
                continue;
            if (parameter.HasDefaultValue)
                defaults.Add((set, DefaultOf(parameter)));
            else
                member.IsRequired = true;
        }

        contract.CreateObject = () =>
        {
            var value = create();
            defaults.ForEach(one => one.Set(value, one.Value));
            return value;
        };
    }

    private static ParameterInfo? ParameterOf(JsonPropertyInfo member) =>
        member.AssociatedParameter?.AttributeProvider as ParameterInfo
        ?? (member is { DeclaringType.IsValueType: true, AttributeProvider: MemberInfo own }
            && member.DeclaringType.GetConstructors() is [var only]
            ? Array.Find(
                only.GetParameters(), one => own.Name.Equals(one.Name, StringComparison.OrdinalIgnoreCase))
            : null);

    private static void LeaveOutDefault(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        if (VersionOf(member) is not (> 1 and var version))
            return;
        var parameter = ParameterOf(member);
        if (parameter is { HasDefaultValue: false } || member.IsRequired)
            throw new InvalidOperationException(
                $"{contract.Type.Name}.{member.Name} has [Since], so it needs a default value for older data");
        var unset = parameter is null ? member.Get!(EmptyOne(contract, member)) : DefaultOf(parameter);
        member.ShouldSerialize = (_, value) =>
        {
            if (ValueComparer.OfAllFields(value, unset) is null)
                return false;
            JsonFormat.Needs(version);
            return true;
        };
    }

    /// <summary>Creates an object to see the initial value of a property.</summary>
    private static object EmptyOne(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        try
        {
            var constructor = contract.ConstructorAttributeProvider as ConstructorInfo;
            return contract.CreateObject?.Invoke()
                ?? constructor!.Invoke([.. constructor.GetParameters().Select(DefaultOf)]);
        }
        catch (Exception broken)
        {
            throw new InvalidOperationException(
                $"The default of {contract.Type.Name}.{member.Name} is not known, because the constructor needs "
                + "arguments. Make the member an optional parameter of the constructor", broken);
        }
    }
}
