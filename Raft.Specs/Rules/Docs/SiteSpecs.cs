using Raft.Specs.Rules.Tidy;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Site;

namespace Raft.Specs.Rules.Docs;

/// <summary>The web site of <c>./raft docs</c>.</summary>
public sealed class SiteSpecs
{
    [Fact]
    public void Links_lead_to_the_home_page_and_to_pages_with_the_source()
    {
        var site = SitePages.Of(
            new Dictionary<string, string>
            {
                ["README.md"] = "# Home",
                [SitePages.Index] = "## Start\n* [A\nguide](../../a/b.md)\n* [Web](https://a.b/c.md)",
                ["a/b.md"] = "[home](../README.md#top) [code](c/D.cs) [page](b.md) ![picture](e.png) [gone](F.cs)",
                [SitePages.Types] = "",
            },
            path => path == "a/c/D.cs" ? "class D;" : null);

        Assert.Equal(
            "[home](~/index.md#top) [code](~/source/a/c/D.cs.md) [page](b.md) ![picture](e.png) [gone](F.cs)\n",
            site["a/b.md"]);
        Assert.Contains("csharp\nclass D;\n", site["source/a/c/D.cs.md"], StringComparison.Ordinal);
        Assert.EndsWith(
            "- name: \"Start\"\n  expanded: true\n  items:\n  - name: \"A guide\"\n    href: ../a/b.md\n",
            site["manual/toc.yml"], StringComparison.Ordinal);
    }

    [Fact]
    public void Each_type_of_the_first_day_has_an_example_and_each_guide_is_in_the_sidebar()
    {
        var pages = Document.All().ToDictionary(page => page.Path, page => page.Text);

        var site = SitePages.Of(pages, _ => "");

        Assert.Equal(16, site.Keys.Count(path => path.StartsWith("examples/", StringComparison.Ordinal)));
        TidySpecs.Nothing(pages.Keys.Where(path => path.Contains("/docs/", StringComparison.Ordinal)
            && !site["manual/toc.yml"].Contains(path, StringComparison.Ordinal)));
    }

    /// <summary>DocFX fails on a link, an anchor or a reference to a type that leads nowhere.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_site_builds_with_its_search_and_without_the_types_of_the_program()
    {
        await PackedBuild.Dotnet(Repository.Root, typeof(Tools.Program).Assembly.Location, "docs");

        var site = Path.Combine(Repository.Root, "artifacts", "site");
        Assert.Contains("api/Raft.Actors.RaftGroup.html", await File.ReadAllTextAsync($"{site}/index.json"));
        Assert.Contains("MapGet", await File.ReadAllTextAsync($"{site}/api/Raft.Actors.RaftGroup.html"));
        Assert.Contains("OnGivenUp", await File.ReadAllTextAsync($"{site}/api/Raft.Actors.Machines.RaftMachine.html"));
        Assert.Empty(Directory.GetFiles($"{site}/api", "Raft.Host.*"));
    }
}
