using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Raft.Analyzers;

/// <summary>
/// Warns of code in a <c>RaftMachine</c> that makes its nodes differ. It follows calls through the whole project, so a
/// helper is checked if a handler uses it, and not if only an effect or a client does.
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
                OperationKind.AnonymousFunction);
            project.RegisterCompilationEndAction(graph.Report);
        });
    }
}
