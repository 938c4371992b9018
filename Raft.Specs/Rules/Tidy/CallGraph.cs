using Mono.Cecil;

namespace Raft.Specs.Rules.Tidy;

/// <summary>
/// All our methods that the methods of some types can reach. An object that this code creates counts with all its
/// virtual methods. What the code is given behind an interface or a delegate does not: that is how effects get in.
/// </summary>
internal sealed class CallGraph
{
    private readonly Dictionary<MethodDefinition, MethodDefinition?> _callers = [];

    /// <param name="roots">The types.</param>
    /// <param name="borders">Parts of paths. Calls into these files are not followed.</param>
    public CallGraph(IEnumerable<TypeDefinition> roots, string[] borders)
    {
        var open = new Queue<MethodDefinition>(
            roots.SelectMany(type => type.Methods).Where(method => _callers.TryAdd(method, null)));
        while (open.TryDequeue(out var method))
        {
            foreach (var next in CalledBy(method).Where(next => IsInside(next) && _callers.TryAdd(next, method)))
                open.Enqueue(next);
        }

        bool IsInside(MethodDefinition next) => !borders.Any((CompiledCode.PathOf(next.DeclaringType) ?? "").Contains);
    }

    /// <summary>Each use of a method or field of .NET or of a package, as in <c>System.DateTime::get_Now</c>.</summary>
    public IEnumerable<(MethodDefinition By, string Member)> ForeignUses =>
        from method in _callers.Keys
        from used in CompiledCode.Operands(method).OfType<MemberReference>()
        where used is not TypeReference && !CompiledCode.IsOurs(used.DeclaringType)
        let count = used is MethodReference { Name: ".ctor" } constructor ? $"/{constructor.Parameters.Count}" : ""
        select (method, $"{used.DeclaringType.GetElementType().FullName}::{used.Name}{count}");

    /// <summary>The calls that lead to a method.</summary>
    public string PathTo(MethodDefinition method) =>
        $"{(_callers[method] is { } caller ? $"{PathTo(caller)} -> " : "")}{method.DeclaringType.Name}.{method.Name}";

    private static IEnumerable<MethodDefinition> CalledBy(MethodDefinition method)
    {
        foreach (var used in CompiledCode.Operands(method).OfType<MemberReference>())
        {
            if (used is TypeReference || !CompiledCode.IsOurs(used.DeclaringType))
                continue;
            var type = used.DeclaringType.Resolve();
            // The state of an async method is a struct, which has no constructor.
            var isCreated = used.Name == ".ctor" || type.IsValueType;
            foreach (var implied in type.Methods.Where(one => one.Name == ".cctor" || (isCreated && one.IsVirtual)))
                yield return implied;
            if (used is MethodReference called)
                yield return called.Resolve();
        }
    }
}
