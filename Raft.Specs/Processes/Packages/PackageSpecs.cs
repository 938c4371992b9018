using System.IO.Compression;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>The packages for users, packed from the output of this build.</summary>
[Collection("processes")]
public sealed class PackageSpecs : IDisposable
{
    private const string RelativeLink = @"\]\((?!https://|#)";

    private readonly PackedBuild _packages = new();

    public void Dispose() => _packages.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_library_depends_on_the_packages_of_Akka_and_contains_none_of_them()
    {
        using var package = await Pack("Raft.Actors", "RaftAkka.Actors");
        var nuspec = TextOf(package, "RaftAkka.Actors.nuspec");

        Assert.Equal(
            ["analyzers/dotnet/cs/Raft.Analyzers.dll", "lib/net11.0/Raft.Actors.dll"],
            NamesIn(package).Where(name => name.EndsWith(".dll")).Order());
        foreach (var name in new[] { "README.md", "icon.png", "lib/net11.0/Raft.Actors.xml" })
            Assert.Contains(name, NamesIn(package));
        Assert.DoesNotMatch(RelativeLink, TextOf(package, "README.md"));
        foreach (var akka in new[] { "Akka", "Akka.Cluster", "Akka.Coordination", "Akka.Persistence", "Akka.Remote" })
            Assert.Contains($"<dependency id=\"{akka}\" version=\"1.5.", nuspec, StringComparison.Ordinal);
        Assert.Contains("<license type=\"expression\">Apache-2.0</license>", nuspec, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(_packages.Folder, "*.snupkg"));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_host_is_a_tool_with_the_name_raft_and_contains_the_configuration_of_the_demo()
    {
        using var package = await Pack("Raft.Host", "RaftAkka.Host");
        var tool = TextOf(package, "tools/net11.0/any/DotnetToolSettings.xml");

        Assert.Contains("<Command Name=\"raft\" EntryPoint=\"Raft.Host.dll\"", tool, StringComparison.Ordinal);
        Assert.Contains("tools/net11.0/any/hocon/three.conf", NamesIn(package));
        Assert.Contains("tools/net11.0/any/LICENSE", NamesIn(package));
        var notices = TextOf(package, "tools/net11.0/any/THIRD-PARTY-NOTICES.txt");
        using var contents = JsonDocument.Parse(TextOf(package, "tools/net11.0/any/Raft.Host.deps.json"));
        var parts = contents.RootElement.GetProperty("targets").EnumerateObject().Single().Value;
        Assert.All(
            contents.RootElement.GetProperty("libraries").EnumerateObject()
                .Where(one => one.Value.GetProperty("type").GetString() == "package"
                    && parts.GetProperty(one.Name).EnumerateObject().Any(part => part.Name != "dependencies")),
            one => Assert.Contains($"\n{one.Name.Replace('/', ' ')} (", notices, StringComparison.Ordinal));
        foreach (var text in new[] { "Apache License", "Permission is hereby granted", "Redistribution and use" })
            Assert.Contains(text, notices, StringComparison.Ordinal);
        Assert.Contains("`Raft.Host/docs/http.md` in the", TextOf(package, "README.md"), StringComparison.Ordinal);
        Assert.DoesNotMatch(RelativeLink, TextOf(package, "README.md"));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_test_kit_pins_the_library_and_its_readme_links_to_the_repository()
    {
        const string repository = "https://example.com/raft";
        var version = typeof(PackageSpecs).Assembly.GetName().Version!.ToString(3);

        using var package = await Pack("Raft.Specs/TestKit", "RaftAkka.TestKit", $"-p:RepositoryUrl={repository}");

        Assert.Equal(["lib/net11.0/Raft.TestKit.dll"], NamesIn(package).Where(name => name.EndsWith(".dll")));
        var readme = TextOf(package, "README.md");
        Assert.Contains($"]({repository}/blob/v{version}/README.md#", readme, StringComparison.Ordinal);
        Assert.DoesNotMatch(RelativeLink, readme);
        Assert.Contains(
            $"<dependency id=\"RaftAkka.Actors\" version=\"[{version}]\"",
            TextOf(package, "RaftAkka.TestKit.nuspec"),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Persistence")]
    [InlineData("AspNetCore")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_package_that_uses_internals_pins_the_library(string name)
    {
        var version = typeof(PackageSpecs).Assembly.GetName().Version!.ToString(3);

        using var package = await Pack($"Raft.Actors/{name}", $"RaftAkka.{name}");

        Assert.Contains(
            $"<dependency id=\"RaftAkka.Actors\" version=\"[{version}]\"",
            TextOf(package, $"RaftAkka.{name}.nuspec"), StringComparison.Ordinal);
    }

    private async Task<ZipArchive> Pack(string project, string id, params string[] options)
    {
        await _packages.Pack(project, options);
        return ZipFile.OpenRead(Directory.GetFiles(_packages.Folder, $"{id}.*.nupkg").Single());
    }

    private static IEnumerable<string> NamesIn(ZipArchive package) => package.Entries.Select(entry => entry.FullName);

    private static string TextOf(ZipArchive package, string name)
    {
        using var reader = new StreamReader(package.GetEntry(name)!.Open());
        return reader.ReadToEnd();
    }
}
