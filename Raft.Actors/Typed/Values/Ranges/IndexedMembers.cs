using System.Linq.Expressions;

namespace Raft.Actors.Machines;

/// <summary>An index that a record declares.</summary>
internal sealed record DeclaredIndex(StoredMember[] Members, bool IsUnique)
{
    /// <summary>The names of its properties in the code, as <see cref="IndexedMembers.NameOf"/> gives them.</summary>
    public string Name { get; } = string.Join(',', Members.Select(member => member.Declared.Name));
}

/// <summary>
/// Finds the members with a <see cref="RaftIndexAttribute"/>. Only stored ones can have an index, because a user's
/// code could throw, or give another result in the next release.
/// </summary>
internal static class IndexedMembers
{
    private const int MaxProperties = 4;

    /// <summary>The indexes of a record.</summary>
    /// <exception cref="NotSupportedException">One of them cannot have an index.</exception>
    public static IEnumerable<DeclaredIndex> Of(Type value) => ProblemOf(value) is { } problem
        ? throw new NotSupportedException(problem)
        : MarksOf(value).OrderByDescending(one => one.Mark.RefusesDuplicates)
            .Select(one => new DeclaredIndex(
                [.. NamesIn(one).Select(name => MemberMarks.MemberOf(value, name)!)], one.Mark.RefusesDuplicates))
            .DistinctBy(index => index.Name);

    /// <summary>The name of the index that some expressions select.</summary>
    public static string NameOf(LambdaExpression[] properties) => string.Join(',', properties.Select(
        one => one.Body is MemberExpression { Expression: ParameterExpression } read ? read.Member.Name : null));

    /// <summary>How to declare the index that some expressions select.</summary>
    public static string Missing(string owner, Type value, LambdaExpression[] properties) =>
        $"The {owner} has no index for {string.Join<object>(", ", properties)}. " + (properties.Length == 1
            ? $"Name one property of {TypeNames.Show(value)} itself, and mark it with [RaftIndex]"
            : $"Name these properties, in this order, in a [RaftIndex] on {TypeNames.Show(value)}");

    /// <summary>Why a marked member cannot have an index, with the remedy; or null.</summary>
    public static string? ProblemOf(Type value)
    {
        if (MarksOf(value).Any(one => one.Mark.Properties.Count is var count
                && (one.On is null ? count is 0 or > MaxProperties : count > 0)))
            return $"A [RaftIndex] on {TypeNames.Show(value)} must name 1 to {MaxProperties} properties, and one on a "
                + "property must name none";
        foreach (var name in MarksOf(value).SelectMany(NamesIn))
        {
            var problem = MemberMarks.MemberOf(value, name) switch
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

    private static IEnumerable<string> NamesIn((string? On, RaftIndexAttribute Mark) one) =>
        one.On is null ? one.Mark.Properties : [one.On];

    private static IEnumerable<(string? On, RaftIndexAttribute Mark)> MarksOf(Type type) =>
        MemberMarks.Of<RaftIndexAttribute>(type);
}
