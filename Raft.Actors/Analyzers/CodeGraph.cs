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
/// <param name="start">The vertex of the initial states, and of mistakes that need no way to them.</param>
internal sealed class CodeGraph(ISymbol start)
{
    private readonly ConcurrentQueue<(ISymbol From, ISymbol To)> _edges = new();
    private readonly ConcurrentQueue<(ISymbol Function, bool IsReplicated, Access Access)> _handlers = new();
    private readonly ConcurrentQueue<ISymbol> _conversions = new(), _ofTables = new(), _migrations = new();
    private readonly ConcurrentQueue<
        (ISymbol Owner, DiagnosticDescriptor Rule, Location At, string Name, ISymbol? Suspect)> _mistakes = new();

    private readonly ConcurrentQueue<(ISymbol Owner, Access Needed, Location At, string Name)> _accesses = new();

    // Some warnings depend on other code: a method that returns a copy, or a static member that some code changes.
    private readonly ConcurrentQueue<ISymbol> _confirmed = new();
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
        if (TableCode.ChangedBy(operation) is { } kept)
            Warn(owner, Rules.StaticState, operation, kept.Name);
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
                if (reference.Member.IsStatic && (Values.IsWritten(reference) || Mistakes.IsChanged(reference)))
                    _confirmed.Enqueue(reference.Member.OriginalDefinition);
                break;
            case ILocalReferenceOperation variable:
                Link(owner, variable.Local);
                break;
            case IParameterReferenceOperation given when Roots.IsFunction(given.Type):
                Link(owner, given.Parameter);
                break;
            case IReturnOperation { ReturnedValue: var result }:
                if (!Values.IsReceiver(result))
                    _confirmed.Enqueue(owner.OriginalDefinition);
                break;
            default:
                if (OperatorOf(operation) is { } method)
                    Use(owner, operation, method);
                else if (HashOrder.UsedBy(operation) is { } table)
                    Warn(owner, Rules.Order, (operation as IForEachLoopOperation)?.Collection ?? operation, table.Name);
                break;
        }
    }

    /// <summary>Reports the mistakes in the code that the handlers reach.</summary>
    public void Report(CompilationAnalysisContext context)
    {
        var edges = _edges.ToLookup(edge => edge.From, edge => edge.To, SymbolEqualityComparer.Default);
        var confirmed = new HashSet<ISymbol>(_confirmed, SymbolEqualityComparer.Default);
        var replicated = Reach(edges, _handlers.Where(one => one.IsReplicated).Select(one => one.Function)
            .Concat(Roots.TypesIn(_states, _declared)).Append(start));
        var (converting, ofTables) = (Reach(edges, _conversions), Reach(edges, _ofTables));
        var migrating = Reach(edges, _migrations);
        foreach (var (owner, broken, at, name, suspect) in _mistakes)
        {
            if (suspect is not null && !confirmed.Contains(suspect))
                continue;
            if (replicated.Contains(owner))
                context.ReportDiagnostic(
                    Diagnostic.Create(converting.Contains(owner) ? Rules.InConversion(broken) : broken, at, name));
            else if (ofTables.Contains(owner) && !TableCode.IsCaptured(owner) && Rules.InTables(broken) is { } advised)
                context.ReportDiagnostic(Diagnostic.Create(advised, at, name));
            else if (migrating.Contains(owner) && broken.Equals(Rules.TimeZone))
                context.ReportDiagnostic(Diagnostic.Create(broken, at, name));
        }

        foreach (var allowed in new[] { Access.Read, Access.None })
        {
            var rule = allowed == Access.Read ? Rules.OnlyInCommands : Rules.NotInEffects;
            var reached = Reach(edges, _handlers.Where(one => one.Access == allowed).Select(one => one.Function));
            foreach (var use in _accesses.Where(use => use.Needed > allowed && reached.Contains(use.Owner)))
                context.ReportDiagnostic(Diagnostic.Create(rule, use.At, use.Name));
        }
    }

    private static HashSet<ISymbol> Reach(ILookup<ISymbol, ISymbol> edges, IEnumerable<ISymbol> roots)
    {
        var reached = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var (open, parameters) = (new Stack<ISymbol>(), new Stack<ISymbol>());
        for (Push(roots); open.Count + parameters.Count > 0;)
        {
            var vertex = open.Count > 0 ? open.Pop() : parameters.Pop();
            // A handler that calls a method reaches its own arguments, and those of other callers do not count.
            if ((vertex is not IParameterSymbol || !reached.Contains(vertex.ContainingSymbol)) && reached.Add(vertex))
                Push(edges[vertex]);
        }

        return reached;

        void Push(IEnumerable<ISymbol> vertices)
        {
            foreach (var next in vertices)
                (next is IParameterSymbol ? parameters : open).Push(next);
        }
    }

    private static IMethodSymbol? OperatorOf(IOperation operation) => operation switch
    {
        IConversionOperation conversion => conversion.OperatorMethod,
        IBinaryOperation binary => binary.OperatorMethod,
        IUnaryOperation unary => unary.OperatorMethod,
        ICompoundAssignmentOperation compound => compound.OperatorMethod,
        IIncrementOrDecrementOperation step => step.OperatorMethod,
        _ => null,
    };

    /// <summary>The member whose other code must confirm a warning, or null. Other projects' code is unknown.</summary>
    private static ISymbol? SuspectOf(DiagnosticDescriptor rule, ISymbol member) =>
        !member.OriginalDefinition.DeclaringSyntaxReferences.IsEmpty && (rule.Equals(Rules.Discarded)
            ? member is { IsAbstract: false, IsVirtual: false, IsOverride: false }
            : rule.Equals(Rules.StaticState) && (member is IFieldSymbol || IsAutomatic(member))
                && ((member as IPropertySymbol)?.SetMethod ?? member).DeclaredAccessibility == Accessibility.Private)
            ? member.OriginalDefinition
            : null;

    private static bool IsAutomatic(ISymbol property) => property.ContainingType.GetMembers().OfType<IFieldSymbol>()
        .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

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
            Warn(owner, rule, use, Show(member), SuspectOf(rule, member));
        if (Mistakes.AccessOf(use, member) is > Access.None and var needed)
            _accesses.Enqueue((owner, needed, use.Syntax.GetLocation(), member.Name));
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

    private void Warn(ISymbol owner, DiagnosticDescriptor rule, IOperation at, string name, ISymbol? suspect = null) =>
        _mistakes.Enqueue((owner, rule, at.Syntax.GetLocation(), name, suspect));

    private void AddHandler(IInvocationOperation call)
    {
        // Any node converts rows, so their time zones must make no difference.
        if (Mistakes.NameOf(call.TargetMethod) == TableCode.Machine + ".Migrate")
            Roots.HandlersIn(call).ToList().ForEach(one => _migrations.Enqueue(one.Function.OriginalDefinition));
        if (Roots.HandlersOf(call.TargetMethod) is not var (isReplicated, access))
            return;
        var hasTables = TableCode.IsMachine(call.Instance?.Type);
        foreach (var (function, at) in Roots.HandlersIn(call))
        {
            _handlers.Enqueue((function.OriginalDefinition, isReplicated && !hasTables, access));
            if (hasTables && access != Access.None)
                _ofTables.Enqueue(function.OriginalDefinition);
            if (Roots.AddsConversion(call.TargetMethod))
                _conversions.Enqueue(function.OriginalDefinition);
            if (isReplicated && function is IMethodSymbol { IsAsync: true })
                Warn(hasTables ? function.OriginalDefinition : start, Rules.Asynchrony, at, "This handler");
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
