using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Raft.Specs.Tools.Site;

/// <summary>
/// Turns the repository's Markdown into the pages of the site. They keep their paths, so links between them need no
/// change. A source file that a page links to becomes a page too, so the site works wherever it is hosted.
/// </summary>
internal static partial class SitePages
{
    /// <summary>The page with the examples of the API reference.</summary>
    public const string Types = "Raft.Actors/docs/api-examples.md";

    /// <summary>The list of all pages of the manual.</summary>
    public const string Index = "Raft.Actors/docs/README.md";

    private const string Readme = "README.md", Home = "index.md";

    /// <summary>The texts for DocFX by their paths.</summary>
    /// <param name="pages">The Markdown files by their paths from the root.</param>
    /// <param name="read">Returns the text of another file, or the names in a folder; null if there is none.</param>
    public static Dictionary<string, string> Of(
        IReadOnlyDictionary<string, string> pages, Func<string, string?> read)
    {
        var site = new Dictionary<string, string> { ["manual/toc.yml"] = Sidebar(pages[Index]) };
        foreach (var (path, text) in pages)
            site[path == Readme ? Home : path] = Link().Replace(text, link => Moved(path, link)) + "\n";
        foreach (Match type in TypeSection().Matches(site[Types]))
        {
            // DocFX adds this to the type's own page.
            site[$"examples/{type.Groups["uid"].Value.Replace('`', '-')}.md"] =
                $"---\nuid: {type.Groups["uid"]}\nexample: [*content]\n---\n{type.Groups["code"]}\n";
        }

        site[Types] = TypeMark().Replace(
            site[Types], mark => $"[All members](xref:{Uri.EscapeDataString(mark.Groups[1].Value)})\n");
        return site;

        string Moved(string from, Match link)
        {
            var target = Resolve(from, link.Groups["file"].Value);
            if (link.Groups["image"].Success || (pages.ContainsKey(target) && target != Readme))
                return link.Value;
            if (target == Readme)
                return $"{link.Groups["text"]}(~/{Home}{link.Groups["anchor"]})";
            if (read(target) is not { } source)
                return link.Value;      // DocFX reports it
            var page = $"source/{target.Replace("/.", "/").TrimStart('.')}.md";
            site[page] = $"# {target}\n\n````{LanguageOf(target)}\n{source.TrimEnd()}\n````\n";
            return $"{link.Groups["text"]}(~/{page})";
        }
    }

    /// <summary>The paths of the images that a page shows.</summary>
    public static IEnumerable<string> ImagesOf(string path, string text) => Link().Matches(text)
        .Where(link => link.Groups["image"].Success).Select(link => Resolve(path, link.Groups["file"].Value));

    /// <summary>The manual's index is the sidebar: each heading begins a group of the links that follow it.</summary>
    private static string Sidebar(string index)
    {
        var toc = new StringBuilder($"- name: Overview\n  href: ../{Home}\n- name: Contents\n  href: ../{Index}\n");
        foreach (Match entry in IndexEntry().Matches(index))
        {
            var name = JsonSerializer.Serialize(entry.Groups["name"].Value.Replace('\n', ' ').Replace("`", ""));
            toc.Append(entry.Groups["page"] is { Success: true } page
                ? $"  - name: {name}\n    href: ../{Resolve(Index, page.Value)}\n"
                : $"- name: {name}\n  expanded: true\n  items:\n");
        }

        return toc.ToString();
    }

    private static string Resolve(string from, string link) =>
        new Uri(new Uri($"https://site/{from}"), link).AbsolutePath.Trim('/');

    private static string LanguageOf(string path) => Path.GetExtension(path) switch
    {
        ".cs" => "csharp",
        ".yaml" or ".yml" => "yaml",
        ".json" => "json",
        ".csproj" or ".props" or ".targets" => "xml",
        _ => "text",
    };

    [GeneratedRegex(@"(?<image>!)?(?<text>\[[^\[\]]*\])\((?<file>[^):#\s]+)(?<anchor>#[^)\s]*)?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?m)^## (?<name>.+)|^\* \[(?<name>[^\[\]]+)\]\((?<page>[^):#\s]+\.md)\)")]
    private static partial Regex IndexEntry();

    [GeneratedRegex(@"<!-- api: (\S+) -->")]
    private static partial Regex TypeMark();

    [GeneratedRegex(@"(?s)(?<code>```csharp\n((?!```).)*```)\s*<!-- api: (?<uid>\S+) -->")]
    private static partial Regex TypeSection();
}
