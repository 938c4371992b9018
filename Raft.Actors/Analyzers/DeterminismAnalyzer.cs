using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Raft.Analyzers;

/// <summary>
/// Warns of code in a <c>RaftMachine</c> that makes its nodes differ, or that always throws. It follows calls through
/// the whole project, so a helper is checked by the rules of the handlers that use it.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class DeterminismAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => Rules.All;

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(project =>
        {
            if (project.Compilation.GetTypeByMetadataName(Roots.Machine) is not { } machine)
                return;
            var graph = new CodeGraph(machine);
            project.RegisterSymbolAction(graph.AddType, SymbolKind.NamedType);
            project.RegisterOperationAction(
                graph.AddOperation, OperationKind.Invocation, OperationKind.LocalReference,
                OperationKind.ParameterReference, OperationKind.ObjectCreation,
                OperationKind.PropertyReference, OperationKind.FieldReference, OperationKind.MethodReference,
                OperationKind.AnonymousFunction, OperationKind.Conversion, OperationKind.Binary, OperationKind.Unary,
                OperationKind.CompoundAssignment, OperationKind.Increment, OperationKind.Decrement,
                OperationKind.Return, OperationKind.Loop, OperationKind.Spread, OperationKind.Argument);
            project.RegisterCompilationEndAction(graph.Report);
        });
    }
}
