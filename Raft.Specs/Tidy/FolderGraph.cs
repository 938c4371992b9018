using System.Text.RegularExpressions;

namespace Raft.Specs.Tidy;

/// <summary>
/// The top folders of a project and the folders that they use. Public types keep their namespaces when their files
/// move, so a use is a name of a type from a namespace that the file can see. The files beside the folders are the
/// folder ".".
/// </summary>
internal sealed partial class FolderGraph
{
    private readonly SortedDictionary<string, SortedDictionary<string, string>> _uses = new(StringComparer.Ordinal);

    private FolderGraph()
    {
    }

    /// <summary>Each use of another folder, with a file and a type that show it.</summary>
    public IEnumerable<(string From, string To, string Where)> Uses =>
        _uses.SelectMany(from => from.Value.Select(to => (from.Key, to.Key, to.Value)));

    /// <summary>All folders with code.</summary>
    public IEnumerable<string> Folders => _uses.Keys;

    /// <summary>The graph of a project, without its samples.</summary>
    public static FolderGraph Of(string project) => Of(Repository.Files(project, ".cs")
        .Select(file => file with { Path = file.Path[(project.Length + 1)..] })
        .Where(file => !file.Path.StartsWith("samples/", StringComparison.Ordinal)));

    public static FolderGraph Of(IEnumerable<Source> sources)
    {
        var files = sources.Select(source => new CodeFile(source)).Where(file => file.Namespace.Length > 0).ToList();
        var homes = files.SelectMany(file => file.Types, (file, type) => (File: file, Type: type))
            .ToLookup(one => one.Type, one => one.File);
        var graph = new FolderGraph();
        foreach (var file in files)
        {
            if (!graph._uses.TryGetValue(file.Folder, out var used))
                graph._uses.Add(file.Folder, used = new(StringComparer.Ordinal));
            foreach (var word in file.Words)
            {
                foreach (var home in homes[word].Where(home => home.Folder != file.Folder && file.Sees(home)))
                    used.TryAdd(home.Folder, $"{word} in {Path.GetFileName(file.Path)}");
            }
        }

        return graph;
    }

    /// <summary>A cycle with a file for each step, or null.</summary>
    public string? Cycle()
    {
        var done = new HashSet<string>();
        return _uses.Keys.Select(start => Search(start, [], done)).FirstOrDefault(found => found is not null);
    }

    private string? Search(string at, List<string> path, HashSet<string> done)
    {
        if (path.IndexOf(at) is >= 0 and var begun)
        {
            var steps = path.Skip(begun).Zip(
                path.Skip(begun + 1).Append(at), (from, to) => $"{from} ({_uses[from][to]})");
            return string.Join(" -> ", steps.Append(at));
        }
        if (done.Contains(at))
            return null;
        path.Add(at);
        var circle = _uses[at].Keys.Select(used => Search(used, path, done)).FirstOrDefault(found => found is not null);
        path.RemoveAt(path.Count - 1);
        done.Add(at);
        return circle;
    }

    /// <summary>The parts of a file that the graph needs.</summary>
    private sealed class CodeFile
    {
        private readonly HashSet<string> _usings;

        public CodeFile(Source source)
        {
            var text = string.Join('\n', source.Lines);
            Path = source.Path;
            Namespace = NamespaceLine().Match(text).Groups[1].Value;
            _usings = [.. UsingLine().Matches(text).Select(match => match.Groups[1].Value)];
            Types = [.. TypeLine().Matches(text).Select(match => match.Groups[1].Value)];
            Words = [.. Word().Matches(NoCode().Replace(text, "")).Select(match => match.Value)];
        }

        public string Path { get; }

        public string Folder => Path.Contains('/') ? Path.Split('/')[0] : ".";

        public string Namespace { get; }

        public IReadOnlyList<string> Types { get; }

        public HashSet<string> Words { get; }

        public bool Sees(CodeFile other) =>
            _usings.Contains(other.Namespace) || other.Types.Any(type => _usings.Contains($"{other.Namespace}.{type}"))
            || $"{Namespace}.".StartsWith($"{other.Namespace}.", StringComparison.Ordinal);
    }

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex(@"^using (?:static )?(?:\w+ = )?([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex UsingLine();

    [GeneratedRegex(
        @"^(?:public |internal )?(?:static |sealed |abstract |partial |readonly )*"
            + @"(?:class|record struct|record|struct|interface|enum) (\w+)",
        RegexOptions.Multiline)]
    private static partial Regex TypeLine();

    // A name after a dot is a member, and not a type.
    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*")]
    private static partial Regex Word();

    [GeneratedRegex("//.*|\"(?:[^\"\\\\\n]|\\\\.)*\"")]
    private static partial Regex NoCode();
}
