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
        var used = Instructions.Reached(migration.Function.Method, one => CalledBy(one, areOwn: true), MostMethods)
            .Take(MostMethods).SelectMany(UsedBy).ToHashSet();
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

    private static IEnumerable<MethodInfo> CalledBy(MethodBase method, bool areOwn) => Instructions.CalledBy(method)
        .OfType<MethodInfo>().Where(called => (called.Module == method.Module && !called.IsSpecialName) == areOwn);

    private static IEnumerable<string> UsedBy(MethodBase method)
    {
        foreach (var called in CalledBy(method, areOwn: false))
            yield return called.Name;
        foreach (var (code, operand, _) in Instructions.In(method))
        {
            var name = code.Name!.Split('.');
            if (code == OpCodes.Ldstr)
                yield return method.Module.ResolveString(operand);
            // A debug build has more of the constants that stand for true and false.
            else if ((name[0] == "ldc" && name[^1] is not ("0" or "1")) || Arithmetic.Contains(name[0]))
                yield return FormattableString.Invariant($"{code.Name} {operand}");
        }
    }
}
