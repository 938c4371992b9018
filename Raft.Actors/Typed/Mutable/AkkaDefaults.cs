using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// What the members of a machine's types get if Akka's JSON lacks them. It lacks those that were added later, and each
/// zero, false or null. A parameter's default is a constant. An initializer may read a clock, so it counts only if it
/// gives zero, if its member is marked, or if that member is among the <see cref="MissingMembers"/>.
/// </summary>
internal static class AkkaDefaults
{
    /// <summary>A generic type can name ever longer types.</summary>
    public const int MostTypes = 10_000;

    private const BindingFlags AnyConstructor = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly JsonSerializerSettings Replacing =
        new() { ObjectCreationHandling = ObjectCreationHandling.Replace };

    /// <summary>The defaults by the names of their classes and members. Akka's JSON stores both.</summary>
    public static IEnumerable<MissingMembers.Member> Of(AkkaFormat format, params Type[] roots)
    {
        var open = new Stack<Type>(roots.SelectMany(Forms).Where(format.IsJsonType));
        var (seen, found) = (open.ToHashSet(), new List<MissingMembers.Member>());
        while (open.TryPop(out var type) && seen.Count <= MostTypes)
        {
            try
            {
                var (record, members) = ContractOf(format, type);
                var inner = members.Select(member => member.PropertyType!).Concat(type.GenericTypeArguments)
                    .Append(type.GetElementType() ?? type);
                foreach (var next in inner.SelectMany(Forms).Where(seen.Add))
                    open.Push(next);
                found.AddRange(DefaultsIn(record, members));
            }
            catch (Exception unusual) when (unusual is not OutOfMemoryException)
            {
                // Only a user's converter can write this type, and then it decides what is stored.
            }
        }

        return found;
    }

    /// <summary>The same for one class, by the name that Akka's JSON has stored.</summary>
    public static MissingMembers.Member[] OfClass(AkkaFormat format, string name)
    {
        try
        {
            var (record, members) = ContractOf(format, Type.GetType(name, throwOnError: true)!);
            return [.. DefaultsIn(record, members)];
        }
        catch (Exception unusual) when (unusual is not OutOfMemoryException)
        {
            return [];
        }
    }

    private static (JsonObjectContract?, IEnumerable<JsonProperty>) ContractOf(AkkaFormat format, Type type) =>
        !IsForeign(type) && format.ContractOf(type) is JsonObjectContract record
            ? (record, record.Properties.Where(member => member is { Ignored: false, Readable: true }))
            : (null, []);

    private static bool IsForeign(Type type) => type.Namespace?.Split('.')[0] is "System" or "Akka";

    private static IEnumerable<Type> Forms(Type declared) =>
        ValueComparer.IsOfDotNet(declared) || declared.IsGenericType ? [declared]
        : declared.Namespace?.Split('.')[0] == "Akka" ? []
        : TypeNames.ConcreteTypes(declared);

    private static IEnumerable<MissingMembers.Member> DefaultsIn(
        JsonObjectContract? record, IEnumerable<JsonProperty> members)
    {
        if (record is not { Converter: null })
            yield break;
        var (type, empty, other) = (record.UnderlyingType, Create(record, ValueOf), Create(record, ValueOf));
        var isMadeUp = empty is null;
        if (isMadeUp)
            (empty, other) = (Create(record, AllAre(1)), Create(record, AllAre(2)));
        foreach (var member in members)
        {
            var argument = record.CreatorParameters.GetClosestMatchProperty(member.PropertyName!);
            if (argument is null && (empty is null || other is null || !member.Writable))
                continue;
            var value = ValueIn(empty);
            var isSteady = ValueComparer.AreIdentical(value, ValueIn(other));
            if (isMadeUp && !isSteady)
                continue;                       // it may depend on the arguments
            yield return new(member.PropertyName!, $"{type}.{member.PropertyName}", new(
                $"{TypeNames.Show(type)}.{member.PropertyName}", value, JsonConvert.SerializeObject(value),
                json => Read(json, member.PropertyType!))
            {
                IsUsed = argument is not null || Equals(value, JsonContracts.ZeroOf(member.PropertyType!))
                    || (IsMarked(member) && isSteady),
            });

            object? ValueIn(object? created) =>
                argument is null ? member.ValueProvider!.GetValue(created!) : ValueOf(argument);
        }
    }

    private static bool IsMarked(JsonProperty member) => member.AttributeProvider?.GetAttributes(inherit: true)
        .Any(one => one is SinceAttribute or DefaultValueAttribute) == true;

    /// <summary>An object whose properties have their initial values, or null if its constructor refuses.</summary>
    private static object? Create(JsonObjectContract record, Func<JsonProperty, object?> valueOf)
    {
        try
        {
            var arguments = record.CreatorParameters.Select(valueOf).ToArray();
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

    private static Func<JsonProperty, object?> AllAre(int number) => argument =>
        argument.PropertyType is { } type && (type.IsPrimitive || type == typeof(string) || type == typeof(decimal))
            ? Convert.ChangeType(number, type, CultureInfo.InvariantCulture)
            : ValueOf(argument);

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
