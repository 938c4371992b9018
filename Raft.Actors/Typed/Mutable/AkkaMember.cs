using System.ComponentModel;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>A member of a class that Akka's JSON writes and reads.</summary>
internal sealed class AkkaMember(AkkaFormat format, JsonObjectContract owner, JsonProperty property)
{
    private readonly JsonProperty? _parameter = owner.CreatorParameters.GetClosestMatchProperty(property.PropertyName!);
    private Written? _last;

    /// <summary>Its name in the JSON.</summary>
    public string Name => property.PropertyName!;

    /// <summary>Its name with that of its class, for a message.</summary>
    public string Title => $"{TypeNames.Show(owner.UnderlyingType)}.{Name}";

    /// <summary>The names of its class and of itself. Akka's JSON stores both.</summary>
    public string Path { get; } = $"{owner.UnderlyingType}.{property.PropertyName}";

    public bool IsParameter => _parameter is not null;

    public bool IsMarked => property.AttributeProvider?.GetAttributes(inherit: true)
        .Any(one => one is SinceAttribute or DefaultValueAttribute) == true;

    public object? ValueIn(object read) => property.ValueProvider!.GetValue(read);

    /// <summary>Whether an object has zero, false or null in this member.</summary>
    public bool IsZeroIn(object read) => Equals(ValueIn(read), JsonContracts.ZeroOf(property.PropertyType!));

    /// <summary>Its default by the reading of an empty object, which a parameter does not need; or null.</summary>
    public MemberDefault? DefaultIn(Lazy<object?> empty) => _parameter is not null
        ? Default(() => _parameter.DefaultValue ?? JsonContracts.ZeroOf(_parameter.PropertyType!))
        : empty.Value is { } read ? Default(() => ValueIn(read)) : null;

    /// <summary>Its value in an object. The hash of that value saves writing it again for each command.</summary>
    public MemberDefault? DefaultIn(object read, ulong hash) =>
        (_last is { } last && last.Hash == hash ? last : _last = new(hash, Default(() => ValueIn(read)))).Default;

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

    /// <summary>Compares two texts by their values. The machine may have changed the original object since.</summary>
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

    private sealed record Written(ulong Hash, MemberDefault? Default);
}
