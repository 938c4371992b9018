using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads the code of a record's constructors. Trying them with some arguments cannot prove that an initial value is
/// constant: <c>Country == "DE" ? 19 : 0</c> gives 0 for almost all.
/// </summary>
internal static class Initializers
{
    /// <summary>Whether a member's initial value uses the clock, another member, or a parameter but its own.</summary>
    public static bool Varies(JsonTypeInfo record, StoredMember member, ParameterInfo? own) =>
        (JsonContracts.ConstructorOf(record)
            ?? record.Type.GetConstructor(BindingFlags.Instance | BindingFlags.NonPublic, [])) is { } constructor
        && Varies(constructor, member, own);

    /// <summary>The same for one constructor.</summary>
    public static bool Varies(ConstructorInfo constructor, StoredMember member, ParameterInfo? own) =>
        VaryingIn(constructor, own).Any(name => name == member.Field.Name || name == $"set_{member.Declared.Name}");

    /// <summary>The fields and setters that get such a value. An initializer ends with its assignment.</summary>
    private static IEnumerable<string> VaryingIn(ConstructorInfo constructor, ParameterInfo? own)
    {
        if (constructor.GetMethodBody() is not { } body)
            yield break;
        var (type, parameters) = (constructor.DeclaringType!, constructor.GetParameters());
        var locals = body.LocalVariables.Select(local => IsClosure(local.LocalType)).ToArray();
        var all = Instructions.Read(body.GetILAsByteArray()!).Where(one => one.Code != OpCodes.Nop).ToList();
        var (varies, conditionEnd) = (false, 0);
        foreach (var ((code, operand, end), (next, _, _)) in all.Zip(all.Skip(1)))
        {
            var used = code.OperandType is OperandType.InlineField or OperandType.InlineMethod
                ? type.Module.ResolveMember(operand, type.GenericTypeArguments, null)
                : null;
            var isMember = used is FieldInfo { IsStatic: false } or MethodInfo { IsStatic: false }
                && used.DeclaringType != typeof(object) && type.IsAssignableTo(used.DeclaringType);
            var (name, isCleared) = (code.Name!.Split('.'), next == OpCodes.Initobj);
            var index = name is [_, [>= '0' and <= '3' and var digit]] ? digit - '0' : operand;
            varies |= end <= conditionEnd;
            switch (name[0])
            {
                case "stfld" when isMember || IsClosure(used!.DeclaringType!):
                case "ldflda" when isMember && isCleared:
                case "call" or "callvirt" when isMember && used!.Name.StartsWith("set_", StringComparison.Ordinal):
                    if (varies && isMember)
                        yield return used!.Name;
                    varies = false;
                    break;
                case "call" when used is ConstructorInfo other && type.IsAssignableTo(other.DeclaringType):
                    foreach (var assigned in VaryingIn(other, own: null))
                        yield return assigned;
                    break;
                case "stloc":
                case "ldloca" when isCleared:
                    locals[index] = varies || IsClosure(body.LocalVariables[index].LocalType);
                    break;
                case "ldloc" or "ldloca":
                    varies |= locals[index];
                    break;
                case "ldarg" or "ldarga":
                    varies |= index > 0 && parameters[index - 1].Name != own?.Name;
                    break;
                case "throw" when next == OpCodes.Ldarg_0:          // a check of an argument has ended
                case "call" when used is MethodInfo { IsStatic: true } check && check.ReturnType == typeof(void)
                    && next == OpCodes.Ldarg_0:
                    varies = false;
                    break;
                case "ret" when varies:
                    conditionEnd = int.MaxValue;
                    break;
                case not "switch" when varies && code.FlowControl is FlowControl.Branch or FlowControl.Cond_Branch:
                    conditionEnd = Math.Max(conditionEnd, end + operand);
                    break;
                default:
                    varies |= isMember
                        || used?.Name is "get_Today" or "get_Now" or "get_UtcNow" or "GetUtcNow" or "GetLocalNow";
                    break;
            }
        }
    }

    // It keeps the parameters that a lambda uses.
    private static bool IsClosure(Type type) => type.Name.StartsWith("<>c__DisplayClass", StringComparison.Ordinal);
}
