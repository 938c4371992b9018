using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Finds conversions that use the node's time zone. .NET takes a <c>DateTime</c> as local unless its kind is UTC, and
/// <c>DateTimeOffset.Date</c> returns one without a kind.
/// </summary>
internal static class LocalTime
{
    private const string Time = "System.DateTime";

    /// <summary>Whether a call or a conversion takes a time as local, or may do so.</summary>
    public static bool IsUsed(IOperation use, ISymbol member) => (Mistakes.NameOf(member), use) switch
    {
        ("System.DateTimeOffset.op_Implicit", IConversionOperation conversion) => !IsUtc(conversion.Operand),
        ("System.DateTimeOffset..ctor", IObjectCreationOperation { Arguments.Length: 1 } creation) =>
            !IsUtc(creation.Arguments[0].Value),
        (Time + ".ToUniversalTime" or Time + ".ToFileTime", IInvocationOperation call) => !IsUtc(call.Instance),
        ("System.TimeZoneInfo.ConvertTimeToUtc", IInvocationOperation { Arguments.Length: 1 } call) =>
            !IsUtc(call.Arguments[0].Value),
        _ => false,
    };

    private static bool IsUtc(IOperation? time, int depth = 0) => depth <= Values.MaxDepth && time switch
    {
        // The clocks have a warning of their own.
        IMemberReferenceOperation { Member: var member } reference when IsOfDotNet(member) =>
            member.Name is "UtcDateTime" or "UnixEpoch" or "UtcNow" or "Now" or "Today"
            || (Mistakes.NameOf(member) == Time + ".Date" && IsUtc(reference.Instance, depth + 1)),
        IInvocationOperation { TargetMethod: var method } call when IsOfDotNet(method) =>
            method.Name is "ToUniversalTime" or "ConvertTimeToUtc" or "FromFileTimeUtc" || NamesUtc(call.Arguments)
            || (Mistakes.NameOf(method.ContainingType) == Time && IsUtc(call.Instance, depth + 1)),
        IObjectCreationOperation creation => NamesUtc(creation.Arguments),
        IBinaryOperation moved => IsUtc(moved.LeftOperand, depth + 1),
        IConditionalOperation choice => IsUtc(choice.WhenTrue, depth + 1) && IsUtc(choice.WhenFalse, depth + 1),
        IConversionOperation conversion => IsUtc(conversion.Operand, depth + 1),
        ILocalReferenceOperation variable => IsUtc(Values.OnlyOneOf(variable), depth + 1),
        _ => false,
    };

    private static bool IsOfDotNet(ISymbol member) => Mistakes.NameOf(member.ContainingNamespace) == "System";

    private static bool NamesUtc(IEnumerable<IArgumentOperation> arguments) => arguments.Any(one =>
        one.Value is IFieldReferenceOperation kind && Mistakes.NameOf(kind.Field) == "System.DateTimeKind.Utc");
}
