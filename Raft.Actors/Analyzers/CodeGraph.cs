using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Which code of one project uses which. A vertex is a method, a lambda, a member or a variable with what gives it
/// its value, a parameter with the functions passed to it, or a type, which stands for the initializers of its
/// instances. The compiler adds to it on many threads.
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
                foreach (var argument in call.Arguments.Where(one => Roots.IsFunction(one.Parameter?.Type)))
                    Roots.FunctionsIn(argument).ToList().ForEach(one => Link(argument.Parameter!, one.Function));
                break;
            case IObjectCreationOperation { Constructor: { } constructor }:
                Use(owner, operation, constructor);
                AddState(operation.Type);       // only here does a generic machine get the type of its state
                break;
            case IMemberReferenceOperation reference:
                Use(owner, reference, reference.Member);
                break;
            case ILocalReferenceOperation variable:
                Link(owner, variable.Local);
                break;
            case IParameterReferenceOperation given when Roots.IsFunction(given.Type):
                Link(owner, given.Parameter);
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
        var (open, parameters) = (new Stack<ISymbol>(Roots.TypesIn(_states, _declared)), new Stack<ISymbol>());
        for (open.Push(start); open.Count + parameters.Count > 0;)
        {
            var vertex = open.Count > 0 ? open.Pop() : parameters.Pop();
            // A handler that calls a method reaches its own arguments, and those of other callers do not count.
            if (vertex is IParameterSymbol && reached.Contains(vertex.ContainingSymbol))
                continue;
            foreach (var next in reached.Add(vertex) ? edges[vertex] : [])
                (next is IParameterSymbol ? parameters : open).Push(next);
        }

        foreach (var (_, warning) in _mistakes.Where(mistake => reached.Contains(mistake.Owner)))
            context.ReportDiagnostic(warning);
    }

    private static bool IsOfMachine(ISymbol member) => Roots.StateOf(member.ContainingType) is not null;

    private static string Show(ISymbol member) => member is IMethodSymbol { MethodKind: MethodKind.Constructor }
        ? $"new {member.ContainingType.Name}()"
        : $"{member.ContainingType?.Name}.{member.Name}";

    /// <summary>The vertex whose code has an operation, or null if the operation never runs.</summary>
    private ISymbol? OwnerOf(IOperation operation, ISymbol member)
    {
        ISymbol? assigned = null;
        for (var inner = operation; inner.Parent is { } outer; inner = outer)
        {
            switch (outer)
            {
                case INameOfOperation or IAttributeOperation: return null;
                case IAnonymousFunctionOperation lambda: return lambda.Symbol;
                case ILocalFunctionOperation local: return local.Symbol;
                case IArgumentOperation when Roots.IsInitialState(outer): return start;
                case IVariableDeclaratorOperation declared: assigned = declared.Symbol; break;
                case IAssignmentOperation { Target: IMemberReferenceOperation target } set when set.Value == inner:
                    assigned = target.Member;
                    break;
                default: break;
            }
        }

        // A machine's constructor is not replicated, but what it computes for the handlers counts.
        if (assigned is not null && member is IMethodSymbol { MethodKind: var kind }
            && (kind == MethodKind.StaticConstructor || (kind == MethodKind.Constructor && IsOfMachine(member))))
            return assigned;
        var owner = (member as IFieldSymbol)?.AssociatedSymbol ?? member;
        if (assigned is not ILocalSymbol)
            return owner;
        // A handler can capture a variable of a method that only sets the machine up.
        Link(owner, assigned);
        return assigned;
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
        if (member is IMethodSymbol || member.IsStatic || IsOfMachine(member))
            Link(owner, member);
        if (member is IMethodSymbol { MethodKind: MethodKind.Constructor })
            Link(owner, member.ContainingType);
    }

    private void AddHandler(IInvocationOperation call)
    {
        foreach (var (function, at) in Roots.HandlersIn(call))
        {
            Link(start, function);
            if (function is IMethodSymbol { IsAsync: true })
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
