using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Which code of one project uses which. A vertex is a method, a lambda, a member with its initializer, or a type,
/// which stands for all initializers of its instances. The compiler adds to it on many threads.
/// </summary>
/// <param name="start">The vertex that leads to all code that every node runs.</param>
internal sealed class CodeGraph(ISymbol start)
{
    private readonly ConcurrentQueue<(ISymbol From, ISymbol To)> _edges = new();
    private readonly ConcurrentQueue<(ISymbol Owner, Diagnostic Warning)> _mistakes = new();
    private readonly ConcurrentQueue<INamedTypeSymbol> _declared = new();
    private readonly ConcurrentQueue<ITypeSymbol> _states = new();

    public void AddType(SymbolAnalysisContext context)
    {
        var type = (INamedTypeSymbol)context.Symbol;
        _declared.Enqueue(type);
        AddState(type);
        foreach (var member in type.GetMembers())
        {
            if (member is IMethodSymbol { OverriddenMethod: { } overridden })
                Link(overridden, member);
            else if (member is IFieldSymbol { IsStatic: false } field)
                Link(type, field.AssociatedSymbol ?? field);
        }
    }

    public void AddOperation(OperationAnalysisContext context)
    {
        var operation = context.Operation;
        if (OwnerOf(operation, context.ContainingSymbol) is not { } owner)
            return;
        switch (operation)
        {
            case IAnonymousFunctionOperation lambda:
                Link(owner, lambda.Symbol);
                break;
            case IInvocationOperation call:
                Use(owner, call, call.TargetMethod);
                AddHandler(call);
                break;
            case IObjectCreationOperation { Constructor: { } constructor }:
                Use(owner, operation, constructor);
                AddState(operation.Type);       // only here does a generic machine get the type of its state
                break;
            case IMemberReferenceOperation reference:
                Use(owner, reference, reference.Member);
                break;
            default:
                break;
        }
    }

    /// <summary>Reports the mistakes in the code that can be reached from the start.</summary>
    public void Report(CompilationAnalysisContext context)
    {
        var edges = _edges.ToLookup(edge => edge.From, edge => edge.To, SymbolEqualityComparer.Default);
        var reached = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        for (var open = new Stack<ISymbol>(Roots.TypesIn(_states, _declared).Append(start)); open.Count > 0;)
        {
            var vertex = open.Pop();
            foreach (var next in reached.Add(vertex) ? edges[vertex] : [])
                open.Push(next);
        }

        foreach (var (_, warning) in _mistakes.Where(mistake => reached.Contains(mistake.Owner)))
            context.ReportDiagnostic(warning);
    }

    private static string Show(ISymbol member) => member is IMethodSymbol { MethodKind: MethodKind.Constructor }
        ? $"new {member.ContainingType.Name}()"
        : $"{member.ContainingType?.Name}.{member.Name}";

    /// <summary>The vertex whose code has an operation, or null if the operation never runs.</summary>
    private ISymbol? OwnerOf(IOperation operation, ISymbol member)
    {
        for (var outer = operation.Parent; outer is not null; outer = outer.Parent)
        {
            switch (outer)
            {
                case INameOfOperation or IAttributeOperation: return null;
                case IAnonymousFunctionOperation lambda: return lambda.Symbol;
                case ILocalFunctionOperation local: return local.Symbol;
                case IArgumentOperation when Roots.IsInitialState(outer): return start;
                default: break;
            }
        }

        return (member as IFieldSymbol)?.AssociatedSymbol ?? member;
    }

    private void Use(ISymbol owner, IOperation use, ISymbol member)
    {
        if (Mistakes.Of(use, member) is { } rule)
            _mistakes.Enqueue((owner, Diagnostic.Create(rule, use.Syntax.GetLocation(), Show(member))));
        if (member is IPropertySymbol property)
        {
            Link(owner, property.GetMethod);
            Link(owner, property.SetMethod);
        }

        // The initializer of any other member has run where its object was created, perhaps in a client.
        if (member is IMethodSymbol || member.IsStatic || Roots.StateOf(member.ContainingType) is not null)
            Link(owner, member);
        if (member is IMethodSymbol { MethodKind: MethodKind.Constructor })
            Link(owner, member.ContainingType);
    }

    private void AddHandler(IInvocationOperation call)
    {
        foreach (var (method, at) in Roots.HandlersIn(call))
        {
            Link(start, method);
            if (method.IsAsync)
                _mistakes.Enqueue(
                    (start, Diagnostic.Create(Rules.Asynchrony, at.Syntax.GetLocation(), "This handler")));
        }
    }

    private void AddState(ITypeSymbol? machine)
    {
        if (Roots.StateOf(machine) is { } state)
            _states.Enqueue(state);
    }

    private void Link(ISymbol from, ISymbol? to)
    {
        if (to is not null && (ReferenceEquals(from, start) || IsInSource(from)) && IsInSource(to))
            _edges.Enqueue((from.OriginalDefinition, to.OriginalDefinition));

        static bool IsInSource(ISymbol symbol) => symbol.Locations.Any(location => location.IsInSource);
    }
}
