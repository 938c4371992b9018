using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Runtime.CompilerServices;
using TypeDefinition = Mono.Cecil.TypeDefinition;

namespace Raft.Specs.Rules.Tidy;

/// <summary>Finds the source file of a type in the portable PDB of its assembly.</summary>
internal sealed class SourceFiles(string pdb)
{
    // The record in which the compiler lists the files of a type without code, such as an interface.
    private static readonly Guid TypeDefinitionDocuments = new("932E74BC-DBA9-4478-8D46-0F32A7BAB3D3");

    private readonly MetadataReaderProvider _symbols =
        MetadataReaderProvider.FromPortablePdbImage([.. File.ReadAllBytes(pdb)]);

    private readonly Dictionary<TypeDefinition, string?> _found = [];

    private MetadataReader Reader => _symbols.GetMetadataReader();

    /// <summary>The path from the root of the repository, or null for a generated type.</summary>
    public string? Of(TypeDefinition type) => _found.TryGetValue(type, out var file)
        ? file
        : _found[type] = Documents(type).Where(one => !one.IsNil)
            .Select(one => Path.GetRelativePath(RootOfBuild(), Reader.GetString(Reader.GetDocument(one).Name)))
            .Select(path => path.Replace('\\', '/'))
            .FirstOrDefault(path => !path.Contains("/obj/", StringComparison.Ordinal));

    // The clone may have moved since it was built.
    private static string RootOfBuild([CallerFilePath] string self = "") => Path.GetFullPath($"{self}/../../../..");

    private IEnumerable<DocumentHandle> Documents(TypeDefinition type)
    {
        var ofCode = type.Methods.Select(method => Reader.GetMethodDebugInformation(
            MetadataTokens.MethodDefinitionHandle((int)method.MetadataToken.RID)).Document);
        var listed = Reader.GetCustomDebugInformation(MetadataTokens.TypeDefinitionHandle((int)type.MetadataToken.RID))
            .Select(Reader.GetCustomDebugInformation)
            .Where(record => Reader.GetGuid(record.Kind) == TypeDefinitionDocuments)
            .Select(record => Reader.GetBlobReader(record.Value).ReadCompressedInteger())
            .Select(MetadataTokens.DocumentHandle);
        return ofCode.Concat(listed).Concat(type.NestedTypes.SelectMany(Documents));
    }
}
