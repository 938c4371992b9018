using System.Globalization;
using System.Text;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Actors.Hosting;

/// <summary>
/// Reads the settings of a group from a section of the host's configuration. A key has the name from
/// <c>reference.conf</c>, in any letter case and with or without its hyphens, because a shell allows none in the name
/// of a variable.
/// </summary>
internal sealed class SettingsSection
{
    /// <summary>The options that are not settings of the library.</summary>
    private const string HostOptions = "data-folder = \"\", hocon = \"\", transfer-timeout = 3s";

    private const int MostLevels = 32;

    /// <summary>What <c>Bind</c> can set.</summary>
    private static readonly string[] Bound = ["node", "members", "dataFolder", "hocon", "transferTimeout"];

    private static readonly Lazy<Config> Reference = new(SettingsReader.Defaults);

    private readonly Dictionary<string, IConfigurationSection> _written = new(StringComparer.Ordinal);
    private readonly StringBuilder _hocon = new();
    private readonly RaftGroupOptions _options;

    private SettingsSection(RaftGroupOptions options) => _options = options;

    /// <summary>Reads all keys of a section into options.</summary>
    /// <exception cref="RaftConfigException">A key is unknown, or has a value of the wrong kind.</exception>
    public static void Read(IConfigurationSection section, RaftGroupOptions options)
    {
        if (!section.GetChildren().Any())
            throw new RaftConfigException(section.Path, "(not set)", "the configuration has no such section");
        var reader = new SettingsSection(options);
        var known = ConfigurationFactory.ParseString(HostOptions).WithFallback(Reference.Value.GetConfig("raft"));
        reader.Walk(section, "", known.Root);
        if (options.DataFolder is not null && reader._written.Keys.FirstOrDefault(IsConnection) is { } file)
            throw Bad(reader._written[file], "dataFolder is set too: remove one of them");
        options.Section = (section.Path, reader._hocon.ToString());

        static bool IsConnection(string key) => key is "journal.connection-string" or "snapshots.connection-string";
    }

    /// <summary>The keys of a text in HOCON that the library does not know, each with its problem.</summary>
    public static IEnumerable<(string Key, string Problem)> UnknownIn(string hocon)
    {
        var (config, known) = (ConfigurationFactory.ParseString(hocon), new KnownSettings(Reference.Value));
        return config.IsEmpty ? [] : Below([], config.Root);

        IEnumerable<(string, string)> Below(string[] path, HoconValue value) =>
            path.Length > MostLevels ? [("hocon", "refers to itself, as ${?NAME} does. Write the value")]
            : path.Length > 1 && value.IsObject() && value.GetObject().Items.ContainsKey("class") ? []    // a plug-in
            : value.IsObject() ? value.GetObject().Items.SelectMany(item => Below([.. path, item.Key], item.Value))
            : path.Length > 0 && known.ProblemOf(path, isSection: false) is { } problem
                ? [(string.Join('.', path), problem)]
                : [];
    }

    /// <summary>
    /// The settings that <c>Bind</c> has dropped. It does not tell them, so this looks for the section of the node. A
    /// key that is not even nearly ours belongs to the application.
    /// </summary>
    /// <param name="all">The host's configuration.</param>
    /// <param name="options">The options after <c>Bind</c>.</param>
    /// <param name="complete">The paths of the sections that other groups read completely.</param>
    public static IEnumerable<string> Dropped(
        IConfiguration all, RaftGroupOptions options, IReadOnlyCollection<string> complete) => all.GetChildren()
        .Where(section => !complete.Contains(section.Path, StringComparer.OrdinalIgnoreCase))
        .SelectMany(section => IsSourceOf(section, options)
            ? section.GetChildren()
                .Where(key => !Bound.Contains(key.Key, StringComparer.OrdinalIgnoreCase) && !IsSourceOf(key, options))
                .Where(key => Spelling.Nearest(
                    Plain(key.Key), Reference.Value.GetValue("raft").GetObject().Items.Keys.Select(Plain)) is not null)
                .Select(key => key.Path)
            : Dropped(section, options, complete));

    private static bool IsSourceOf(IConfigurationSection section, RaftGroupOptions options) =>
        (section["node"] is { } node && node == options.Node && section.GetSection("members").Exists())
        || (section["dataFolder"] is { } folder && folder == options.DataFolder)
        || (section.Key.Equals("raft", StringComparison.OrdinalIgnoreCase) && section["node"] == options.Node
            && Bound.Any(key => section.GetSection(key).Exists()));

    private static string Plain(string key) =>
        string.Concat(key.Where(one => one is not ('-' or '_'))).ToLowerInvariant();

    // The value is not shown, because a misspelt key can have a secret.
    private static RaftConfigException Bad(IConfigurationSection key, string problem) => new(key.Path, "…", problem);

    private static string Written(string name) => string.Concat(
        name.Split('-').Select((word, i) => i == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));

    private static string? Removed(string key) => RemovedSettings.ProblemOf(one => Plain(one) == Plain(key));

    private static string Suggest(string key, HoconValue owner)
    {
        var names = owner.GetObject().Items.Keys.ToList();
        var (plain, nearest) = (Plain(key), Spelling.Nearest(Plain(key), names.Select(Plain)));
        var meant = names.Find(name => Plain(name) == nearest)
            ?? names.Find(name => plain.Length > 3 && Plain(name).StartsWith(plain[..4], StringComparison.Ordinal));
        return meant is null
            ? $"there is no such setting; there are {string.Join(", ", names.Select(Written))}"
            : $"there is no such setting; did you mean {Written(meant)}?";
    }

    private void Walk(IConfigurationSection section, string prefix, HoconValue? owner)
    {
        foreach (var child in section.GetChildren())
        {
            var (path, known) = (prefix, owner);
            foreach (var key in child.Key.Split('.'))
            {
                if (known is { } single && !single.IsObject())
                    throw Bad(child, $"{path.TrimEnd('.')} is one value, not a section");
                var name = known?.GetObject().Items.Keys.FirstOrDefault(one => Plain(one) == Plain(key));
                // A plug-in can have keys of its own, but not one that is nearly known.
                if (name is null && known is not null && (!KnownSettings.IsOpen(known)
                    || Spelling.Nearest(Plain(key), known.GetObject().Items.Keys.Select(Plain)) is not null))
                    throw Bad(child, Removed(path + key) ?? Suggest(key, known));
                (path, known) = ($"{path}{name ?? key}.", name is null ? null : known!.GetObject().Items[name]);
            }

            Visit(child, path[..^1], known);
        }
    }

    private void Visit(IConfigurationSection key, string path, HoconValue? known)
    {
        var hasChildren = key.GetChildren().Any();
        if (known is not null && known.IsObject() && (path == "secret" ? key.Value is not null : key.Value is [_, ..]))
            throw Bad(key, path == "members"
                ? "must have a key for each node, with its address: \"node-1\": \"10.0.0.1:9101\""
                : $"is a section with {string.Join(", ", known.GetObject().Items.Keys.Select(Written))}");
        if (hasChildren && known is not null && !known.IsObject())
            throw Bad(key, "is one value, not a section");
        if (path == "members")
            ReadMembers(key);
        else if (hasChildren)
            Walk(key, $"{path}.", known);
        else if (key.Value is { } value && known?.IsObject() != true)
            Set(key, path, AsHocon(value, known?.GetString()));
    }

    private void ReadMembers(IConfigurationSection members)
    {
        foreach (var member in members.GetChildren())
            _options.Members[member.Key] = member is { Key: not "0", Value: { } address }
                ? address
                : throw Bad(members, "must have a key for each node, with its address: \"node-1\": \"10.0.0.1:9101\"");
    }

    private void Set(IConfigurationSection key, string path, string value)
    {
        // A section does not tell which of its sources came later.
        if (!_written.TryAdd(path, key) && _written[path].Value != key.Value)
            throw Bad(key, $"{_written[path].Path} is the same setting, with another value. Spell both in the same "
                + $"way, as {Written(path.Split('.')[^1])}: then the later source overrides the earlier one");
        switch (path)
        {
            case "node": _options.Node = value; break;
            case "data-folder": _options.DataFolder = value; break;
            case "hocon": _options.Hocon = value; break;
            case "transfer-timeout":
                _options.TransferTimeout = new SettingsReader(
                    ConfigurationFactory.ParseString($"{path} = {HoconText.Quote(value)}"), "raft")
                    .Span(path, TimeSpan.Zero, TimeSpan.FromHours(1));
                break;
            default: _hocon.Append(CultureInfo.InvariantCulture, $"raft.{path} = {HoconText.Quote(value)}\n"); break;
        }
    }

    /// <summary>Converts .NET's forms of a switch and of a duration, if the default is one.</summary>
    private static string AsHocon(string value, string? byDefault) => byDefault switch
    {
        "on" or "off" => value.ToLowerInvariant(),
        [>= '0' and <= '9', ..] when value.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time) => HoconText.Of(time),
        _ => value,
    };
}
