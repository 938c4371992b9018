using System.Reflection;

namespace Raft.Actors.Machines;

/// <summary>Finds the attributes of a record's members, wherever C# lets a user write them.</summary>
internal static class MemberMarks
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Each attribute with the name of its member, or with null if it is on the record.</summary>
    public static IEnumerable<(string? On, T Mark)> Of<T>(Type? type)
        where T : Attribute
    {
        if (type is null || ValueComparer.IsOfDotNet(type))
            return [];
        var parameters = type.GetConstructors(Own).SelectMany(constructor => constructor.GetParameters());
        return
        [
            .. Of<T>(type.BaseType),
            .. On(null, type),
            .. parameters.SelectMany(parameter => On(parameter.Name, parameter)),
            .. type.GetProperties(Own).SelectMany(property => On(property.Name, property)),
            .. type.GetFields(Own).SelectMany(field => On(StorableTypes.MemberOf(field).Name, field)),
        ];

        static IEnumerable<(string?, T)> On(string? name, ICustomAttributeProvider owner) =>
            owner.GetCustomAttributes(typeof(T), inherit: false).Select(mark => (name, (T)mark));
    }

    /// <summary>The same, after those of the record's interfaces.</summary>
    public static IEnumerable<(string? On, T Mark)> WithInterfaces<T>(Type type)
        where T : Attribute => type.GetInterfaces().Append(type).SelectMany(Of<T>);

    /// <summary>The stored member with a name. That of a parameter may begin with a small letter.</summary>
    public static StoredMember? MemberOf(Type type, string name) => StoredRecord.Of(type).Members
        .Where(member => member.Declared.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        .MaxBy(member => member.Declared.Name == name);
}
