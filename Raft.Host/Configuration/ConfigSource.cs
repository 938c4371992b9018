using System.Text;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Raft.Actors.Configuration;

namespace Raft.Host.Configuration;

/// <summary>
/// The user's configuration: files, included files, and <c>--set</c> options; a later one overrides an earlier one. It
/// stores the place of every key, so that an error message can name it.
/// </summary>
public sealed class ConfigSource
{
    private const string Hidden = "(hidden)";

    // Error messages do not show the values below these keys.
    private static readonly string[] Secrets =
        ["raft.secret.", "raft.host.http.tokens.", "akka.remote.dot-netty.tcp.ssl."];

    private readonly Dictionary<string, WrittenKey> _written = new(StringComparer.Ordinal);
    private readonly List<string> _open = [];
    private readonly string _name;

    private ConfigSource(IReadOnlyList<string> files, IReadOnlyList<string> settings)
    {
        _name = files[0];
        Config = files.Select(Load).Concat(settings.Select(Option))
            .Aggregate(Config.Empty, (under, root) => new Config(root).WithFallback(under));
    }

    /// <summary>The whole configuration, without defaults.</summary>
    public Config Config { get; }

    /// <summary>The keys that the user wrote.</summary>
    internal IEnumerable<WrittenKey> Written => _written.Values;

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
        foreach (var key in _written.Values.Where(key => !OldSettings.HasNoEffect(key.Name)))
        {
            var canBeSection = key.Value.StartsWith('{') || key.Value.StartsWith("${", StringComparison.Ordinal);
            if (known.ProblemOf(key.Path, key.IsSection ? true : canBeSection ? null : false) is { } problem)
                throw Explain(new RaftConfigException(key.Name, key.Value, problem));
        }
    }

    /// <summary>
    /// A path in a setting, relative to the file with that setting; a path from the command line stays as it is.
    /// </summary>
    public string PathOf(string key, string path) => _written.GetValueOrDefault(key) is { Line: > 0 } written
        ? Path.GetFullPath(Beside(written.File, path))
        : Path.GetFullPath(path);

    /// <summary>The same error with the place of its setting.</summary>
    /// <returns>One line with the place, the key and the value. It hides secret values.</returns>
    public UsageException Explain(RaftConfigException wrong)
    {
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

    private HoconRoot Load(string file)
    {
        var path = Path.GetFullPath(file);
        if (_open.Contains(path))
            throw new UsageException(
                $"{file}: includes itself, through {string.Join(", ", _open.Select(Path.GetFileName))}");
        var text = Read(file);
        var keys = HoconScan.Keys(text, file);
        _open.Add(path);
        var root = Parse(file, text, included => Load(Beside(file, included)));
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
        Store(HoconScan.Keys(text, "--set", line: 0));
        return Parse("--set " + option, text, _ => throw new FormatException("an option cannot include a file"));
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

    private static HoconRoot Parse(string file, string text, Func<string, HoconRoot> include)
    {
        try
        {
            return Parser.Parse(text, include);
        }
        catch (Exception broken) when (broken is not UsageException)
        {
            throw new UsageException($"{file}: is not valid HOCON: {OneLine(broken.Message)}");
        }
    }

    private string Read(string file)
    {
        try
        {
            return LineEnds.Modern(
                File.ReadAllText(file, new UTF8Encoding(false, throwOnInvalidBytes: true)));
        }
        catch (Exception broken) when (broken is FileNotFoundException or DirectoryNotFoundException)
        {
            var includedBy = _open.Count > 0 ? $", and {Path.GetFileName(_open[^1])} includes it" : "";
            throw new UsageException($"{file}: there is no such file{includedBy}");
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or DecoderFallbackException)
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
