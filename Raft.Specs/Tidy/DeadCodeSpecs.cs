using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Specs.Tidy;

/// <summary>Nothing stays in the product that nothing uses.</summary>
public sealed partial class DeadCodeSpecs
{
    private static readonly string[] Products = ["Raft.Actors/", "Raft.Host/", "Raft.Specs/TestKit/"];

    /// <summary>The compiler finds unused private members. This finds the others, and whole files.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Every_type_and_member_is_used()
    {
        var roots = new[] { "Raft.Actors", "Raft.Host", "Raft.Specs" }
            .SelectMany(project => Repository.Files(project, ".cs"))
            .Select(file => (file.Path, Root: CSharpSyntaxTree.ParseText(string.Join('\n', file.Lines)).GetRoot()))
            .ToList();
        // A configuration names classes, and comments do not count.
        var words = roots.SelectMany(file => file.Root.DescendantTokens()).Select(token => token.Text)
            .Concat(Repository.Files("Raft.Host", ".conf").Concat(Repository.Files("Raft.Actors", ".conf"))
                .SelectMany(file => file.Lines).Where(line => !line.TrimStart().StartsWith('#')))
            .SelectMany(text => Word().Matches(text)).CountBy(word => word.Value).ToDictionary();
        // What released versions offered stays, also if only users use it.
        var offered = Directory.GetFiles(
                Path.Combine(Repository.Root, "Raft.Specs"), "*.api.txt", SearchOption.AllDirectories)
            .SelectMany(File.ReadAllLines).SelectMany(line => Word().Matches(line)).Select(word => word.Value)
            .ToHashSet();
        var declared = roots.Where(file => Products.Any(file.Path.StartsWith))
            .Where(file => !file.Path.StartsWith("Raft.Actors/samples/"))
            .SelectMany(file => file.Root.DescendantNodes().OfType<MemberDeclarationSyntax>()
                .SelectMany(NamesOf).Select(name => (name, file.Path)))
            .ToLookup(one => one.name, one => one.Path);

        Assert.True(declared.Count > 3000, $"only {declared.Count} names were found");
        var unused = declared.Where(name => words[name.Key] <= name.Count() && !offered.Contains(name.Key))
            .Select(name => $"{name.Key} in {string.Join(", ", name)}");
        Assert.Equal("", string.Join('\n', unused));
    }

    [Fact]
    public void Every_setting_of_the_program_is_read()
    {
        var code = string.Join('\n', Repository.Files("Raft.Host", ".cs").SelectMany(file => file.Lines));
        var settings = Settings.Of("Raft.Host").Where(setting => setting.Path.StartsWith("host.")).ToList();

        Assert.True(settings.Count > 40, $"only {settings.Count} settings were found");
        Assert.DoesNotContain(settings, setting => !IsRead($"raft.{setting.Path}"));

        // Some names are put together from their section and their last word.
        bool IsRead(string name) => Has(name)
            || (Has(name[..name.LastIndexOf('.')]) && Regex.IsMatch(code, $"[.\"]{name.Split('.')[^1]}\""));

        bool Has(string name) => code.Contains($"\"{name}\"", StringComparison.Ordinal);
    }

    // The framework calls overrides, and the members of its interfaces.
    private static IEnumerable<string> NamesOf(MemberDeclarationSyntax member) => member switch
    {
        _ when member.Modifiers.Any(SyntaxKind.OverrideKeyword) => [],
        // Nothing names a class of extension methods.
        ClassDeclarationSyntax type when type.Modifiers.Any(SyntaxKind.StaticKeyword) => [],
        BaseTypeDeclarationSyntax type => [type.Identifier.Text],
        DelegateDeclarationSyntax type => [type.Identifier.Text],
        FieldDeclarationSyntax field => field.Declaration.Variables.Select(one => one.Identifier.Text),
        _ when member.Parent is BaseTypeDeclarationSyntax { BaseList: not null }
            && member.Modifiers.Any(SyntaxKind.PublicKeyword) => [],
        // The compiler uses it in the text of a record.
        MethodDeclarationSyntax { Identifier.Text: "PrintMembers" } => [],
        MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null } method => [method.Identifier.Text],
        PropertyDeclarationSyntax { ExplicitInterfaceSpecifier: null } property => [property.Identifier.Text],
        _ => [],
    };

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
