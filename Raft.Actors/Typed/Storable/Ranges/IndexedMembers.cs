using System.Reflection;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the members with a <see cref="RaftIndexAttribute"/>. Only stored ones can have an index, because a user's
/// code could throw, or give another result in the next release.
/// </summary>
internal static class IndexedMembers
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The marked members of a map's values.</summary>
    /// <exception cref="NotSupportedException">One of them cannot have an index.</exception>
    public static IEnumerable<StoredMember> Of(Type value) => ProblemOf(value) is { } problem
        ? throw new NotSupportedException(problem)
        : MarkedNames(value).Select(name => Find(value, name)!).Distinct();

    /// <summary>Why a marked member cannot have an index, with the remedy; or null.</summary>
    public static string? ProblemOf(Type value)
    {
        foreach (var name in MarkedNames(value))
        {
            var problem = Find(value, name) switch
            {
                null => "it is computed or abstract. Store its value in an ordinary property",
                { Field.FieldType: var type } when !KeyOrder.Exists(type) =>
                    $"a {TypeNames.Show(type)} has no order. {KeyOrder.Rule}",
                var member => member.Problem,
            };
            if (problem is not null)
                return $"{TypeNames.Show(value)}.{name} cannot have a [RaftIndex], because {problem}";
        }

        return null;
    }

    // The parameter of a written constructor usually begins with a small letter.
    private static StoredMember? Find(Type value, string name) => StoredRecord.Of(value).Members
        .Where(member => member.Declared.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        .MaxBy(member => member.Declared.Name == name);

    private static IEnumerable<string> MarkedNames(Type? type)
    {
        if (type is null || ValueComparer.IsOfDotNet(type))
            return [];
        var parameters = type.GetConstructors(Own).SelectMany(constructor => constructor.GetParameters());
        return
        [
            .. MarkedNames(type.BaseType),
            .. parameters.Where(IsMarked).Select(parameter => parameter.Name!),
            .. type.GetProperties(Own).Where(IsMarked).Select(property => property.Name),
            .. type.GetFields(Own).Where(IsMarked).Select(field => StorableTypes.MemberOf(field).Name),
        ];
    }

    private static bool IsMarked(ICustomAttributeProvider member) =>
        member.IsDefined(typeof(RaftIndexAttribute), inherit: false);
}
