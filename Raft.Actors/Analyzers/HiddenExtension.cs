using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Finds a call that meant a user's extension method until <c>CommandContext</c> got its own <c>NewGuid</c>. The
/// compiler prefers the new member without a word, and outside a <c>RaftMachine</c> that member stops the node.
/// </summary>
internal static class HiddenExtension
{
    public static void Check(OperationAnalysisContext context)
    {
        var (call, machine) = ((IInvocationOperation)context.Operation, context.ContainingSymbol.ContainingType);
        if (call.TargetMethod is not { Name: "NewGuid" } member
            || Mistakes.NameOf(member.ContainingType) != Roots.Namespace + ".CommandContext"
            || Roots.StateOf(machine) is not null
            || machine?.AllInterfaces.Any(one => Mistakes.NameOf(one) == Roots.Namespace + ".IStateMachine") != true)
            return;
        var visible = call.SemanticModel!.LookupSymbols(
            call.Syntax.SpanStart, member.ContainingType, member.Name, includeReducedExtensionMethods: true);
        if (visible.OfType<IMethodSymbol>().FirstOrDefault(one => one.IsExtensionMethod) is { } own)
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.Hidden, call.Syntax.GetLocation(), own.ContainingType.Name));
    }
}
