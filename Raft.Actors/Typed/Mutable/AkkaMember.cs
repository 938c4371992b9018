using System.ComponentModel;
using System.Reflection;
using System.Reflection.Emit;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>A member of a class that Akka's JSON writes.</summary>
internal sealed class AkkaMember(AkkaFormat format, JsonObjectContract owner, JsonProperty property)
{
    /// <summary>What a getter has around the field that it returns, also in a debug build.</summary>
    private static readonly OpCode[] Plumbing =
        [OpCodes.Nop, OpCodes.Ldarg_0, OpCodes.Stloc_0, OpCodes.Br_S, OpCodes.Ldloc_0, OpCodes.Ret];

    private readonly JsonProperty? _parameter = owner.CreatorParameters.GetClosestMatchProperty(property.PropertyName!);

    /// <summary>Its name in the JSON.</summary>
    public string Name => property.PropertyName!;

    /// <summary>Its name with that of its class, for a message.</summary>
    public string Title => $"{TypeNames.Show(owner.UnderlyingType)}.{Name}";

    /// <summary>The names of its class and of itself. Akka's JSON stores both.</summary>
    public string Path { get; } = $"{owner.UnderlyingType}.{property.PropertyName}";

    /// <summary>The path of the values that it gets from code. Without a setter, all objects have one.</summary>
    public string FilledPath => field ??= $"{Path}{(IsNeverRead ? '!' : '?')}";

    public bool IsParameter => _parameter is not null;

    /// <summary>Whether it has no setter, so that only a constructor gives it a value.</summary>
    public bool IsNeverRead => !IsParameter && !property.Writable;

    /// <summary>The field that has its value; or null if its getter computes that.</summary>
    public FieldInfo? Field { get; } = FieldOf(property);

    public bool IsMarked => property.AttributeProvider?.GetAttributes(inherit: true)
        .Any(one => one is SinceAttribute or DefaultValueAttribute) == true;

    /// <summary>Whether an object has zero, false or null in this member.</summary>
    public bool IsZeroIn(object read) => Equals(Field!.GetValue(read), JsonContracts.ZeroOf(property.PropertyType!));

    /// <summary>Its default by the reading of an empty object, which a parameter does not need; or null.</summary>
    public MemberDefault? DefaultIn(Lazy<object?> empty) => _parameter is not null
        ? Default(() => _parameter.DefaultValue ?? JsonContracts.ZeroOf(_parameter.PropertyType!))
        : Field is not null && !IsNeverRead && empty.Value is { } read ? Default(() => Field.GetValue(read)) : null;

    private static FieldInfo? FieldOf(JsonProperty property)
    {
        const BindingFlags own =
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var (type, name) = (property.DeclaringType!, property.UnderlyingName!);
        if (type.GetProperty(name, own)?.GetMethod is not { } getter)
            return type.GetField(name, own);
        return Instructions.In(getter).Where(one => !Plumbing.Contains(one.Code)).ToList() is [var only]
            && only.Code == OpCodes.Ldfld
            ? getter.Module.ResolveField(only.Operand, type.GetGenericArguments(), null)
            : null;
    }

    private MemberDefault? Default(Func<object?> get)
    {
        try
        {
            var value = get();
            var json = value is null || ValueComparer.IsDefaultArray(value) ? MemberDefault.Null : format.TextOf(value);
            return new(Title, json, first => Means(first, json));
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;                        // only a user's converter can write this value
        }
    }

    /// <summary>Compares two texts by their values.</summary>
    private bool Means(string first, string json)
    {
        try
        {
            return format.ValueOf(first, property.PropertyType!) is { } earlier && (format.TextOf(earlier) == json
                || ValueComparer.AreIdentical(earlier, format.ValueOf(json, property.PropertyType!)));
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return false;
        }
    }
}
