using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Follows a value back to where it comes from, within one method.</summary>
internal static class Values
{
    /// <summary>The most steps back. Code that does not compile yet can define a variable by itself.</summary>
    public const int MaxDepth = 32;

    /// <summary>The initializer of a variable, or null if it has none or is assigned again.</summary>
    public static IOperation? OnlyOneOf(ILocalReferenceOperation variable)
    {
        IOperation root = variable;
        while (root.Parent is not null)
            root = root.Parent;
        return root.Descendants().OfType<ISimpleAssignmentOperation>()
            .Any(set => set.Target is ILocalReferenceOperation target && Is(target.Local))
            ? null
            : root.Descendants().OfType<IVariableDeclaratorOperation>().FirstOrDefault(one => Is(one.Symbol))
                ?.GetVariableInitializer()?.Value;

        bool Is(ILocalSymbol other) => SymbolEqualityComparer.Default.Equals(other, variable.Local);
    }

    /// <summary>Whether code assigns to a reference, or passes it on by reference.</summary>
    public static bool IsWritten(IOperation reference) => reference.Parent switch
    {
        IAssignmentOperation set => set.Target == reference,
        IArgumentOperation argument => argument.Parameter?.RefKind is RefKind.Ref or RefKind.Out,
        ITupleOperation tuple => IsWritten(tuple),
        var other => other is IIncrementOrDecrementOperation,
    };

    /// <summary>Whether a method returns the object that it was called on, or throws instead.</summary>
    public static bool IsReceiver(IOperation? value) => value switch
    {
        IInstanceReferenceOperation or IThrowOperation => true,
        IParameterReferenceOperation { Parameter: var given } =>
            given is { Ordinal: 0, ContainingSymbol: IMethodSymbol { IsExtensionMethod: true } },
        IConversionOperation conversion => IsReceiver(conversion.Operand),
        IConditionalOperation choice => IsReceiver(choice.WhenTrue) && IsReceiver(choice.WhenFalse),
        ISwitchExpressionOperation choice => choice.Arms.All(arm => IsReceiver(arm.Value)),
        _ => false,
    };
}
