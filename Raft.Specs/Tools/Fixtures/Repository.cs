namespace Raft.Specs.Tools.Fixtures;

/// <summary>The source files of this repository.</summary>
internal static class Repository
{
    private static readonly string[] NotOurs = ["bin", "obj", "data", "node_modules", "TestResults", "artifacts"];

    /// <summary>The folder of the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>All source files in a folder with one of these endings. Their paths start at the root.</summary>
    public static IEnumerable<Source> Files(string folder, params string[] endings) =>
        Walk(new DirectoryInfo(Path.Combine(Root, folder)))
            .Where(f => endings.Contains(f.Extension, StringComparer.Ordinal))
            .Select(f => new Source(NameOf(f), File.ReadAllLines(f.FullName)))
            .OrderBy(s => s.Path, StringComparer.Ordinal);

    private static string NameOf(FileInfo file) => Path.GetRelativePath(Root, file.FullName).Replace('\\', '/');

    private static IEnumerable<FileInfo> Walk(DirectoryInfo folder)
    {
        foreach (var file in folder.EnumerateFiles())
            yield return file;
        foreach (var child in folder.EnumerateDirectories())
        {
            if (child.Name.StartsWith('.') || NotOurs.Contains(child.Name))
                continue;
            foreach (var file in Walk(child))
                yield return file;
        }
    }

    private static string FindRoot()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "RaftAkka.sln")))
                return folder.FullName;
        }

        throw new InvalidOperationException($"{AppContext.BaseDirectory} is not inside the repository");
    }
}

/// <summary>A source file. Its path begins at the root of the repository.</summary>
internal sealed record Source(string Path, string[] Lines);
