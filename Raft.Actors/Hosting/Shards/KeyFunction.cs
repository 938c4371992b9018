using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Turns a user's <c>keyOf</c> into <see cref="ShardKeys"/>. A function cannot be stored, so each mark is a hash of the
/// key that it gives a made-up request. Stored marks depend on these made-up values, so they never change.
/// </summary>
internal static class KeyFunction
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private const int MaxDepth = 3;

    public static ShardKeys Of(Func<object, string> keyOf, Type machine, int count)
    {
        var marks = new Dictionary<string, string>();
        using var culture = InvariantScope.Begin();
        foreach (var (type, isCommand) in RequestsOf(machine).Distinct())
        {
            if (TypeNames.KeyOf(type) is { Length: > 0 } name && Sample(type, isCommand ? "" : null, 0) is { } request
                && KeyOf(request) is { } key && KeyOf(request) == key)
                marks[$"{(isCommand ? "command" : "query")} '{name}'"] = $"{FieldHash.Empty.And(key).Value:x}";
        }

        return new(request => KeyOf(request) is { } key ? ShardedClient.ShardOf(key, count) : null, marks);

        string? KeyOf(object request)
        {
            try
            {
                return keyOf(request) is [_, ..] key ? key : null;
            }
            catch (Exception none) when (none is not OutOfMemoryException)
            {
                return null;
            }
        }
    }

    /// <summary>No machine exists before the check, so this finds the handlers by their parameters.</summary>
    private static IEnumerable<(Type Type, bool IsCommand)> RequestsOf(Type? machine) =>
        machine is null || machine == typeof(RaftMachine) ? []
        : machine.IsGenericType && machine.GetGenericTypeDefinition() == typeof(TypedMachine<,,,>)
            ? machine.GenericTypeArguments[..2].SelectMany(
                (kind, at) => TypeNames.Below(kind).Values.Select(type => (type, at == 0)))
        : machine.GetNestedTypes(Own).Append(machine).SelectMany(type => type.GetMethods(Own))
            .SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType)
            .Where(type => type.IsAssignableTo(typeof(IRaftRequest)))
            .Select(type => (type, type.IsAssignableTo(typeof(IAnyRaftCommand))))
            .Concat(RequestsOf(machine.BaseType));

    /// <param name="type">The type of the value.</param>
    /// <param name="path">Its stored path, which makes it unique. Null in a query, whose names may change.</param>
    /// <param name="depth">The number of records around it.</param>
    private static object? Sample(Type type, string? path, int depth)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        var number = 1_000_000 + (int)(FieldHash.Empty.And(path?.ToUpperInvariant() ?? "").Value % 1_000_000);
        if (type == typeof(string))
            return $" Ab-é{number}@Example.ORG/x:y ";
        if (type == typeof(Guid))
            return new Guid(number, 0x1abc, 0x4def, [0x8a, 1, 2, 3, 4, 5, 6, 7]);
        if (!type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.Int32 and <= TypeCode.Decimal)
            return Convert.ChangeType(number, type, CultureInfo.InvariantCulture);
        if (type.IsEnum || depth == MaxDepth || type.IsAbstract || type.ContainsGenericParameters
            || (depth > 0 && !StorableTypes.IsRecord(type)))
            return null;
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var member in StoredRecord.Of(type).Members)
        {
            var name = member.Mark<RaftRenamedAttribute>()?.StoredName
                ?? member.Mark<JsonPropertyNameAttribute>()?.Name ?? member.Declared.Name;
            member.Field.SetValue(value, Sample(member.Field.FieldType, path is null ? null : path + name, depth + 1));
        }

        return value;
    }
}
