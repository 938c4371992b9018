using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Notices that the line of a complete migration has been given another function, which would never run. A fingerprint
/// has the members, constants and arithmetic that a function uses, also in the methods of its assembly that it calls.
/// That is the same in a debug build, and after a class is renamed. It can still be wrong, so no node stops for it:
/// only an activation and the schema test ask.
/// </summary>
internal static class FunctionPrints
{
    private const int MostMethods = 200;

    private static readonly string[] Arithmetic = ["add", "sub", "mul", "div", "rem", "neg", "shl", "shr"];

    public static string Of(Migration migration)
    {
        List<MethodBase> methods = [migration.Function.Method];
        var used = new HashSet<string>();
        for (var at = 0; at < Math.Min(methods.Count, MostMethods); at++)
            used.UnionWith(UsedBy(methods[at], methods));
        return $"{FieldHash.Sum(used, name => FieldHash.Empty.And(name).Value) >> 32:x8}";
    }

    /// <summary>Notes the functions with which some migrations are complete.</summary>
    public static void Record(TableTransaction tables, IEnumerable<Migration> migrations)
    {
        foreach (var migration in migrations)
            tables.Rows.Put(KeyOf(migration).With(Encoding.UTF8.GetBytes(Of(migration))));
    }

    /// <summary>Whether a migration is known to have been completed with another function.</summary>
    public static bool Differs(TableTransaction tables, Migration migration) =>
        tables.Rows.Find(KeyOf(migration)) is { } stored && Encoding.UTF8.GetString(stored.Value.Span) != Of(migration);

    private static Row KeyOf(Migration migration) =>
        MetaRows.Key(MetaKind.Function, migration.Version, Encoding.UTF8.GetBytes(migration.Source.Name));

    private static IEnumerable<string> UsedBy(MethodBase method, List<MethodBase> methods)
    {
        // A compiled expression does not show its code.
        if (method is DynamicMethod)
            yield break;
        var types = method.DeclaringType?.GetGenericArguments();
        var own = method.IsGenericMethod ? method.GetGenericArguments() : null;
        foreach (var (code, operand, _) in Instructions.Read(method.GetMethodBody()?.GetILAsByteArray() ?? []))
        {
            var name = code.Name!.Split('.');
            if (code == OpCodes.Ldstr)
                yield return method.Module.ResolveString(operand);
            // A debug build has more of the constants that stand for true and false.
            else if ((name[0] == "ldc" && name[^1] is not ("0" or "1")) || Arithmetic.Contains(name[0]))
                yield return FormattableString.Invariant($"{code.Name} {operand}");
            else if (code.OperandType == OperandType.InlineMethod
                && method.Module.ResolveMethod(operand, types, own) is MethodInfo called)
            {
                if (called.Module != method.Module || called.IsSpecialName)
                    yield return called.Name;
                else if (!methods.Contains(called))
                    methods.Add(called);
            }
        }
    }
}
