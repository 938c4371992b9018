using System.Collections;
using System.Globalization;
using Akka.Util;
using Newtonsoft.Json;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the <see cref="MissingValues"/> of one reading. It looks only at fields, so it runs none of the user's code,
/// which could change an object or read a clock. Each part of a value has a path of its own, so a class can gain or
/// lose members.
/// </summary>
internal sealed class FilledValues(StoredObjects stored, Func<Type, AkkaMember[]> membersOf)
{
    // These end a cycle, and bound the work for a large default that many objects share.
    private const int MostDepth = 5, MostItems = 100, LongestText = 100;

    private readonly MissingValues _found = new(FieldHash.Empty.And(stored.Json.Span).Value);
    private readonly HashSet<AkkaMember> _stored = [];
    private AkkaMember _member = null!;

    private Dictionary<object, int> Positions => field ??= stored.All.DistinctBy(one => one.Value, Same)
        .ToDictionary(one => one.Value, one => one.Position, Same);

    private static IEqualityComparer<object> Same => ReferenceEqualityComparer.Instance;

    public MissingValues Find()
    {
        foreach (var (owner, position, lacks) in stored.All)
        {
            foreach (var member in membersOf(owner.GetType()))
            {
                (_member, var isStored) = (member, !lacks.Contains(member.Name));
                if (isStored && _stored.Add(member))
                    Note(member.Path, member.IsNeverRead ? MemberValues.Skipped : MemberValues.Read, default);
                if (member.Field is { } field && (member.IsNeverRead || !isStored))
                    Visit(member.FilledPath, field.GetValue(owner), FieldHash.Empty.And(position), depth: 0);
            }
        }

        return _found;
    }

    /// <summary>Whether it has its items already, unlike an iterator.</summary>
    private static bool IsCollection(IEnumerable items) => items is ICollection || items.GetType().GetInterfaces()
        .Any(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IReadOnlyCollection<>));

    /// <summary>A number keeps its text if its type gets wider. Akka stores an enum as a number too.</summary>
    private static string? TextOf(object? value) => value switch
    {
        null or 0 or 0L => value is null ? MemberDefault.Null : "0",
        bool flag => flag ? "true" : "false",
        string text when text.Length > LongestText => $"\"{text[..LongestText]}…{FieldHash.Empty.And(text).Value:x}\"",
        string or char => JsonConvert.ToString(value.ToString()),
        Enum member => member.ToString("D"),
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        DateTime time => time.Ticks.ToString(CultureInfo.InvariantCulture),
        DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        IFormattable atom when ValueComparer.IsOfDotNet(value.GetType()) =>
            atom.ToString(null, CultureInfo.InvariantCulture),
        _ => ValueComparer.IsDefaultArray(value) ? MemberDefault.Null : null,
    };

    /// <summary>Returns the hash of the value at its place, without its parts.</summary>
    private FieldHash Visit(string path, object? value, FieldHash place, int depth)
    {
        if (TextOf(value) is { } text)
            return Note(path, text, place);
        if (Positions.TryGetValue(value!, out var position))
            return Note(path, FormattableString.Invariant($"the stored object that ends at {position}"), place);
        var type = value!.GetType();
        if (value is IEnumerable items && IsCollection(items))
            return VisitItems(path, items, place, depth);

        // The class of an actor's reference depends on whether that actor lives, and those of .NET on its version.
        var isOwn = !AkkaDefaults.IsForeign(type) && value is not (ISurrogated or IEnumerable);
        var own = Note(path, isOwn ? $"{{{type.Name.Split('`')[0]}}}" : "{…}", place);
        if (depth < MostDepth && type is { IsValueType: true, IsGenericType: true } && ValueComparer.IsOfDotNet(type))
        {
            // A value in a dictionary or a tuple has the place that the ones before it give it.
            foreach (var field in StorableTypes.FieldsOf(type))
                place = Visit($"{path}.{field.Name}", field.GetValue(value), place, depth + 1);
        }
        else if (depth < MostDepth && isOwn)
        {
            foreach (var member in membersOf(type).Where(member => member.Field is not null))
                Visit($"{path}.{member.Name}", member.Field!.GetValue(value), place, depth + 1);
        }

        return own;
    }

    /// <summary>Only the order of a list counts, and not if a constructor derives it, perhaps from a set.</summary>
    private FieldHash VisitItems(string path, IEnumerable items, FieldHash place, int depth)
    {
        var first = items.Cast<object?>().Take(MostItems + 1).ToList();
        foreach (var (at, item) in first.Count > MostItems || depth == MostDepth ? [] : first.Index())
            Visit($"{path}[]", item, place.And(items is IList && !_member.IsNeverRead ? at : 0), depth + 1);
        return Note(path, FormattableString.Invariant($"[{first.Count} items]"), place);
    }

    private FieldHash Note(string path, string text, FieldHash place)
    {
        var hash = place.And(text);
        _found.Add(path, new(_member, text, FieldHash.Empty.And(hash.Value).Value));
        return hash;
    }
}
