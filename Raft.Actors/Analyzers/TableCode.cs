using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// What differs for a <c>RaftTableMachine</c>. Only its leader runs a handler, so that need not be deterministic. But
/// it can run for a command that is never committed, so it must leave no trace outside the tables.
/// </summary>
internal static class TableCode
{
    public const string Machine = Roots.Namespace + ".RaftTableMachine", Table = Roots.Namespace + ".RaftTable";

    public static bool IsMachine(ITypeSymbol? type) =>
        type is not null
            && ((type.Name == "RaftTableMachine" && Mistakes.NameOf(type) == Machine) || IsMachine(type.BaseType));

    /// <summary>Whether it is a variable of such a machine's constructor, which lives as long as a field.</summary>
    public static bool IsCaptured(ISymbol variable) => variable is ILocalSymbol or IParameterSymbol
        && variable.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
        && IsMachine(constructor.ContainingType);

    /// <summary>The field or captured variable of such a machine that an operation changes, or null.</summary>
    public static ISymbol? ChangedBy(IOperation use)
    {
        var kept = use switch
        {
            IMemberReferenceOperation { Member: { IsStatic: false } member } when IsMachine(member.ContainingType) =>
                member,
            ILocalReferenceOperation { Local: var local } when IsCaptured(local) => local,
            IParameterReferenceOperation { Parameter: var given } when IsCaptured(given) => given,
            _ => null,
        };
        return kept is not null && IsChanged(use) ? kept : null;
    }

    private static bool IsChanged(IOperation use) => Values.IsWritten(use) || Mistakes.IsChanged(use)
        || (use.Parent is IMemberReferenceOperation part && part.Instance == use && IsChanged(part));
}
