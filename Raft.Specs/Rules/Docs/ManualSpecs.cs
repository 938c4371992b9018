using System.Diagnostics;
using System.Text.RegularExpressions;
using Raft.Specs.Rules.Tidy;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Rules.Docs;

/// <summary>The manual describes the present version, and the pages that others refer to stay in it.</summary>
public sealed partial class ManualSpecs
{
    private static readonly string[] AboutVersions =
        ["CHANGELOG.md", "Raft.Actors/docs/older-data.md", "Raft.Actors/docs/upgrade.md"];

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

    [Theory]
    [InlineData("Raft.Host/docs/operate.md", "Install")]
    [InlineData("Raft.Host/docs/operate.md", "A damaged disk")]
    [InlineData("Raft.Host/docs/operate.md", "Two histories")]
    [InlineData("Raft.Host/docs/migrate.md", "Large revisions")]
    [InlineData("Raft.Actors/docs/upgrade.md", "Large revisions")]
    [InlineData("Raft.Actors/docs/repairs.md", "A damaged disk")]
    [InlineData("Raft.Actors/docs/repairs.md", "Two histories")]
    public void A_section_that_a_released_message_names_can_still_be_found(string page, string section) =>
        Assert.Contains(section, Document.At(page).Text, StringComparison.Ordinal);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Every_page_of_the_last_release_still_exists()
    {
        var start = new ProcessStartInfo("git", ["ls-tree", "-r", "--name-only", Release.Last.Commit!])
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
        };
        using var git = Process.Start(start)!;
        var pages = (await git.StandardOutput.ReadToEndAsync()).Split('\n')
            .Where(path => path.EndsWith(".md", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(pages);
        TidySpecs.Nothing(pages.Where(path => !File.Exists(Path.Combine(Repository.Root, path))));
    }

    // All parts of a number, so that an IP address is not taken for a version.
    [GeneratedRegex(@"\d+(\.\d+)+")]
    private static partial Regex Number();

    [GeneratedRegex(@"[\w-]+\.md\b")]
    private static partial Regex PageName();
}
