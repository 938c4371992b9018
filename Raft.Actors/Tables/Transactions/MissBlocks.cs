using System.Reflection;
using System.Reflection.Emit;
using Instruction = (System.Reflection.Emit.OpCode Code, int Operand, int End);

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the code that runs only if a table has no row for a key, such as the right side of
/// <c>products.GetValueOrDefault(sku) ?? new(0)</c>. Such an upsert creates nothing while it finds its rows.
/// </summary>
internal static class MissBlocks
{
    /// <summary>The instructions of a method that can run if each of its lookups finds a row.</summary>
    public static List<Instruction> Without(MethodBase method)
    {
        var all = Instructions.In(method).ToList();
        if (all.Exists(one => one.Code == OpCodes.Switch))
            return all;
        var jumps = all.FindAll(one =>
            one.Code.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget);
        var blocks = (from at in Enumerable.Range(0, all.Count)
                      where IsLookup(all[at], method)
                      let test = all[all[at + 1].Code == OpCodes.Dup ? at + 2 : at + 1]
                      where test.Code == OpCodes.Brtrue || test.Code == OpCodes.Brtrue_S
                      let block = (Start: all[at].End, End: test.End + test.Operand)
                      where !jumps.Exists(jump => Enters(jump, block))
                      select block).ToList();
        return all.FindAll(one => !blocks.Exists(block => one.End > block.Start && one.End <= block.End));
    }

    private static bool Enters(Instruction jump, (int Start, int End) block) =>
        (jump.End <= block.Start || jump.End > block.End)
        && jump.End + jump.Operand is var target && target >= block.Start && target < block.End;

    // A row that is a number may be 0 although it exists.
    private static bool IsLookup(Instruction one, MethodBase method) =>
        (one.Code == OpCodes.Call || one.Code == OpCodes.Callvirt)
        && method.Module.ResolveMethod(
            one.Operand, method.DeclaringType!.GetGenericArguments(),
            method.IsGenericMethod ? method.GetGenericArguments() : null) is MethodInfo called
        && called.DeclaringType is { Name: "RaftTable`2" } table && table.Assembly == typeof(MissBlocks).Assembly
        && (called.Name == "TryGetValue" || (called.Name == "GetValueOrDefault" && !called.ReturnType.IsValueType));
}
