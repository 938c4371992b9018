using System.Reflection;
using System.Reflection.Emit;

namespace Raft.Actors.Machines;

/// <summary>Decodes the body of a method.</summary>
internal static class Instructions
{
    private const byte LongPrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The instructions of a method. A compiled expression does not show any.</summary>
    public static IEnumerable<(OpCode Code, int Operand, int End)> In(MethodBase method) =>
        Read(method is DynamicMethod ? [] : method.GetMethodBody()?.GetILAsByteArray() ?? []);

    /// <summary>The methods and constructors that a method names.</summary>
    public static IEnumerable<MethodBase> CalledBy(MethodBase method) => In(method)
        .Where(one => one.Code.OperandType == OperandType.InlineMethod)
        .Select(one => method.Module.ResolveMethod(
            one.Operand, method.DeclaringType?.GetGenericArguments(),
            method.IsGenericMethod ? method.GetGenericArguments() : null)!);

    /// <summary>A method and those that it leads to, the nearest first. It follows only a limited number.</summary>
    public static List<MethodBase> Reached(MethodBase first, Func<MethodBase, IEnumerable<MethodBase>> next, int most)
    {
        List<MethodBase> methods = [first];
        for (var at = 0; at < Math.Min(methods.Count, most); at++)
            methods.AddRange([.. next(methods[at]).Except(methods)]);
        return methods;
    }

    // The encoding is in ECMA-335, III.1.2.
    public static IEnumerable<(OpCode Code, int Operand, int End)> Read(byte[] body)
    {
        for (var at = 0; at < body.Length;)
        {
            var code = Codes[body[at] == LongPrefix ? (short)((LongPrefix << 8) | body[at + 1]) : body[at]];
            at += code.Size;
            var (length, operand) = code.OperandType switch
            {
                OperandType.InlineNone => (0, 0),
                OperandType.ShortInlineVar or OperandType.ShortInlineI => (1, body[at]),
                OperandType.ShortInlineBrTarget => (1, unchecked((sbyte)body[at])),
                OperandType.InlineVar => (2, BitConverter.ToUInt16(body, at)),
                OperandType.InlineI8 or OperandType.InlineR => (8, BitConverter.ToInt64(body, at).GetHashCode()),
                OperandType.InlineSwitch => (4 + (4 * BitConverter.ToInt32(body, at)), 0),
                _ => (4, BitConverter.ToInt32(body, at)),
            };
            at += length;
            yield return (code, operand, at);
        }
    }
}
