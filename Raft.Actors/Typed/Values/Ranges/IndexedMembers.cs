using System.Linq.Expressions;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the members with a <see cref="RaftIndexAttribute"/> or a <see cref="RaftReferencesAttribute"/>. Only stored
/// ones can have an index, because a user's code could throw, or give another result in the next release.
/// </summary>
internal static class IndexedMembers
{
    /// <summary>The beginning of a path that names a part of the key.</summary>
    public const string KeyPath = "key.";

    private const int MaxProperties = 4;

    /// <summary>The indexes of a record.</summary>
    /// <param name="value">The record.</param>
    /// <param name="key">The key of its table. Without one, the indexes on parts of the key are left out.</param>
    /// <exception cref="NotSupportedException">One of them cannot have an index.</exception>
    public static List<DeclaredIndex> Of(Type value, Type? key = null) =>
    [
        .. from mark in MarksOf(value).Concat(key is null ? [] : MarksOfKey(key))
           where key is not null || !mark.IsOfKey
           let index = Resolve(mark, mark.IsOfKey ? key! : value)
           group index by index.Name into same
           select Merge([.. same], value),
    ];

    /// <summary>Why a marked member cannot have an index, with the remedy; or null.</summary>
    public static string? ProblemOf(Type value, Type? key = null)
    {
        try
        {
            Of(value, key);
            return null;
        }
        catch (NotSupportedException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>The name of the index that some expressions select.</summary>
    public static string NameOf(LambdaExpression[] properties, IndexKind kind = IndexKind.Plain) =>
        NameOf(properties.Select(one => PathOf(one.Body)), kind);

    /// <summary>The name of the index of some properties.</summary>
    public static string NameOf(IEnumerable<string?> paths, IndexKind kind) =>
        (kind.HasFlag(IndexKind.OfKey) ? $"{KeyPath}:" : "") + string.Join(',', paths)
        + (kind.HasFlag(IndexKind.Words) ? ":words" : "");

    /// <summary>How to declare the index that some expressions select.</summary>
    public static string Missing(
        string owner, Type value, LambdaExpression[] properties, IndexKind kind = IndexKind.Plain)
    {
        var (record, path) = (TypeNames.Show(value), PathOf(properties[0].Body));
        return $"The {owner} has no index for {string.Join<object>(", ", properties)}. " + (kind, properties) switch
        {
            (IndexKind.Words, _) => $"Name a string of {record}, and mark it with [RaftIndex(Words = true)]",
            (IndexKind.OfKey, _) => $"Name a part of the key, and write [RaftIndex(\"{KeyPath}{path}\")] on {record}",
            (_, [_, _, ..]) => $"Name these properties, in this order, in a [RaftIndex] on {record}",
            _ when path?.Contains('.', StringComparison.Ordinal) == true =>
                $"Write [RaftIndex(\"{path}\")] on {record}",
            _ => $"Name one property of {record} itself, and mark it with [RaftIndex]. For words, call SeekWords",
        };
    }

    /// <summary>The type of the items of a collection that an index can have, or null.</summary>
    public static Type? ItemOf(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() is var kind
        && (kind == typeof(RaftList<>) || kind == typeof(RaftSet<>))
            ? type.GenericTypeArguments[0]
            : null;

    private static string? PathOf(Expression read) => read switch
    {
        MemberExpression { Expression: ParameterExpression } own => own.Member.Name,
        MemberExpression { Expression: { } owner, Member.Name: nameof(Nullable<>.Value) }
            when Nullable.GetUnderlyingType(owner.Type) is not null && owner is MemberExpression nested
            => PathOf(nested),
        MemberExpression { Expression: { } owner } inner when PathOf(owner) is { } path =>
            $"{path}.{inner.Member.Name}",
        _ => null,
    };

    private static IEnumerable<Mark> MarksOf(Type type) =>
    [
        .. from one in MemberMarks.Of<RaftIndexAttribute>(type)
           select new Mark(type, PathsOf(one.On, one.Mark.Properties, type), one.Mark, null),
        .. from one in MemberMarks.Of<RaftReferencesAttribute>(type)
           select new Mark(type, PathsOf(one.On, one.Mark.Property is { } path ? [path] : [], type), new(), one.Mark),
    ];

    /// <summary>A compound index of a key's record is meant for a table or a map that has it as its value.</summary>
    private static IEnumerable<Mark> MarksOfKey(Type key) =>
        from mark in MarksOf(key)
        where mark is { Paths.Length: 1, IsOfKey: false }
        select mark with { Paths = [KeyPath + mark.Paths[0]] };

    private static string[] PathsOf(string? on, IReadOnlyList<string> named, Type type) =>
        (on, named.Count) is (null, > 0 and <= MaxProperties) or (not null, 0)
            ? on is null ? [.. named] : [on]
            : throw new NotSupportedException(
                $"A [RaftIndex] on {TypeNames.Show(type)} must name 1 to {MaxProperties} properties, a "
                + "[RaftReferences] there must name one, and either on a property must name none");

    private static DeclaredIndex Resolve(Mark mark, Type root)
    {
        if (mark is { IsOfKey: true, Paths.Length: > 1 })
            throw mark.Refusal(mark.Paths[0], "an index on a part of the key has no other properties");
        var paths = Array.ConvertAll(mark.Paths, path => MembersOf(mark, path, root));
        var item = ItemOf(paths[0][^1].Field.FieldType);
        var types = paths.Select((path, at) => (at == 0 ? item : null) ?? path[^1].Field.FieldType).ToList();
        if (types.FindIndex(type => !KeyOrder.Exists(type)) is >= 0 and var unordered)
            throw mark.Refusal(
                mark.Paths[unordered],
                $"a {TypeNames.Show(types[unordered])} has no order. {KeyOrder.Rule}. The first property of a table's "
                + "index can also be a RaftList or a RaftSet of these");
        var (index, isText) = (mark.Index, types.Contains(typeof(string)));
        var texts = mark.Paths.Where((_, at) => types[at] == typeof(string)).ToList();
        var ignoresCase = index.IgnoreCase || index.IgnoreCaseOf is not null;
        var problem = mark switch
        {
            { Index.Words: true } when types.Count > 1 || !isText || item is not null || index.RefusesDuplicates =>
                "an index of words has one string, and is not unique",
            _ when ignoresCase && (!isText || !types.TrueForAll(IsSingleValue)) =>
                "IgnoreCase needs a string, and no record beside it. Name that record's properties one by one",
            _ when ignoresCase && (index.IgnoreCaseOf ?? (texts is [var only] ? only : null)) != texts[^1] =>
                "an index can ignore the case of only one string. Put that one behind the others, and name it with "
                + "IgnoreCaseOf in place of IgnoreCase",
            { Reference.OnDelete: OnDelete.Cascade } when item is not null =>
                "a cascade would remove the whole row for one item. Give each item a row in a table of its own",
            _ => null,
        };
        var kind = (item is null ? 0 : IndexKind.Items) | (mark.IsOfKey ? IndexKind.OfKey : 0)
            | (index.Words ? IndexKind.Words : ignoresCase ? IndexKind.IgnoresCase : 0)
            | (Array.Exists(paths, path => path.Length > 1) ? IndexKind.Nested : 0);
        return problem is null
            ? new(paths, index.RefusesDuplicates, kind, mark.Reference)
            : throw mark.Refusal(mark.Paths[0], problem);

        static bool IsSingleValue(Type type) => StorableTypes.IsAtom(Nullable.GetUnderlyingType(type) ?? type);
    }

    private static StoredMember[] MembersOf(Mark mark, string path, Type root)
    {
        var (members, owner) = (new List<StoredMember>(), root);
        foreach (var name in (IsInKey(path) ? path[KeyPath.Length..] : path).Split('.'))
        {
            owner = Nullable.GetUnderlyingType(owner) ?? owner;
            if (StorableTypes.IsAtom(owner) || StorableTypes.IsCollection(owner))
                throw mark.Refusal(path, $"a {TypeNames.Show(owner)} is no record with the property {name}");
            var member = MemberMarks.MemberOf(owner, name) ?? throw mark.Refusal(
                path, owner.GetMember(name) is []
                    ? $"{TypeNames.Show(owner)} has no property {name}"
                    : "it is computed or abstract. Store its value in an ordinary property. To search a text in any "
                        + "case, write IgnoreCase = true on its own index");
            members.Add(member.Problem is { } problem ? throw mark.Refusal(path, problem) : member);
            owner = member.Field.FieldType;
        }

        return [.. members];
    }

    /// <summary>All attributes for the same properties are one index.</summary>
    private static DeclaredIndex Merge(List<DeclaredIndex> same, Type value)
    {
        var references = same.Select(one => one.Reference).OfType<RaftReferencesAttribute>().ToList();
        return same.TrueForAll(one => one.Kind == same[0].Kind)
            && references.DistinctBy(one => (one.Table, one.OnDelete)).Count() <= 1
            ? same[0] with { IsUnique = same.Exists(one => one.IsUnique), Reference = references.FirstOrDefault() }
            : throw new NotSupportedException(
                $"{TypeNames.Show(value)}.{same[0].Name} can have only one [RaftReferences], and an index with "
                + "IgnoreCase allows no other beside it, except one of words");
    }

    private static bool IsInKey(string path) => path.StartsWith(KeyPath, StringComparison.Ordinal);

    /// <summary>One attribute, with the paths of the properties that it names.</summary>
    private sealed record Mark(Type Owner, string[] Paths, RaftIndexAttribute Index, RaftReferencesAttribute? Reference)
    {
        public bool IsOfKey => Array.Exists(Paths, IsInKey);

        public NotSupportedException Refusal(string path, string problem) => new(
            $"{TypeNames.Show(Owner)}.{path} cannot have a [{(Reference is null ? "RaftIndex" : "RaftReferences")}], "
            + $"because {problem}");
    }
}
