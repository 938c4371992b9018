using System.ComponentModel;
using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// What the members of a machine's types get if Akka's JSON lacks them. It lacks those that were added later, and each
/// zero, false or null. A parameter's default is a constant. An initializer may read a clock, so it counts only if it
/// gives zero, or if its member is marked.
/// </summary>
internal static class AkkaDefaults
{
    // A generic type can name ever longer types.
    private const int MostTypes = 10_000;

    private const BindingFlags AnyConstructor = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly JsonSerializerSettings Replacing =
        new() { ObjectCreationHandling = ObjectCreationHandling.Replace };

    /// <summary>The defaults by the names of their classes and members. Akka's JSON stores both.</summary>
    public static IEnumerable<(string Path, MemberDefault Default)> Of(AkkaFormat format, params Type[] roots)
    {
        var open = new Stack<Type>(roots.SelectMany(Forms).Where(format.IsJsonType));
        var (seen, found) = (open.ToHashSet(), new List<(string, MemberDefault)>());
        while (open.TryPop(out var type) && seen.Count <= MostTypes)
        {
            try
            {
                var record = ValueComparer.IsOfDotNet(type) ? null : format.ContractOf(type) as JsonObjectContract;
                var members = record?.Properties.Where(member => member is { Ignored: false, Readable: true }) ?? [];
                var inner = members.Select(member => member.PropertyType!).Concat(type.GenericTypeArguments)
                    .Append(type.GetElementType() ?? type);
                foreach (var next in inner.SelectMany(Forms).Where(seen.Add))
                    open.Push(next);
                if (record is { Converter: null })
                    found.AddRange(DefaultsIn(record, members));
            }
            catch (Exception unusual) when (unusual is not OutOfMemoryException)
            {
                // Only a user's converter can write this type, and then it decides what is stored.
            }
        }

        return found;
    }

    private static IEnumerable<Type> Forms(Type declared) =>
        ValueComparer.IsOfDotNet(declared) || declared.IsGenericType ? [declared]
        : declared.Namespace?.Split('.')[0] == "Akka" ? []
        : TypeNames.ConcreteTypes(declared);

    private static IEnumerable<(string, MemberDefault)> DefaultsIn(
        JsonObjectContract record, IEnumerable<JsonProperty> members)
    {
        var (type, empty, other) = (record.UnderlyingType, Empty(record), Empty(record));
        foreach (var member in members)
        {
            var argument = record.CreatorParameters.GetClosestMatchProperty(member.PropertyName!);
            if (argument is null && (empty is null || !member.Writable))
                continue;
            var value = ValueIn(empty);
            yield return ($"{type}.{member.PropertyName}", new(
                $"{TypeNames.Show(type)}.{member.PropertyName}", value, JsonConvert.SerializeObject(value),
                json => Read(json, member.PropertyType!))
            {
                IsUsed = argument is not null || Equals(value, JsonContracts.ZeroOf(member.PropertyType!))
                    || (IsMarked(member) && ValueComparer.AreIdentical(value, ValueIn(other))),
            });

            object? ValueIn(object? created) =>
                argument is null ? member.ValueProvider!.GetValue(created!) : ValueOf(argument);
        }
    }

    private static bool IsMarked(JsonProperty member) => member.AttributeProvider?.GetAttributes(inherit: true)
        .Any(one => one is SinceAttribute or DefaultValueAttribute) == true;

    /// <summary>An object that is read from no members, or null if its constructor refuses that.</summary>
    private static object? Empty(JsonObjectContract record)
    {
        try
        {
            var arguments = record.CreatorParameters.Select(ValueOf).ToArray();
            return record.OverrideCreator?.Invoke(arguments)
                ?? Activator.CreateInstance(record.CreatedType, AnyConstructor, null, arguments, null);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static object? ValueOf(JsonProperty argument) =>
        argument.DefaultValue ?? JsonContracts.ZeroOf(argument.PropertyType!);

    private static object? Read(string json, Type type)
    {
        try
        {
            return JsonConvert.DeserializeObject(json, type, Replacing);
        }
        catch (Exception other) when (other is not OutOfMemoryException)
        {
            return null;
        }
    }
}
