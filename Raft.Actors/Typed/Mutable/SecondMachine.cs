using System.Reflection;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Creates the state machine into which a snapshot is restored as a check. It does not call the group's factory, which
/// can return the running machine, or connect a new one to the same services and observers.
/// </summary>
internal static class SecondMachine
{
    private const BindingFlags Own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns a new machine of the same class, or null if the two could share something.</summary>
    /// <param name="running">The machine of the node.</param>
    /// <param name="root">Its base class in this library.</param>
    public static object? Like(object running, Type root)
    {
        var fields = new List<FieldInfo>();
        for (var type = running.GetType(); type != root; type = type.BaseType!)
            fields.AddRange(type.GetFields(Own | BindingFlags.Instance | BindingFlags.Static));
        if (running is IDisposable or IAsyncDisposable || fields.Exists(IsShared)
            || running.GetType().GetConstructors(Own | BindingFlags.Instance) is not [var constructor])
            return null;
        var arguments = Array.ConvertAll(
            constructor.GetParameters(), parameter => fields.Find(field => Keeps(field, parameter))?.GetValue(running));
        return Array.Exists(arguments, argument => argument is null)
            ? null
            : constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    private static bool IsPlain(Type type) =>
        type.IsPrimitive || type.IsEnum || type == typeof(decimal) || type == typeof(TimeSpan);

    private static bool IsShared(FieldInfo field) => field is { IsStatic: true, IsLiteral: false }
        && !(field.IsInitOnly && (IsPlain(field.FieldType) || field.FieldType == typeof(string)
            || field.FieldType == typeof(JsonSerializerOptions)));

    // The compiler names the field of a primary constructor's parameter <name>P.
    private static bool Keeps(FieldInfo field, ParameterInfo parameter) =>
        IsPlain(field.FieldType) && field.FieldType == parameter.ParameterType
        && field.Name.TrimStart('_', '<').Split('>')[0].Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);
}
