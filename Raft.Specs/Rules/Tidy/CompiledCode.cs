using System.Collections.Concurrent;
using Mono.Cecil;

namespace Raft.Specs.Rules.Tidy;

/// <summary>The IL of one of our assemblies: its types, the files that they come from, and what they use.</summary>
/// <remarks>Cecil reads lazily and is not thread-safe, so the specs that use this class are one collection.</remarks>
internal sealed class CompiledCode
{
    private static readonly ConcurrentDictionary<string, CompiledCode> Loaded = new();

    private readonly SourceFiles _files;

    private CompiledCode(string assembly)
    {
        var path = Path.Combine(AppContext.BaseDirectory, assembly);
        Module = ModuleDefinition.ReadModule($"{path}.dll", new ReaderParameters { AssemblyResolver = new Ours() });
        _files = new SourceFiles($"{path}.pdb");
        Types = [.. Module.GetTypes().Where(type => FileOf(type) is not null)];
    }

    public static CompiledCode Library => Of("Raft.Actors");

    public static CompiledCode Host => Of("Raft.Host");

    /// <summary>All our assemblies beside the specs, and the specs.</summary>
    public static IEnumerable<CompiledCode> All => Directory.GetFiles(AppContext.BaseDirectory, "Raft.*.dll")
        .Select(file => Of(Path.GetFileNameWithoutExtension(file)));

    /// <summary>The assemblies that users get.</summary>
    public static IEnumerable<CompiledCode> Shipped =>
        All.Where(code => !code.Module.Name.StartsWith("Raft.Specs.", StringComparison.Ordinal));

    public ModuleDefinition Module { get; }

    /// <summary>The types that have a source file, including nested ones and closures.</summary>
    public IReadOnlyList<TypeDefinition> Types { get; }

    /// <summary>The string literals in the code.</summary>
    public HashSet<string> Literals =>
        [.. Types.SelectMany(type => type.Methods).SelectMany(Operands).OfType<string>()];

    public static CompiledCode Of(string assembly) => Loaded.GetOrAdd(assembly, name => new CompiledCode(name));

    /// <summary>The file of a type from the root of the repository, or null if it is generated or not ours.</summary>
    public static string? PathOf(TypeReference type) =>
        IsOurs(type) && type.Resolve() is { } known ? Of(known.Module.Assembly.Name.Name).FileOf(known) : null;

    public static bool IsOurs(TypeReference type) =>
        type is not (GenericParameter or ArrayType or FunctionPointerType)
        && type.Scope.Name.StartsWith("Raft.", StringComparison.Ordinal);

    /// <summary>The types, methods, fields and literals that the instructions of a method name.</summary>
    public static IEnumerable<object> Operands(MethodDefinition method) =>
        method.HasBody ? method.Body.Instructions.Select(one => one.Operand).OfType<object>() : [];

    /// <summary>The methods and fields that the code of a type uses.</summary>
    public static IEnumerable<MemberReference> MembersUsedBy(TypeDefinition type) =>
        type.Methods.SelectMany(Operands).OfType<MemberReference>().Where(used => used is not TypeReference);

    /// <summary>The types in the signatures and code of a type. A constant is copied, so it does not count.</summary>
    public static IEnumerable<TypeReference> TypesUsedBy(TypeDefinition type) => new IEnumerable<object?>[]
    {
        [type.BaseType], type.Interfaces.Select(one => one.InterfaceType), type.Fields.Select(one => one.FieldType),
        type.Methods.SelectMany(one => one.Parameters.Select(given => given.ParameterType).Append(one.ReturnType)),
        type.Methods.SelectMany(Operands),
    }.SelectMany(uses => uses).SelectMany(TypesIn).Distinct();

    /// <summary>The types of a file, or of a folder and those below it. There must be some.</summary>
    public List<TypeDefinition> In(string path)
    {
        var start = $"{Module.Assembly.Name.Name}/{path}";
        var types = Types.Where(type => FileOf(type)!.StartsWith(start, StringComparison.Ordinal)).ToList();
        return types.Count > 0 ? types : throw new InvalidOperationException($"{start} has no types");
    }

    private static IEnumerable<TypeReference> TypesIn(object? used) => used switch
    {
        GenericParameter or FunctionPointerType => [],
        GenericInstanceType generic => generic.GenericArguments.SelectMany(TypesIn).Append(generic.ElementType),
        TypeSpecification array => TypesIn(array.ElementType),
        TypeReference type => [type],
        GenericInstanceMethod generic => generic.GenericArguments.Append(generic.DeclaringType).SelectMany(TypesIn),
        MemberReference member => TypesIn(member.DeclaringType),
        _ => [],
    };

    private string? FileOf(TypeDefinition type) => type.IsNested ? FileOf(type.DeclaringType) : _files.Of(type);

    private sealed class Ours : BaseAssemblyResolver
    {
        public override AssemblyDefinition Resolve(AssemblyNameReference name) => Of(name.Name).Module.Assembly;
    }
}
