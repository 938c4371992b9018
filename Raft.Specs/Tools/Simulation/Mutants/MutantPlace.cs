using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>
/// The place of a mutant. It is found by syntax: spaces, comments and line ends do not matter, and a name may have
/// changed if it changed everywhere in the place. The replacement then has the new names too.
/// </summary>
/// <param name="Mutant">The mutant.</param>
/// <param name="Tree">The source that has the place.</param>
/// <param name="Span">The place in its text.</param>
/// <param name="Replacement">The code of the bug, with the names that the source has now.</param>
internal sealed record MutantPlace(Mutant Mutant, SyntaxTree Tree, TextSpan Span, string Replacement)
{
    /// <summary>The source's path, from the root.</summary>
    public string File => Tree.FilePath;

    /// <summary>Lists the types in some sources by their names, each with its tokens.</summary>
    public static ILookup<string, SourceType> TypesIn(IEnumerable<SyntaxTree> trees) => trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes(node => node is not BaseTypeDeclarationSyntax))
        .OfType<BaseTypeDeclarationSyntax>()
        .ToLookup(
            type => type.Identifier.ValueText,
            type => new SourceType(type.SyntaxTree, Tokens(type.ToString(), type.SpanStart)));

    /// <summary>Finds the place of a mutant.</summary>
    /// <param name="mutant">The mutant.</param>
    /// <param name="types">The types of the product.</param>
    /// <exception cref="InvalidOperationException">There is no such place, or there are several.</exception>
    public static MutantPlace Of(Mutant mutant, ILookup<string, SourceType> types)
    {
        var original = Tokens(mutant.Original);
        var best = types[mutant.Type].SelectMany(type => Matches(original, type))
            .GroupBy(match => match.Names.Count(name => name.Key != name.Value))
            .MinBy(group => group.Key)?.ToList() ?? [];
        if (best is not [var (tree, span, names)])
            throw new InvalidOperationException(
                $"the mutant '{mutant.Name}' is out of date: its place is in {mutant.Type} {best.Count} times");
        return new MutantPlace(
            mutant, tree, span, string.Concat(Tokens(mutant.Replacement).Select(token => Renamed(token, names))));
    }

    // Both sides are read in the same way, because the parser joins some tokens, such as the two of "..".
    private static SyntaxToken[] Tokens(string code, int start = 0) =>
        [.. SyntaxFactory.ParseTokens(code, 0, start).Where(token => !token.IsKind(SyntaxKind.EndOfFileToken))];

    private static IEnumerable<(SyntaxTree Tree, TextSpan Span, Dictionary<string, string> Names)> Matches(
        SyntaxToken[] original, SourceType type)
    {
        for (var at = 0; at + original.Length <= type.Tokens.Length; at++)
        {
            var source = type.Tokens.AsSpan(at, original.Length);
            if (NamesIn(original, source) is { } names)
                yield return (type.Tree, TextSpan.FromBounds(source[0].SpanStart, source[^1].Span.End), names);
        }
    }

    /// <summary>
    /// Returns the name in the source for each name of the original; null if the code differs in more than names, or
    /// if most names differ, because then it is other code.
    /// </summary>
    private static Dictionary<string, string>? NamesIn(SyntaxToken[] original, ReadOnlySpan<SyntaxToken> source)
    {
        var names = new Dictionary<string, string>();
        for (var i = 0; i < original.Length; i++)
        {
            var (expected, found) = (original[i].Text, source[i].Text);
            if (IsName(original[i]) && IsName(source[i]))
            {
                if (!names.TryAdd(expected, found) && names[expected] != found)
                    return null;
            }
            else if (expected != found)
                return null;
        }

        return names.Values.Distinct().Count() == names.Count
            && names.Count(name => name.Key != name.Value) * 2 <= names.Count ? names : null;
    }

    private static bool IsName(SyntaxToken token) => token.IsKind(SyntaxKind.IdentifierToken)
        && SyntaxFacts.GetContextualKeywordKind(token.Text) == SyntaxKind.None;

    private static string Renamed(SyntaxToken token, Dictionary<string, string> names) =>
        names.TryGetValue(token.Text, out var name)
            ? token.LeadingTrivia.ToFullString() + name + token.TrailingTrivia.ToFullString()
            : token.ToFullString();

    /// <summary>A type in a source.</summary>
    /// <param name="Tree">The source.</param>
    /// <param name="Tokens">The tokens of the type, with their places in the source.</param>
    public sealed record SourceType(SyntaxTree Tree, SyntaxToken[] Tokens);
}
