using System.Text.RegularExpressions;
using Raft.Specs.Rules.Tidy;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Rules.Docs;

/// <summary>The manual describes the present version, and the pages that the product refers to are in it.</summary>
public sealed partial class ManualSpecs
{
    private static readonly string[] AboutVersions =
    [
        "CHANGELOG.md", "Raft.Actors/docs/older-data.md", "Raft.Actors/docs/upgrade.md",
        "Raft.Specs/Released/README.md",
    ];

    [Fact]
    public void Past_versions_appear_only_in_the_changelog_and_on_the_pages_about_upgrades()
    {
        var present = typeof(ManualSpecs).Assembly.GetName().Version!.ToString(3);
        var past = Release.All.Select(release => $"{release.Version}").Except([present]).ToHashSet();

        var pages = Document.All().Where(page => Number().Matches(page.Text).Any(found => past.Contains(found.Value)));

        Assert.Equal(AboutVersions, pages.Select(page => page.Path).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_page_that_the_product_or_an_alert_names_exists()
    {
        var pages = Document.All().Select(page => Path.GetFileName(page.Path)).ToHashSet();
        var named = ((string[])[".cs", ".conf", ".yaml", ".sh"]).SelectMany(kind => Repository.Files("", kind))
            .Where(file => !file.Path.StartsWith("Raft.Specs/", StringComparison.Ordinal))
            .SelectMany(file => PageName().Matches(string.Join('\n', file.Lines))).Select(name => name.Value).ToList();

        Assert.NotEmpty(named);
        TidySpecs.Nothing(named.Except(pages));
    }

    [Fact]
    public void The_section_that_the_message_about_a_damaged_journal_names_exists() =>
        Assert.Contains("## A damaged disk", Document.At("Raft.Actors/docs/repairs.md").Text, StringComparison.Ordinal);

    // All parts of a number, so that an IP address is not taken for a version.
    [GeneratedRegex(@"\d+(\.\d+)+")]
    private static partial Regex Number();

    [GeneratedRegex(@"[\w-]+\.md\b")]
    private static partial Regex PageName();
}
