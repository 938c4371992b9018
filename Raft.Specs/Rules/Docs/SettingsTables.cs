using System.Globalization;
using System.Text.RegularExpressions;
using Raft.Specs.Rules.Tidy;

namespace Raft.Specs.Rules.Docs;

/// <summary>Turns the library's reference.conf into Markdown tables, with keys and values spelt as in JSON.</summary>
internal static partial class SettingsTables
{
    /// <summary>These keys connect the library's classes to Akka.NET, and are not for users.</summary>
    private static readonly string[] Wiring = ["class", "plugin-dispatcher", "type"];

    /// <summary>The settings that a user can choose, in the order of their file.</summary>
    public static IReadOnlyList<Setting> All { get; } =
        [.. Settings.Of("Raft.Actors").Where(setting => !Wiring.Contains(NameOf(setting)))];

    /// <summary>One table for the keys directly below <c>raft</c>, and one for each section.</summary>
    public static string Markdown() => string.Join('\n', All.GroupBy(SectionOf).SelectMany(Table));

    /// <summary>A path as .NET's configuration spells it, such as <c>electionTimeout:min</c>.</summary>
    public static string KeyOf(string path) =>
        Hyphen().Replace(path, match => match.Groups[1].Value.ToUpperInvariant()).Replace('.', ':');

    /// <summary>A setting's default as JSON.</summary>
    public static string JsonOf(Setting setting) => setting.Default switch
    {
        "on" => "true",
        "off" => "false",
        "null" => "null",
        var text when text[0] is '"' or '{' || double.TryParse(text, CultureInfo.InvariantCulture, out _) => text,
        var text => $"\"{text}\"",
    };

    private static IEnumerable<string> Table(IGrouping<string, Setting> section) =>
    [
        .. section.Key.Length == 0
            ? (string[])["## General"]
            : [$"## `{KeyOf(section.Key)}`", "", Wrap(Explain(section.First().SectionComment))],
        "",
        "| key | default | meaning and range |",
        "| --- | --- | --- |",
        .. section.Select(one => $"| `{KeyOf(one.Path)}` | `{JsonOf(one)}` | {Explain(one.Comment)} |"),
        "",
    ];

    private static string NameOf(Setting setting) => setting.Path.Split('.')[^1];

    private static string SectionOf(Setting setting) => setting.Path[..^NameOf(setting).Length].TrimEnd('.');

    /// <summary>Respells the settings that a comment mentions. A pre-vote is a term as well as a setting.</summary>
    private static string Explain(string comment) => DottedOrHyphenated().Replace(comment, match =>
        match.Value != "pre-vote"
        && All.FirstOrDefault(one => one.Path == match.Value || $"raft.{one.Path}" == match.Value) is { } named
            ? $"`{KeyOf(named.Path)}`"
            : match.Value);

    private static string Wrap(string text) => LongestLine().Replace(text, "$1\n").TrimEnd();

    [GeneratedRegex("-([a-z])")]
    private static partial Regex Hyphen();

    [GeneratedRegex("[a-z]+(?:[-.][a-z]+)+")]
    private static partial Regex DottedOrHyphenated();

    [GeneratedRegex("(.{1,120})(?: |$)")]
    private static partial Regex LongestLine();
}
