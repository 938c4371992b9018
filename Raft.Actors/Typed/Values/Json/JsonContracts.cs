using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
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
        if (!HasMembers(contract))
            return;
        DropGuesses(contract);
        NameSubclasses(contract);
        if (contract.Type.IsAbstract)
            return;
        foreach (var member in contract.Properties.Where(member => member.AssociatedParameter is null).ToList())
        {
            // It is ignored or computed. If stored data has it, it is unknown.
            if ((member.Set ??= member.Get is null ? null : HiddenSetter(member)) is null)
                contract.Properties.Remove(member);
        }

        UseConstructorOfStruct(contract);
        foreach (var member in contract.Properties.Where(member => member.Get is not null))
        {
            if (VersionOf(member) is > 1 and var version)
                LeaveOutDefault(contract, member, version);
            else if (!IsOnlyStoredIfSet(member))
                StoreAlways(contract, member);
            WatchValues(contract, member);
        }

        CheckTypeOnWrite(contract);
    }

    /// <summary>Whether it is an object's contract. A nullable struct has that kind too, but only delegates.</summary>
    public static bool HasMembers(JsonTypeInfo contract) =>
        contract.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(contract.Type) is null;

    /// <summary>Whether this library has added it to a record that users have stored without it.</summary>
    public static bool IsOnlyStoredIfSet(JsonPropertyInfo member) => member.DeclaringType == typeof(CommandContext)
        && member.AttributeProvider is PropertyInfo { Name: nameof(CommandContext.ClockedEpoch) };

    /// <summary>The version that has added a member.</summary>
    public static int VersionOf(JsonPropertyInfo member) =>
        (OwnMark(member) ?? MarkOfBase(member)) is { } since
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

    /// <summary>Notes what no converter of this library sees: a null, and an enum with a user's converter.</summary>
    public static void WatchValues(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        var (get, type) = (member.Get!, Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType);
        var note = type.IsEnum && member.CustomConverter is not null ? JsonValues.NoteOf(type) : null;
        var needsValue = !member.IsGetNullable && (!type.IsValueType || type.Name == "ImmutableArray`1")
            && ParameterOf(member) is not { HasDefaultValue: true, DefaultValue: null }
            && !(VersionOf(member) > 1 && TryInitialValue(contract, member, out var unset) && IsNull(unset));
        var watch = ValueFaults.WatcherOf(contract, member);
        if (note is null && watch is null && !needsValue)
            return;
        member.Get = owner =>
        {
            var value = get(owner);
            if (needsValue && JsonFormat.RefusesNull && IsNull(value))
                throw new ArgumentException($"{contract.Type.Name}.{member.Name} is null, but is not nullable");
            note?.Invoke(value as Enum);
            watch?.Invoke(value);
            return value;
        };

        static bool IsNull(object? value) => value is null || ValueComparer.IsDefaultArray(value);
    }

    private static SinceAttribute? OwnMark(JsonPropertyInfo member) =>
        ParameterOf(member)?.GetCustomAttribute<SinceAttribute>()
        ?? (member.AttributeProvider as MemberInfo)?.GetCustomAttribute<SinceAttribute>();

    // The mark of a positional record is on its parameter, which the constructor of a subclass does not show.
    private static SinceAttribute? MarkOfBase(JsonPropertyInfo member) => member.AttributeProvider is MemberInfo own
        ? own.DeclaringType!.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => own.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))
            .SelectMany(parameter => parameter.GetCustomAttributes<SinceAttribute>()).FirstOrDefault()
        : null;

    /// <summary>
    /// Lets only the stored name tell a subclass. A classifier would overrule it, and the name that System.Text.Json
    /// infers below a closed type is that of the class, which may be renamed.
    /// </summary>
    public static void DropGuesses(JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions?.DerivedTypes is not { } listed)
            return;
        contract.TypeClassifier = null;
        if (!contract.Type.IsDefined(typeof(IsClosedTypeAttribute), inherit: false)
            || contract.Type.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false))
            return;
        for (var at = 0; at < listed.Count; at++)
        {
            if (TypeNames.KeyOf(listed[at].DerivedType) is not "" and var name)
                listed[at] = new JsonDerivedType(listed[at].DerivedType, name);
        }
    }

    /// <summary>Stores each subclass with its name.</summary>
    public static void NameSubclasses(JsonTypeInfo contract)
    {
        if (contract.Type.IsSealed || contract.PolymorphismOptions is not null)
            return;
        foreach (var (name, type) in TypeNames.Below(contract.Type).Where(named => named.Value != contract.Type))
            (contract.PolymorphismOptions ??= new()).DerivedTypes.Add(new JsonDerivedType(type, name));
    }

    // System.Text.Json would write a subclass as its base class, without its own members.
    public static void CheckTypeOnWrite(JsonTypeInfo contract)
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

        // Only a constructor runs the initializers of properties.
        var constructs = contract.Properties.Any(member => ParameterOf(member) is null)
            && Sample(contract, DefaultOf) is not null;
        contract.CreateObject = () =>
        {
            var value = (constructs ? Sample(contract, DefaultOf) : null) ?? create();
            defaults.ForEach(one => one.Set(value, one.Value));
            return value;
        };
    }

    public static ParameterInfo? ParameterOf(JsonPropertyInfo member) =>
        member.AssociatedParameter?.AttributeProvider as ParameterInfo
        ?? (member is { DeclaringType.IsValueType: true, AttributeProvider: MemberInfo own }
            && member.DeclaringType.GetConstructors() is [var only]
            ? Array.Find(
                only.GetParameters(), one => own.Name.Equals(one.Name, StringComparison.OrdinalIgnoreCase))
            : null);

    private static void StoreAlways(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        // A zero that is left out would be read as the declared default.
        if (((member.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonIgnoreAttribute>()
                ?? contract.Type.GetCustomAttribute<JsonIgnoreAttribute>())
            is { Condition: JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull })
            member.ShouldSerialize = (_, _) => true;
        else if (member.ShouldSerialize is not null)
            return;
        if (member is { AssociatedParameter: null, IsExtensionData: false } && ParameterOf(member) is null
            && (!TryInitialValue(contract, member, out var initial) || Equals(initial, ZeroOf(member.PropertyType))))
            member.IsRequired = true;
    }

    private static void LeaveOutDefault(JsonTypeInfo contract, JsonPropertyInfo member, int version)
    {
        var parameter = ParameterOf(member);
        if (OwnMark(member) is null
            && (member.IsRequired || !(parameter?.HasDefaultValue ?? TryInitialValue(contract, member, out _))))
        {
            // The subclass has no default for a member of its base. So it is always stored, and needs its version.
            member.ShouldSerialize = (_, _) =>
            {
                JsonFormat.Needs(version);
                return true;
            };
            return;
        }

        if (parameter is { HasDefaultValue: false } || member.IsRequired)
            throw new InvalidOperationException(
                $"{contract.Type.Name}.{member.Name} has [Since], so it needs a default value for older data");
        var unset = parameter is null ? null : DefaultOf(parameter);
        if (parameter is null && !TryInitialValue(contract, member, out unset))
            throw new InvalidOperationException(
                $"{contract.Type.Name}.{member.Name} has [Since], so it needs a constant default, but its initial "
                + "value varies or depends on the constructor. Make it an optional parameter of the constructor");
        member.ShouldSerialize = (_, value) =>
        {
            if (ValueComparer.OfMessage(value, unset) is null)
                return false;
            JsonFormat.Needs(version);
            return true;
        };
    }

    /// <summary>Gets the initial value of a property, if objects with different arguments have the same.</summary>
    /// <param name="contract">The contract of its record.</param>
    /// <param name="member">The property.</param>
    /// <param name="initial">The value.</param>
    /// <param name="mayRefuseZeros">Whether a constructor that throws for zeros and nulls gets other arguments.</param>
    public static bool TryInitialValue(
        JsonTypeInfo contract, JsonPropertyInfo member, out object? initial, bool mayRefuseZeros = false)
    {
        initial = null;
        if ((Sample(contract, DefaultOf) ?? (mayRefuseZeros ? Sample(contract, AllAre(2)) : null)) is not { } first
            || (Sample(contract, AllAre(1)) ?? Sample(contract, DefaultOf)) is not { } second)
            return false;
        try
        {
            initial = member.Get!(first);
            return ValueComparer.OfMessage(initial, member.Get(second)) is null;
        }
        catch (Exception unset) when (unset is not OutOfMemoryException)
        {
            return false;
        }
    }

    private static Func<ParameterInfo, object?> AllAre(int number) => parameter =>
        Type.GetTypeCode(parameter.ParameterType) is (>= TypeCode.Boolean and <= TypeCode.Decimal) or TypeCode.String
        && !parameter.ParameterType.IsEnum
            ? Convert.ChangeType(number, parameter.ParameterType, CultureInfo.InvariantCulture)
            : DefaultOf(parameter);

    /// <summary>The constructor that gives the members their initial values, or null.</summary>
    public static ConstructorInfo? ConstructorOf(JsonTypeInfo contract) =>
        contract.ConstructorAttributeProvider as ConstructorInfo
        ?? (contract.Type.GetConstructors() is [var only] ? only : null)
        ?? contract.Type.GetConstructors().Where(_ => contract.Type.IsClass)     // a finished contract has forgotten it
            .Where(one => one.IsDefined(typeof(JsonConstructorAttribute)) || one.GetParameters() is [])
            .MaxBy(one => one.GetParameters().Length);

    /// <summary>Creates an object with made-up arguments. Returns null if that is not possible.</summary>
    public static object? Sample(JsonTypeInfo contract, Func<ParameterInfo, object?> argument)
    {
        var (all, constructor) = (contract.Type.GetConstructors(), ConstructorOf(contract));
        try
        {
            return constructor is not null ? constructor.Invoke([.. constructor.GetParameters().Select(argument)])
                : all.Length == 0 ? Activator.CreateInstance(contract.Type, nonPublic: true)
                : null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }
}
