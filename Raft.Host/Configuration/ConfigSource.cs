using Akka.Configuration;
using Akka.Configuration.Hocon;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Host.Configuration;

/// <summary>
/// The user's configuration: files, included files, and <c>--set</c> options; a later one overrides an earlier one. It
/// stores the place of every key, so that an error message can name it.
/// </summary>
internal sealed class ConfigSource
{
    private const string Hidden = "(hidden)", DataDir = "raft.data-dir", Unresolved = "Unresolved substitution: ";

    // Error messages do not show the values below these keys.
    private static readonly string[] Secrets =
        ["raft.secret.", "raft.host.http.tokens.", "akka.remote.dot-netty.tcp.ssl."];

    private readonly Dictionary<string, WrittenKey> _written = new(StringComparer.Ordinal);
    private readonly List<string> _open = [];
    private readonly List<string> _texts = [];
    private readonly string _name;

    private ConfigSource(IReadOnlyList<string> files, IReadOnlyList<string> settings)
    {
        _name = files[0];
        Config = files.Select(Load).Concat(settings.Select(Option))
            .Aggregate(Config.Empty, (under, root) => new Config(root).WithFallback(under));
    }

    /// <summary>The whole configuration, without defaults.</summary>
    public Config Config { get; }

    /// <summary>Reads and parses.</summary>
    /// <param name="files">At least one file.</param>
    /// <param name="settings">Options of the form <c>KEY=VALUE</c>.</param>
    /// <exception cref="UsageException">A file cannot be read or understood.</exception>
    public static ConfigSource Load(IReadOnlyList<string> files, IReadOnlyList<string> settings) =>
        new(files, settings);

    /// <summary>Refuses settings under <c>raft.</c> that are not in the reference.</summary>
    /// <param name="reference">Every setting, with its default.</param>
    /// <exception cref="UsageException">A key is unknown; the message has its place.</exception>
    public void Check(Config reference)
    {
        var known = new KnownSettings(reference);
        foreach (var key in _written.Values)
        {
            var canBeSection = key.Value.StartsWith('{') || key.Value.StartsWith("${", StringComparison.Ordinal);
            var isSection = key.IsSection ? true : canBeSection ? (bool?)null : false;
            if ((known.ProblemOf(key.Path, isSection) ?? ProblemOfCase(key)) is { } problem)
                throw Explain(new RaftConfigException(key.Name, key.Value, problem));
        }

        CheckPath(DataDir, Config.GetString(DataDir, "") ?? "", Path.GetFullPath);
    }

    /// <summary>
    /// A path in a setting, relative to the file with that setting; a path from the command line stays as it is.
    /// </summary>
    /// <exception cref="UsageException">HOCON has misread the path.</exception>
    public string PathOf(string key, string path)
    {
        string Resolve(string text) => Path.GetFullPath(
            _written.GetValueOrDefault(key) is { Line: > 0 } written ? Beside(written.File, text) : text);
        CheckPath(key, path, Resolve);
        return Resolve(path);
    }

    /// <summary>The same error with the place of its setting.</summary>
    /// <returns>One line with the place, the key and the value. It hides secret values.</returns>
    public UsageException Explain(RaftConfigException wrong)
    {
        // Released programs can see this placeholder in the public Value, so it never changes.
        var (key, value) = (wrong.Key, wrong.Value == "(not set)" ? "" : wrong.Value.Trim('"'));
        var written = _written.GetValueOrDefault(key);
        // A key can be wrong because raft. is missing.
        if (Secrets.Any(secret => key.StartsWith(secret, StringComparison.Ordinal)
                || $"raft.{key}".StartsWith(secret, StringComparison.Ordinal))
            && !key.EndsWith("file", StringComparison.Ordinal))
        {
            written = written is null ? null : written with { Value = Hidden };
            value = value.Length == 0 ? value : Hidden;
        }
        var place = written?.Place ?? _name;
        var what = written is null ? $"\"{Shorten(value)}\"" : Shorten(written.Value);
        return new UsageException(written is null && value.Length == 0
            ? $"{place}: {key} is not set: {wrong.Problem}"
            : $"{place}: {key} = {what}: {wrong.Problem}")
        {
            CanPass = wrong.CanPass,
        };
    }

    private void CheckPath(string key, string path, Func<string, string> resolve)
    {
        if (WrittenPaths.ProblemOf(path, resolve) is { } problem)
            throw Explain(new RaftConfigException(key, path, problem));
    }

    /// <summary>Settings below <c>Raft</c> have no effect, unless a substitution uses them.</summary>
    private string? ProblemOfCase(WrittenKey key) =>
        key.Path[0].ToLowerInvariant() is ("raft" or "akka") and var right && right != key.Path[0]
        && (key.IsSection || key.Path.Count > 1)
        && !_texts.Exists(text => text.Contains("${" + key.Path[0], StringComparison.Ordinal))
            ? $"write {right} in small letters"
            : null;

    private HoconRoot Include(string file, string included) =>
        WrittenPaths.ProblemOf(included, path => Beside(file, path)) is { } problem
            ? throw new UsageException($"{file}: the path of an include: {problem}")
            : Load(Beside(file, included));

    private HoconRoot Load(string file)
    {
        var path = Path.GetFullPath(file);
        if (_open.Contains(path))
            throw new UsageException(
                $"{file}: includes itself, through {string.Join(", ", _open.Select(Path.GetFileName))}");
        var (keys, text) = HoconScan.Read(Read(file), file);
        _texts.Add(text);
        _open.Add(path);
        var root = Parse(file, text, keys, included => Include(file, included));
        _open.RemoveAt(_open.Count - 1);
        // After the included files: the keys of this file override theirs.
        Store(keys);
        return root;
    }

    private HoconRoot Option(string option)
    {
        var (key, value) = option.Split('=', 2) is [var left, var right] && left.Trim().Length > 0
            ? (left.Trim(), right.Trim())
            : throw new UsageException($"--set {option}: must be KEY=VALUE");
        // Most values are plain text with colons, not HOCON; only those that look like HOCON are parsed.
        var text = value.StartsWith('{') || value.StartsWith('[') || value.StartsWith('"')
            ? $"{key} = {value}"
            : $"{key} = \"{Escaped(value)}\"";
        (var keys, text) = HoconScan.Read(text, "--set", line: 0);
        Store(keys);
        return Parse("--set " + option, text, keys, _ => throw new FormatException("an option cannot include a file"));
    }

    private void Store(IReadOnlyList<WrittenKey> keys)
    {
        foreach (var key in keys)
            _written[key.Name] = key;
    }

    private static string Escaped(string value) => value
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    private static HoconRoot Parse(
        string file, string text, IReadOnlyList<WrittenKey> keys, Func<string, HoconRoot> include)
    {
        try
        {
            return Parser.Parse(text, include);
        }
        catch (Exception broken) when (broken is not UsageException)
        {
            if (broken.Message.Split(Unresolved) is [_, var name]
                && keys.FirstOrDefault(one => one.Value.Contains($"${{{name}}}", StringComparison.Ordinal)) is { } key)
                throw new UsageException($"{key.Place}: ${{{name}}} is not a setting. A file cannot use environment "
                    + $"variables: write --set {key.Name}=VALUE");
            throw new UsageException($"{file}: is not valid HOCON: {OneLine(broken.Message)}");
        }
    }

    private string Read(string file)
    {
        try
        {
            return LineEnds.Modern(StrictText.Decode(
                File.ReadAllBytes(file),
                line => new UsageException($"{file}:{line}: this line is not UTF-8: save the file as UTF-8")));
        }
        catch (Exception broken) when (broken is FileNotFoundException or DirectoryNotFoundException)
        {
            var includedBy = _open.Count > 0 ? $", and {Path.GetFileName(_open[^1])} includes it" : "";
            throw new UsageException($"{file}: there is no such file{includedBy}");
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{file}: cannot be read: {OneLine(broken.Message)}");
        }
    }

    // Relative to the including file, as a reader of that file expects.
    private static string Beside(string file, string included) =>
        Path.IsPathRooted(included) ? included : Path.Combine(Path.GetDirectoryName(file) ?? "", included);

    private static string OneLine(string text) => string.Join(' ', text.Split('\n', StringSplitOptions.TrimEntries));

    private static string Shorten(string value) =>
        OneLine(value) is { Length: > 80 } longer ? longer[..79] + "…" : OneLine(value);
}
