using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The stored names of types, from their <see cref="RaftTypeAttribute"/>.</summary>
internal static class TypeNames
{
    private const int MaxVersion = 1_000_000;

    private static readonly ConcurrentDictionary<Type, RaftTypeAttribute?> Attributes = new();
    private static readonly ConcurrentDictionary<Type, Dictionary<string, Type>> Families = new();

    /// <summary>The attribute of a type, or null.</summary>
    public static RaftTypeAttribute? Of(Type type) =>
        Attributes.GetOrAdd(type, static one => one.GetCustomAttribute<RaftTypeAttribute>());

    /// <summary>The name with its version: <c>deposit</c>, <c>deposit@2</c>. Empty if the type has none.</summary>
    public static string KeyOf(Type type) => Of(type) switch
    {
        null => "",
        { Version: 1 } first => first.Name,
        var later => string.Create(CultureInfo.InvariantCulture, $"{later.Name}@{later.Version}"),
    };

    /// <summary>The types with a name that a value of a declared type can have, by <see cref="KeyOf"/>.</summary>
    /// <exception cref="InvalidOperationException">A name is not valid, or is used twice.</exception>
    public static IReadOnlyDictionary<string, Type> Below(Type declared) => Families.GetOrAdd(declared, Find);

    /// <summary>Whether the cluster of these commands has used Akka's serialization.</summary>
    public static bool MovesFromAkka(Type command) => Below(command).Values.Any(type => Of(type)!.FromAkka);

    /// <summary>The types in the assembly of a declared type that a value of it can have.</summary>
    public static IEnumerable<Type> ConcreteTypes(Type declared) =>
        declared.IsSealed ? [declared]
        : TypesOf(declared.Assembly).Append(declared).Distinct()
            .Where(type => type is { IsAbstract: false, ContainsGenericParameters: false })
            .Where(declared.IsAssignableFrom);

    /// <summary>Returns a version if it is valid.</summary>
    /// <exception cref="InvalidOperationException">It is not.</exception>
    public static int Checked(int version, string owner) => version is >= 1 and <= MaxVersion
        ? version
        : throw new InvalidOperationException($"The version of {owner} must be from 1 to {MaxVersion}");

    /// <summary>The name of a type as in C#.</summary>
    public static string Show(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Show))}>"
        : type.Name;

    /// <summary>The types of an assembly that can be loaded.</summary>
    public static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException some)
        {
            return some.Types.OfType<Type>();
        }
    }

    private static Dictionary<string, Type> Find(Type declared)
    {
        var named = new Dictionary<string, Type>(StringComparer.Ordinal);
        foreach (var type in ConcreteTypes(declared))
        {
            if (Of(type) is not { } mark)
                continue;
            if (mark.Name is null || !NodeId.IsValid(mark.Name))
                throw new InvalidOperationException($"The [RaftType] of {type.Name} needs {MemberRules.NameRule}");
            Checked(mark.Version, type.Name);
            if (!named.TryAdd(KeyOf(type), type))
                throw new InvalidOperationException(
                    $"{named[KeyOf(type)].Name} and {type.Name} have the same [RaftType(\"{mark.Name}\")]. Give the "
                    + "newer one another name or a higher Version");
        }

        return named;
    }
}
