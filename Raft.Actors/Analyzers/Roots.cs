using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Finds what every node runs: handlers, the initial state, and initializers of state types.</summary>
internal static class Roots
{
    public const string Namespace = "Raft.Actors.Machines";
    public const string Machine = Namespace + ".RaftMachine";

    private const int MaxTypes = 10_000;

    /// <summary>The lambdas and methods that a call registers for a command or a query.</summary>
    public static IEnumerable<(IMethodSymbol Method, IOperation At)> HandlersIn(IInvocationOperation call) =>
        call.TargetMethod.Name is "Command" or "Query" && Mistakes.NameOf(call.TargetMethod.ContainingType) == Machine
            ? FunctionsIn(call.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == 0))
            : [];

    /// <summary>Whether an operation is the argument with a machine's initial state.</summary>
    public static bool IsInitialState(IOperation operation) =>
        operation is IArgumentOperation { Parameter: { Ordinal: 0, ContainingSymbol: IMethodSymbol method } }
        && method.MethodKind == MethodKind.Constructor && Mistakes.NameOf(method.ContainingType) == Machine;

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

    /// <summary>It looks into the arguments of a wrapper, and into the initializer of a local variable.</summary>
    private static IEnumerable<(IMethodSymbol, IOperation)> FunctionsIn(IOperation? value, bool followsLocals = true) =>
        value switch
        {
            null => [],
            IAnonymousFunctionOperation lambda => [(lambda.Symbol, lambda)],
            IMethodReferenceOperation group => [(group.Method, group)],
            ILocalReferenceOperation { Type.TypeKind: TypeKind.Delegate } variable when followsLocals =>
                RootOf(variable).Descendants().OfType<IVariableDeclaratorOperation>()
                    .Where(declared => SymbolEqualityComparer.Default.Equals(declared.Symbol, variable.Local))
                    .SelectMany(declared => FunctionsIn(declared.Initializer, followsLocals: false)),
            _ => value.ChildOperations.SelectMany(part => FunctionsIn(part, followsLocals)),
        };

    private static IOperation RootOf(IOperation operation) =>
        operation.Parent is { } parent ? RootOf(parent) : operation;

    private static bool IsMessage(INamedTypeSymbol type) => type.AllInterfaces.Any(
        contract => Mistakes.NameOf(contract) is Namespace + ".IRaftRequest" or Namespace + ".IRaftEffect");
}
