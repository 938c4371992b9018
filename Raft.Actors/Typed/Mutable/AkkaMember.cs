using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>A member of a class that Akka's JSON writes and reads.</summary>
internal sealed class AkkaMember(AkkaFormat format, JsonObjectContract owner, JsonProperty property)
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly JsonProperty? _parameter = owner.CreatorParameters.GetClosestMatchProperty(property.PropertyName!);
    private readonly bool _hasCode = HasCode(owner);

    /// <summary>Its name in the JSON.</summary>
    public string Name => property.PropertyName!;

    /// <summary>The names of its class and of itself. Akka's JSON stores both.</summary>
    public string Path { get; } = $"{owner.UnderlyingType}.{property.PropertyName}";

    public bool IsParameter => _parameter is not null;

    /// <summary>Whether a constructor, a setter or a callback can compute it from the other members.</summary>
    public bool MayDependOnData => !IsParameter && _hasCode;

    public bool IsMarked => property.AttributeProvider?.GetAttributes(inherit: true)
        .Any(one => one is SinceAttribute or DefaultValueAttribute) == true;

    /// <summary>Whether an object has zero, false or null in this member.</summary>
    public bool IsZeroIn(object read) =>
        Equals(property.ValueProvider!.GetValue(read), JsonContracts.ZeroOf(property.PropertyType!));

    /// <summary>Its default, by two readings of the same JSON that lacks it; null if it is unknown.</summary>
    public MemberDefault? DefaultIn(Lazy<object?> read, Lazy<object?> again) => DefaultIn(read) is { } found
        ? found with { IsSteady = DefaultIn(again)?.IsEditOf(found.Json) != true }
        : null;

    /// <summary>The same by one reading. A parameter needs none, because its default is a constant.</summary>
    public MemberDefault? DefaultIn(Lazy<object?> read)
    {
        if (_parameter is null && read.Value is null)
            return null;
        try
        {
            var value = _parameter is null
                ? property.ValueProvider!.GetValue(read.Value!)
                : _parameter.DefaultValue ?? JsonContracts.ZeroOf(_parameter.PropertyType!);
            var json = value is null || ValueComparer.IsDefaultArray(value) ? MemberDefault.Null : format.TextOf(value);
            return new($"{TypeNames.Show(owner.UnderlyingType)}.{Name}", json, first => Means(first, value, json));
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;                        // only a user's converter can write this value
        }
    }

    private static bool HasCode(JsonObjectContract record) =>
        record.CreatorParameters.Count > 0 || record.OnDeserializedCallbacks.Count > 0
        || record.Properties.Any(one => one.DeclaringType?.GetProperties(Own).Any(declared =>
            declared.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == false) == true);

    private bool Means(string first, object? value, string json)
    {
        try
        {
            return format.ValueOf(first, property.PropertyType!) is { } earlier
                && (ValueComparer.AreIdentical(earlier, value) || format.TextOf(earlier) == json);
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return false;
        }
    }
}
