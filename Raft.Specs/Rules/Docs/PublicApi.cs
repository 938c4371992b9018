using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Rules.Docs;

/// <summary>The public API of an assembly, with one line for each type and member.</summary>
internal static class PublicApi
{
    private static readonly SymbolDisplayFormat OfMembers =
        Format(SymbolDisplayTypeQualificationStyle.NameAndContainingTypes);

    private static readonly SymbolDisplayFormat OfTypes =
        Format(SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces)
            .WithKindOptions(SymbolDisplayKindOptions.IncludeTypeKeyword);

    /// <summary>The lines, ordered by name. There is an empty line before each type.</summary>
    /// <param name="assembly">The name of the assembly.</param>
    public static IEnumerable<string> Of(string assembly)
    {
        var compilation = Compiler.Compile("Api");
        var symbol = compilation.SourceModule.ReferencedAssemblySymbols.Single(one => one.Name == assembly);
        return TypesIn(symbol.GlobalNamespace).OrderBy(type => type.ToDisplayString(), StringComparer.Ordinal)
            .SelectMany(type => (string[])["", Describe(type), .. MembersOf(type)]);
    }

    private static SymbolDisplayFormat Format(SymbolDisplayTypeQualificationStyle names) => new(
        typeQualificationStyle: names,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters
            | SymbolDisplayGenericsOptions.IncludeTypeConstraints,
        memberOptions: SymbolDisplayMemberOptions.IncludeContainingType | SymbolDisplayMemberOptions.IncludeType
            | SymbolDisplayMemberOptions.IncludeModifiers | SymbolDisplayMemberOptions.IncludeParameters
            | SymbolDisplayMemberOptions.IncludeConstantValue | SymbolDisplayMemberOptions.IncludeRef,
        parameterOptions: SymbolDisplayParameterOptions.IncludeName | SymbolDisplayParameterOptions.IncludeType
            | SymbolDisplayParameterOptions.IncludeDefaultValue | SymbolDisplayParameterOptions.IncludeModifiers
            | SymbolDisplayParameterOptions.IncludeExtensionThis,
        propertyStyle: SymbolDisplayPropertyStyle.ShowReadWriteDescriptor,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes
            | SymbolDisplayMiscellaneousOptions.AllowDefaultLiteral
            | SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol place) =>
        place.GetMembers().OfType<INamespaceOrTypeSymbol>().Where(IsOffered).SelectMany(
            one => one is INamedTypeSymbol type ? TypesIn(type).Prepend(type) : TypesIn(one));

    private static string Describe(INamedTypeSymbol type)
    {
        var bases = type.Interfaces.Where(one => one.Name != nameof(IEquatable<>))
            .Select(one => one.ToDisplayString(OfMembers));
        if (type is { TypeKind: TypeKind.Class, BaseType.SpecialType: not SpecialType.System_Object })
            bases = bases.Prepend(type.BaseType.ToDisplayString(OfMembers));
        var modifier = type switch
        {
            { TypeKind: not TypeKind.Class } => "",
            { IsStatic: true } => "static ",
            { IsAbstract: true } => "abstract ",
            { IsSealed: true } => "sealed ",
            _ => "",
        };
        return string.Join(" : ", new[] { modifier + type.ToDisplayString(OfTypes), string.Join(", ", bases) }
            .Where(part => part.Length > 0));
    }

    private static IEnumerable<string> MembersOf(INamedTypeSymbol type) => type.GetMembers()
        .Where(member => member is not INamedTypeSymbol && IsOffered(member) && !IsMadeByTheCompiler(member))
        .Select(member => (member.Name, Text: $"  {Access(member)}{member.ToDisplayString(OfMembers)}"))
        .OrderBy(member => member.Name, StringComparer.Ordinal).ThenBy(member => member.Text, StringComparer.Ordinal)
        .Select(member => member.Text);

    private static string Access(ISymbol member) =>
        member.DeclaredAccessibility == Accessibility.Public ? "" : "protected ";

    private static bool IsOffered(ISymbol symbol) => symbol is INamespaceSymbol
        || symbol.DeclaredAccessibility is Accessibility.Public
        || (symbol.DeclaredAccessibility is Accessibility.Protected or Accessibility.ProtectedOrInternal
            && symbol.ContainingType is { IsSealed: false });

    // Accessors belong to their property. Members that each record or enum has are left out.
    private static bool IsMadeByTheCompiler(ISymbol member) =>
        member is IMethodSymbol { AssociatedSymbol: not null } or IPropertySymbol { Name: "EqualityContract" }
            or IFieldSymbol { Name: "value__" }
        || member.IsImplicitlyDeclared
        || member.GetAttributes().Any(one => one.AttributeClass?.Name == nameof(CompilerGeneratedAttribute));
}
