using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Tidy;

/// <summary>A setting in a HOCON file.</summary>
/// <param name="Path">The path below the section <c>raft</c>.</param>
/// <param name="Default">The default in the file, or <c>{}</c> for a section with keys of the user.</param>
/// <param name="Comment">The comment above the setting, or above its group.</param>
internal sealed record Setting(string Path, string Default, string Comment)
{
    private static readonly string[] PlugIns =
        ["journal.", "snapshots.", "journal-dispatcher.", "direct-dispatcher.", "group-dispatcher."];

    /// <summary>The comment above the innermost section that has the setting.</summary>
    public string SectionComment { get; init; } = "";

    /// <summary>Whether Akka.Persistence reads the setting.</summary>
    public bool IsPlugIns => PlugIns.Any(p => Path.StartsWith(p));
}

/// <summary>Reads the settings of <c>raft</c> with their comments from our own configuration files.</summary>
internal static class Settings
{
    /// <summary>The settings in the reference.conf of a project, in order.</summary>
    public static IEnumerable<Setting> Of(string project) =>
        In(Repository.Files(project, ".conf").Single(f => f.Path == $"{project}/reference.conf"));

    private static IEnumerable<Setting> In(Source file)
    {
        var path = new List<(string Name, string Comment)>();
        var (comment, continues) = ("", false);
        foreach (var line in file.Lines.Select(l => l.Trim()))
        {
            var isComment = line.StartsWith('#');
            if (isComment)
                comment = continues ? $"{comment} {line[1..].Trim()}" : line[1..].Trim();
            else if (line.Length == 0)
                comment = "";
            else if (line.EndsWith('{'))
                path.Add((line[..^1].Trim(), comment));
            else if (line == "}")
                path.RemoveAt(path.Count - 1);
            else if (path.Count > 0 && path[0].Name == "raft" && line.EndsWith("{}"))
                yield return Named(line[..^2], "{}");
            else if (path.Count > 0 && path[0].Name == "raft" && line.Contains('='))
                yield return Named(line.Split('=')[0], line.Split('=', 2)[1].Trim());
            continues = isComment;
        }

        Setting Named(string name, string value) =>
            new(string.Join('.', path.Skip(1).Select(one => one.Name).Append(name.Trim())), value, comment)
            {
                SectionComment = path[^1].Comment,
            };
    }
}
