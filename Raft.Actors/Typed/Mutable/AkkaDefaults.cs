using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// What the members of a machine's types get if Akka's JSON lacks them. It lacks those that were added later, and each
/// zero, false or null. A parameter's default is a constant. An initializer may read a clock, so it counts only if it
/// gives zero or if its member is marked. The <see cref="MissingMembers"/> cover the other initializers, and the
/// classes that Akka cannot read from an empty object.
/// </summary>
internal static class AkkaDefaults
{
    /// <summary>A generic type can name ever longer types.</summary>
    private const int MostTypes = 10_000;

    /// <summary>The defaults by the names of their classes and members. Akka's JSON stores both.</summary>
    public static IEnumerable<(string Path, MemberDefault Default)> Of(AkkaFormat format, params Type[] roots)
    {
        var open = new Stack<Type>(roots.SelectMany(Forms).Where(format.IsJsonType));
        var (seen, found) = (open.ToHashSet(), new List<(string, MemberDefault)>());
        while (open.TryPop(out var type) && seen.Count <= MostTypes)
        {
            try
            {
                var inner = PropertiesOf(ContractOf(format, type)).Select(member => member.PropertyType!)
                    .Concat(type.GenericTypeArguments).Append(type.GetElementType() ?? type);
                foreach (var next in inner.SelectMany(Forms).Where(seen.Add))
                    open.Push(next);
                found.AddRange(DefaultsIn(format, type));
            }
            catch (Exception unusual) when (unusual is not OutOfMemoryException)
            {
                // Only a user's converter can write this type, and then it decides what is stored.
            }
        }

        return found;
    }

    /// <summary>The members of a class that Akka's JSON writes. There are none if it cannot store the class.</summary>
    public static AkkaMember[] MembersOf(AkkaFormat format, Type type)
    {
        try
        {
            var record = ContractOf(format, type);
            return [.. PropertiesOf(record).Select(property => new AkkaMember(format, record!, property))];
        }
        catch (Exception unusual) when (unusual is not OutOfMemoryException)
        {
            return [];
        }
    }

    public static bool IsForeign(Type type) => type.Namespace?.Split('.')[0] is "System" or "Akka";

    /// <summary>Reads an empty object when it is needed. The result is null if its constructor refuses.</summary>
    private static Lazy<object?> Empty(AkkaFormat format, Type type) => new(() =>
    {
        try
        {
            return format.ValueOf("{}", type);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    });

    private static JsonObjectContract? ContractOf(AkkaFormat format, Type type) =>
        IsForeign(type) ? null : format.ContractOf(type) as JsonObjectContract;

    private static IEnumerable<JsonProperty> PropertiesOf(JsonObjectContract? record) =>
        record?.Properties.Where(member => member is { Ignored: false, Readable: true }) ?? [];

    private static IEnumerable<Type> Forms(Type declared) =>
        ValueComparer.IsOfDotNet(declared) || declared.IsGenericType ? [declared]
        : declared.Namespace?.Split('.')[0] == "Akka" ? []
        : TypeNames.ConcreteTypes(declared);

    private static IEnumerable<(string, MemberDefault)> DefaultsIn(AkkaFormat format, Type type)
    {
        var (empty, again) = (Empty(format, type), Empty(format, type));
        foreach (var member in ContractOf(format, type) is { Converter: null } ? MembersOf(format, type) : [])
        {
            if (member.DefaultIn(empty) is not { } found)
                continue;
            var isSteady = member.DefaultIn(again)?.EditSince(found.Json) is null;
            var isUsed = member.IsParameter || (isSteady && (member.IsMarked || member.IsZeroIn(empty.Value!)));
            yield return (member.Path, found with { IsUsed = isUsed });
        }
    }
}
