using System.Globalization;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>
/// Puts many mutants into one source. The body of a changed member gets a branch for each of its mutants and one for
/// the original code; a number selects the branch. So the core is compiled once, and not once per mutant.
/// </summary>
internal static class MutantRewriter
{
    /// <summary>
    /// The source of the number; 0 selects the original code. Each run has its own number on all its threads, because
    /// mutants run at the same time.
    /// </summary>
    public const string SwitchSource = """
        public static class MutantSwitch
        {
            private static readonly System.Threading.AsyncLocal<int> Chosen = new();
            public static int Now => Chosen.Value;
            public static void Set(int mutant) => Chosen.Value = mutant;
        }
        """;

    /// <summary>Rewrites a source.</summary>
    /// <param name="tree">The original source.</param>
    /// <param name="mutants">The places of the mutants in this source, with their numbers, from 1.</param>
    /// <param name="woven">
    /// Gets the numbers of the mutants that are in the result. The others change more than the body of one member.
    /// </param>
    public static string Weave(
        SyntaxTree tree, IEnumerable<(int Number, MutantPlace Place)> mutants, ICollection<int> woven)
    {
        var text = tree.GetText().ToString();
        var root = tree.GetRoot();
        var members = mutants
            .Select(one => (one.Number, one.Place, Body: BodyAround(root, one.Place.Span)))
            .Where(one => one.Body is not null)
            .GroupBy(one => one.Body!)
            .OrderByDescending(member => member.Key.SpanStart);
        foreach (var member in members)
        {
            var body = Body.Of(member.Key);
            var branches = new StringBuilder();
            foreach (var (number, place, _) in member)
            {
                var changed = text[body.Inside.Start..place.Span.Start] + place.Replacement
                    + text[place.Span.End..body.Inside.End];
                if (body.Statements(changed) is not { } statements)
                    continue;
                // An error of the compiler then names the mutant instead of the file.
                branches.Append(CultureInfo.InvariantCulture, $$"""
                    if (global::MutantSwitch.Now == {{number}}) {
                    #line 1 "{{place.Mutant.Name}}"
                    {{statements}}
                    #line default
                    } else

                    """);
                woven.Add(number);
            }

            var healthy = body.Statements(text[body.Inside.Start..body.Inside.End]);
            text = text[..body.Whole.Start] + body.Wrap($"{{ {branches} {{ {healthy}\n}} }}") + text[body.Whole.End..];
        }

        return text;
    }

    /// <summary>The body of the member that contains the whole place, or null.</summary>
    private static SyntaxNode? BodyAround(SyntaxNode root, TextSpan place) => root.FindToken(place.Start).Parent!
        .AncestorsAndSelf()
        .FirstOrDefault(node => node is BlockSyntax or ArrowExpressionClauseSyntax
            && node.Parent is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or BasePropertyDeclarationSyntax
            && Body.Of(node).Inside.Contains(place));

    /// <summary>The text of a body: between its braces, or between its arrow and its semicolon.</summary>
    private sealed record Body(TextSpan Whole, TextSpan Inside, bool IsArrow, bool IsProperty, bool GivesNothing)
    {
        public static Body Of(SyntaxNode node)
        {
            if (node is BlockSyntax block)
                return new Body(
                    block.Span, TextSpan.FromBounds(block.OpenBraceToken.Span.End, block.CloseBraceToken.SpanStart),
                    false, false, false);
            var end = node.Parent!.GetLastToken().FullSpan.End;
            var givesNothing = node.Parent is ConstructorDeclarationSyntax
                or MethodDeclarationSyntax { ReturnType: PredefinedTypeSyntax { Keyword.ValueText: "void" } }
                or AccessorDeclarationSyntax { Keyword.ValueText: not "get" };
            return new Body(
                TextSpan.FromBounds(node.SpanStart, end),
                TextSpan.FromBounds(((ArrowExpressionClauseSyntax)node).ArrowToken.Span.End, end),
                true, node.Parent is BasePropertyDeclarationSyntax, givesNothing);
        }

        /// <summary>The text as statements, or null if a mutant removed the semicolon of an arrow.</summary>
        public string? Statements(string inside)
        {
            if (!IsArrow)
                return inside;
            var expression = inside.Trim();
            if (!expression.EndsWith(';'))
                return null;
            return GivesNothing || expression.StartsWith("throw ", StringComparison.Ordinal)
                ? expression
                : "return " + expression;
        }

        public string Wrap(string block) => IsProperty ? $"{{ get {block} }}\n" : block + "\n";
    }
}
