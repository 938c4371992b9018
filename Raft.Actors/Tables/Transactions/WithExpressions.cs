using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// The <c>with</c> expressions in a handler, and in the program's methods that it names. It does not see the code
/// behind an interface or a stored delegate.
/// </summary>
internal sealed class WithExpressions
{
    private const int MostMethods = 1000;

    private static readonly ConditionalWeakTable<MethodInfo, WithExpressions> Known = [];

    private readonly List<MethodBase> _methods;

    private WithExpressions(MethodInfo handler) => _methods = Instructions.Reached(handler, CalledBy, MostMethods);

    public static WithExpressions In(MethodInfo handler) => Known.GetValue(handler, static one => new(one));

    /// <summary>The members that each copy of a record keeps, or null if the handler makes no copy.</summary>
    public StoredMember[]? KeptOf(Type record) => record.IsValueType || Calls(record, "<Clone>$")
        ? [.. StoredRecord.Of(record).Members.Where(member => !Calls(record, $"set_{member.Declared.Name}"))]
        : null;

    private bool Calls(Type record, string name) =>
        _methods.Exists(method => method.Name == name && record.IsAssignableTo(method.DeclaringType));

    private static List<MethodBase> CalledBy(MethodBase method)
    {
        try
        {
            return
            [
                .. Instructions.CalledBy(method).Where(called =>
                    called.DeclaringType is { } type && !ValueComparer.IsOfDotNet(type) && !IsOurs(type)),
            ];
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return [];                          // a call into a missing assembly
        }
    }

    // The mutants compile the library and the programs of its specs into one assembly.
    private static bool IsOurs(Type type) => type.Assembly == typeof(WithExpressions).Assembly
        && type.Namespace?.StartsWith("Raft.Actors", StringComparison.Ordinal) == true;
}
