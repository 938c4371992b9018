using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Finds code that depends on the order of a hash table. It follows the items through LINQ, up to the operation that
/// uses their order, or to one that does not care.
/// </summary>
internal static class HashOrder
{
    private static readonly string[] Tables =
    [
        "HashSet", "Dictionary", "Hashtable", "ImmutableHashSet", "ImmutableDictionary", "IImmutableSet",
        "IImmutableDictionary", "FrozenSet", "FrozenDictionary", "ConcurrentDictionary", "ConcurrentBag",
    ];

    private static readonly string[] PassOn =
    [
        "AsEnumerable", "Append", "Cast", "Concat", "Distinct", "Except", "Intersect", "OfType", "Prepend", "Select",
        "SelectMany", "Union", "Where",
    ];

    private static readonly string[] Indifferent =
    [
        "All", "Any", "Average", "Contains", "Count", "GetValueOrDefault", "LongCount", "Max", "Min", "Order",
        "OrderBy", "OrderByDescending", "OrderDescending", "Single", "SingleOrDefault", "Sum", "TryAdd",
    ];

    /// <summary>The hash table whose order an operation uses, or null.</summary>
    public static ITypeSymbol? UsedBy(IOperation operation) => operation switch
    {
        IForEachLoopOperation loop => SourceOf(loop.Collection),
        ISpreadOperation spread when !HasOwnOrder(spread.Parent?.Type) => SourceOf(spread.Operand),
        IArgumentOperation { Parameter.ContainingSymbol: IMethodSymbol method } argument
            when IsSequence(argument.Parameter.Type) && UsesOrder(method) => SourceOf(argument.Value),
        _ => null,
    };

    /// <summary>What a method of the project does with a sequence is not known here.</summary>
    private static bool UsesOrder(IMethodSymbol method) =>
        method.DeclaringSyntaxReferences.IsEmpty && !PassOn.Contains(method.Name) && !Indifferent.Contains(method.Name)
        && !HasOwnOrder(method.ContainingType) && !HasOwnOrder(method.ReturnType);

    private static ITypeSymbol? SourceOf(IOperation? value, int depth = 0) => depth > Values.MaxDepth ? null
        : IsTable(value?.Type) ? value!.Type
        : value switch
        {
            IConversionOperation conversion => SourceOf(conversion.Operand, depth + 1),
            IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } part =>
                SourceOf(part.Instance, depth + 1),
            IInvocationOperation call when PassOn.Contains(call.TargetMethod.Name) && IsSequence(call.Type) =>
                call.Arguments.Where(one => IsSequence(one.Parameter?.Type))
                    .Select(one => SourceOf(one.Value, depth + 1)).FirstOrDefault(table => table is not null),
            ITranslatedQueryOperation query => SourceOf(query.Operation, depth + 1),
            ILocalReferenceOperation variable when IsSequence(variable.Type) =>
                SourceOf(Values.OnlyOneOf(variable), depth + 1),
            _ => null,
        };

    private static bool IsSequence(ITypeSymbol? type) => type is { TypeKind: TypeKind.Interface, Name: "IEnumerable" };

    private static bool IsTable(ITypeSymbol? type) => IsCollection(type) && Tables.Contains(type!.Name);

    private static bool IsCollection(ITypeSymbol? type) =>
        Mistakes.NameOf(type).StartsWith("System.Collections.", StringComparison.Ordinal);

    /// <summary>Whether a collection forgets the order in which it gets its items.</summary>
    private static bool HasOwnOrder(ITypeSymbol? type) => IsTable(type)
        || (IsCollection(type) && type!.Name.Contains("Sorted"))
        || Mistakes.NameOf(type) is Roots.Namespace + ".RaftMap" or Roots.Namespace + ".RaftSet";
}
