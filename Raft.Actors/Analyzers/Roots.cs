using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Finds what every node runs: handlers, the initial state, and initializers of state types.</summary>
internal static class Roots
{
    public const string Namespace = "Raft.Actors.Machines";
    public const string Machine = Namespace + ".RaftMachine";

    private const int MaxTypes = 10_000;

    /// <summary>Whether every node runs the handlers that a method registers, and what they may do.</summary>
    public static (bool IsReplicated, Access Access)? HandlersOf(IMethodSymbol method) => Mistakes.NameOf(method) switch
    {
        Machine + ".Command" or TableCode.Machine + ".Job" => (true, Access.Change),
        Machine + ".Query" => (true, Access.Read),
        _ when AddsConversion(method) => (true, Access.Read),
        Machine + ".OnGivenUp" or Machine + ".OnFailed" => (false, Access.Read),
        Machine + ".Effect" => (false, Access.None),
        _ => null,
    };

    /// <summary>Whether a method registers a successor's conversions.</summary>
    public static bool AddsConversion(IMethodSymbol method) =>
        Mistakes.NameOf(method) is Machine + ".Succeeds" or Namespace + ".RaftSuccession.Convert";

    /// <summary>The functions that a call registers.</summary>
    public static IEnumerable<(ISymbol Function, IOperation At)> HandlersIn(IInvocationOperation call) =>
        call.Arguments.Where(one => IsFunction(one.Parameter?.Type)).SelectMany(FunctionsIn);

    /// <summary>The lambdas, methods and variables with a function in a value, also in a wrapper's arguments.</summary>
    public static IEnumerable<(ISymbol Function, IOperation At)> FunctionsIn(IOperation? value) => value switch
    {
        null => [],
        IAnonymousFunctionOperation lambda => [(lambda.Symbol, lambda)],
        IMethodReferenceOperation group => [(group.Method, group)],
        ILocalReferenceOperation variable when IsFunction(variable.Type) => [(variable.Local, variable)],
        IParameterReferenceOperation given when IsFunction(given.Type) => [(given.Parameter, given)],
        IMemberReferenceOperation kept when IsFunction(kept.Type) => [(kept.Member, kept)],
        IInvocationOperation maker when IsFunction(maker.Type) =>
            [(maker.TargetMethod, maker), .. maker.ChildOperations.SelectMany(FunctionsIn)],
        _ => value.ChildOperations.SelectMany(FunctionsIn),
    };

    public static bool IsFunction(ITypeSymbol? type) => type?.TypeKind == TypeKind.Delegate;

    /// <summary>Whether an operation is the argument with a machine's initial state.</summary>
    public static bool IsInitialState(IOperation operation) =>
        operation is IArgumentOperation { Parent: IInvocationOperation { TargetMethod: var called } } argument
        && called.MethodKind == MethodKind.Constructor
        // A number or a text of a subclass may as well be a setting.
        && argument.Parameter?.OriginalDefinition.Type.SpecialType == SpecialType.None
        && SymbolEqualityComparer.Default.Equals(argument.Parameter.Type, StateOf(called.ContainingType));

    /// <summary>The type of a machine's state, or null for any other type.</summary>
    public static ITypeSymbol? StateOf(ITypeSymbol? type) => type switch
    {
        INamedTypeSymbol { Name: "RaftMachine", TypeArguments.Length: 1 } own when Mistakes.NameOf(own) == Machine =>
            own.TypeArguments[0],
        null => null,
        _ => StateOf(type.BaseType),
    };

    /// <summary>The project's types that some states can contain, except messages, which clients create.</summary>
    /// <param name="states">The types of the states.</param>
    /// <param name="declared">All types of the project.</param>
    public static IEnumerable<ISymbol> TypesIn(IEnumerable<ITypeSymbol> states, IEnumerable<INamedTypeSymbol> declared)
    {
        var subtypes = declared
            .SelectMany(type => type.Interfaces.Append(type.BaseType).OfType<ISymbol>().Select(above => (above, type)))
            .ToLookup(pair => pair.above.OriginalDefinition, pair => pair.type, SymbolEqualityComparer.Default);
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var open = new Stack<ITypeSymbol>(states);
        while (open.Count > 0 && seen.Count < MaxTypes)
        {
            if (open.Pop() is not INamedTypeSymbol type || !seen.Add(type))
                continue;
            var parts = type.TypeArguments.AsEnumerable();
            if (!type.DeclaringSyntaxReferences.IsEmpty && !IsMessage(type))
            {
                yield return type.OriginalDefinition;
                parts = parts.Concat(subtypes[type.OriginalDefinition]).Append(type.BaseType!).Concat(
                    type.OriginalDefinition.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic)
                        .Select(field => field.Type));
            }

            foreach (var part in parts)
                open.Push(part);
        }
    }

    private static bool IsMessage(INamedTypeSymbol type) => type.AllInterfaces.Any(
        contract => Mistakes.NameOf(contract) is Namespace + ".IRaftRequest" or Namespace + ".IRaftEffect");
}
