using System.Globalization;
using System.Net;
using Akka.Configuration;

namespace Raft.Actors.Configuration;

/// <summary>
/// Reads settings and checks their bounds. If a setting is not valid, it throws a <see cref="RaftConfigException"/>.
/// </summary>
/// <param name="config">The configuration below the prefix.</param>
/// <param name="prefix">
/// The path of the configuration, for error messages; empty for the whole configuration of the program.
/// </param>
internal sealed class SettingsReader(Config config, string prefix = "")
{
    private const string NeedsUnit = "must be a duration with its unit, such as 500ms or 5s";

    private readonly List<string> _warnings = [];

    /// <summary>Warnings about valid settings, a sentence each.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>The library's defaults, without the settings that Akka.Remote reads only at its start.</summary>
    public static Config Defaults() => ConfigurationFactory.FromResource<SettingsReader>("Raft.Actors.reference.conf");

    /// <summary>The library's settings of Akka.Remote, for an actor system that has not started yet.</summary>
    public static Config RemoteDefaults() =>
        ConfigurationFactory.FromResource<SettingsReader>("Raft.Actors.remote.conf");

    /// <summary>A text that is not empty.</summary>
    public string Text(string key)
    {
        var value = config.GetString(key, "");
        return string.IsNullOrWhiteSpace(value) ? throw Bad(key, "a string is needed") : value;
    }

    /// <summary>A time span within bounds.</summary>
    public TimeSpan Span(string key, TimeSpan least, TimeSpan most) =>
        Read(
            key, text => Time(key, text), value => value >= least && value <= most, NeedsUnit,
            $"must be from {Show(least)} to {Show(most)}");

    /// <summary>A time span of up to a day. It is not zero.</summary>
    public TimeSpan Span(string key) => Read(
        key, text => Time(key, text), value => value > TimeSpan.Zero && value <= TimeSpan.FromDays(1), NeedsUnit);

    /// <summary>A whole number within bounds.</summary>
    public int Count(string key, int least, int most) => (int)Read(
        key, text => long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture),
        value => value >= least && value <= most, $"must be a whole number from {least} to {most}");

    /// <summary>A fraction within bounds.</summary>
    public double Share(string key, double least, double most) => Read(
        key, text => double.Parse(text, CultureInfo.InvariantCulture), value => value >= least && value <= most,
        $"must be a number from {Show(least)} to {Show(most)}");

    /// <summary>Whether a setting is <c>auto</c> or missing. Like all words, it can be in any letter case.</summary>
    public bool IsAuto(string key) =>
        string.Equals(config.GetString(key, "auto"), "auto", StringComparison.OrdinalIgnoreCase);

    /// <summary>A size in bytes within bounds, or null for <c>auto</c>.</summary>
    public long? SizeOrAuto(string key, long least, long most) =>
        IsAuto(key) ? null : Size(key, least, most);

    /// <summary>A size in bytes within bounds.</summary>
    public long Size(string key, long least, long most) => Read(
        key, _ => config.GetByteSize(key) ?? throw new FormatException(), value => value >= least && value <= most,
        $"must be a size from {Show(least)} to {Show(most)}: a whole number with B, KiB, MiB or GiB",
        $"must be a size from {Show(least)} to {Show(most)}");

    /// <summary>Adds a warning about a setting. The text follows its name.</summary>
    public void Warn(string key, string text) => _warnings.Add($"{NameOf(key)} {text}");

    /// <summary>On or off.</summary>
    public bool Switch(string key) => Read(
        key,
        text => text.ToLowerInvariant() switch
        {
            "on" or "yes" or "true" => true,
            "off" or "no" or "false" => false,
            _ => throw new FormatException(),
        },
        _ => true, "must be on or off");

    /// <summary>One of the values of an enumeration, in any letter case.</summary>
    public T OneOf<T>(string key)
        where T : struct, Enum
    {
        var names = Enum.GetNames<T>().Select(name => name.ToLowerInvariant()).ToList();
        return Read(
            key, text => Enum.Parse<T>(names.Single(text.ToLowerInvariant().Equals), ignoreCase: true),
            _ => true, $"must be one of {string.Join(", ", names)}");
    }

    /// <summary>An address of this machine to listen on.</summary>
    public IPAddress Address(string key) => Read(
        key, text => text == "localhost" ? IPAddress.Loopback : IPAddress.Parse(text), _ => true,
        "must be an IP address of this machine, such as 127.0.0.1");

    /// <summary>Creates the exception for a setting that is not valid.</summary>
    public RaftConfigException Bad(string key, string problem) => new(NameOf(key), Shown(key), problem);

    private string NameOf(string key) => prefix.Length == 0 ? key : $"{prefix}.{key}";

    private string Shown(string key)
    {
        var value = config.HasPath(key) ? config.GetString(key, "") : null;
        return value is null ? "(not set)" : $"\"{value}\"";
    }

    private TimeSpan Time(string key, string text) => !char.IsAsciiLetter(text[^1]) ? throw new FormatException()
        : Durations.TryParse(text, out var span) ? span : config.GetTimeSpan(key, null, allowInfinite: false);

    private T Read<T>(
        string key, Func<string, T> read, Predicate<T> isAllowed, string problem, string? outOfBounds = null)
    {
        if (!config.HasPath(key))
            throw Bad(key, problem);
        T value;
        try
        {
            value = read(config.GetString(key, ""));
        }
        catch (Exception)
        {
            throw Bad(key, problem);
        }

        return isAllowed(value) ? value : throw Bad(key, outOfBounds ?? problem);
    }

    private static string Show(TimeSpan span) =>
        span.TotalSeconds >= 1 ? $"{Show(span.TotalSeconds)}s" : $"{span.TotalMilliseconds:0}ms";

    private static string Show(double number) => number.ToString("0.###", CultureInfo.InvariantCulture);

    private static string Show(long bytes) => bytes switch
    {
        >= 1 << 20 => $"{bytes >> 20}MiB",
        >= 1 << 10 => $"{bytes >> 10}KiB",
        _ => $"{bytes}B",
    };
}
