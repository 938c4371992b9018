using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Tools.Site;

/// <summary><c>docs</c>: builds the web site with DocFX. A link that leads nowhere fails it.</summary>
internal static class DocsVerb
{
    public static ToolVerb Create()
    {
        var verb = ToolVerb.Listed("docs", "raft docs", "raft docs --serve");
        var serve = verb.Flag("--serve", "Then serve the site at http://localhost:8080");
        return verb.Runs(async line =>
        {
            var artifacts = Path.Combine(Repository.Root, "artifacts");
            var (source, site) = (Path.Combine(artifacts, "site-source"), Path.Combine(artifacts, "site"));
            foreach (var old in new[] { source, site }.Where(Directory.Exists))
                Directory.Delete(old, recursive: true);
            Prepare(source);
            if (!await Dotnet("tool", "restore")
                || !await Dotnet("docfx", Path.Combine(source, "docfx.json"), "--warningsAsErrors"))
                return 1;
            Console.WriteLine(site);
            return !serve(line) || await Dotnet("docfx", "serve", site) ? 0 : 1;
        });
    }

    /// <summary>Writes what DocFX reads. The reference comes from the libraries that this program runs with.</summary>
    private static void Prepare(string source)
    {
        var built = AppContext.BaseDirectory;
        var pages = Repository.Files("", ".md").ToDictionary(page => page.Path, page => string.Join('\n', page.Lines));
        foreach (var (path, text) in SitePages.Of(pages, ReadSource))
            File.WriteAllText(Place(path), text);
        foreach (var image in pages.SelectMany(page => SitePages.ImagesOf(page.Key, page.Value)).Distinct())
            File.Copy(Path.Combine(Repository.Root, image), Place(image));
        File.Copy(Path.Combine(Repository.Root, "Raft.Actors", "icon.png"), Place("icon.png"));
        foreach (var path in new[] { "docfx.json", "toc.yml", "theme/public/main.css" })
            File.Copy($"{Repository.Root}/Raft.Specs/Tools/Site/Files/{Path.GetFileName(path)}", Place(path));
        foreach (var file in Release.Packages.Select(name => $"{name}.xml"))
            File.Copy(Path.Combine(built, file), Place($"libraries/{file}"));
        // DocFX finds the assemblies of .NET itself, and looks for all others beside the libraries.
        var web = Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Builder.WebApplication).Assembly.Location)!;
        foreach (var file in Directory.GetFiles(web, "*.dll").Concat(Directory.GetFiles(built, "*.dll")))
            File.Copy(file, Place($"libraries/{Path.GetFileName(file)}"), overwrite: true);

        string Place(string path) => Path.Combine(
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(source, path))!).FullName,
            Path.GetFileName(path));
    }

    private static string? ReadSource(string path)
    {
        var file = Path.Combine(Repository.Root, path);
        return Directory.Exists(file)
            ? string.Join('\n', Directory.GetFileSystemEntries(file).Select(Path.GetFileName).Order())
            : File.Exists(file) ? File.ReadAllText(file) : null;
    }

    private static async Task<bool> Dotnet(params string[] arguments)
    {
        using var command = Process.Start(
            new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = Repository.Root })!;
        await command.WaitForExitAsync();
        return command.ExitCode == 0;
    }
}
