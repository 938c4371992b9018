using System.Text.RegularExpressions;
using Akka.Configuration;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Host.Configuration;

/// <summary>
/// Settings of released versions that have another form now, or no effect. A file with them still starts a node, and
/// each gets a warning that says what to write instead.
/// </summary>
/// <param name="Replaced">The same settings in their present form; they come before the user's files.</param>
/// <param name="Warnings">One sentence for each old setting.</param>
internal sealed partial record OldSettings(Config Replaced, IReadOnlyList<string> Warnings)
{
    // Names that end with a dot are sections.
    private static readonly (string Key, string Advice)[] WithoutEffect =
    [
        ("raft.caught-up-entries", "a learner becomes a voter when it lacks only recent entries"),
        ("raft.journal-dispatcher.throughput", "the plug-ins have threads of their own"),
        ("raft.journal-dispatcher.dedicated-thread-pool.", "the plug-ins have threads of their own"),
    ];

    // Each names a table of an existing file.
    private static readonly string[] TableNames =
        ["raft.journal.table-name", "raft.journal.metadata-table-name", "raft.snapshots.table-name"];

    private static readonly Dictionary<string, string> Classes = new(StringComparer.Ordinal)
    {
        ["Akka.Persistence.Sqlite.Journal.SqliteJournal, Akka.Persistence.Sqlite"] =
            "Raft.Actors.Storage.SqliteJournal, Raft.Actors",
        ["Akka.Persistence.Sqlite.Snapshot.SqliteSnapshotStore, Akka.Persistence.Sqlite"] =
            "Raft.Actors.Storage.SqliteSnapshotStore, Raft.Actors",
        ["Raft.Host.Security.HarmlessSerializer, Raft.Host"] =
            "Raft.Host.Security.SafeMiscMessageSerializer, Raft.Host",
    };

    /// <summary>Whether a setting has no effect any more. It is no error.</summary>
    public static bool HasNoEffect(string key) => AdviceFor(key) is not null;

    /// <summary>
    /// The default of the largest command has grown from 1,032 KiB. A file whose other limits have room only for that
    /// size keeps it.
    /// </summary>
    /// <param name="written">The user's settings.</param>
    /// <param name="defaults">The defaults.</param>
    public static Config CommandSize(Config written, Config defaults)
    {
        const string key = "raft.max-command-size";
        var (all, size) = (written.WithFallback(defaults), defaults.GetByteSize(key));
        return IsBelow("raft.pending.max-size", size)
            || IsBelow("akka.remote.dot-netty.tcp.maximum-frame-size", size + RaftCodec.FrameOverheadBytes)
            ? ConfigurationFactory.ParseString($"{key} = 1032KiB")
            : Config.Empty;

        bool IsBelow(string limit, long? needed)
        {
            try
            {
                return all.GetByteSize(limit, null) < needed;
            }
            catch (Exception wrong) when (wrong is FormatException or OverflowException)
            {
                return false;                   // the reader of this setting says what is wrong
            }
        }
    }

    /// <summary>Finds the old settings among those that the user wrote.</summary>
    /// <param name="written">The settings.</param>
    /// <param name="reference">All present settings with their defaults.</param>
    public static OldSettings Of(IEnumerable<WrittenKey> written, Config reference)
    {
        var (replaced, warnings) = (new List<string>(), new List<string>());
        foreach (var key in written.Where(key => !key.IsSection).OrderBy(key => key.Name, StringComparer.Ordinal))
        {
            var value = key.Value.Trim('"');
            if (AdviceFor(key.Name) is { } advice)
                warnings.Add($"{key.Place}: {key.Name} has no effect any more: {advice}. Remove it.");
            else if (TableNames.Contains(key.Name))
                warnings.Add($"{key.Place}: {key.Name} is only for existing files. A new node does not need it.");
            else if (Classes.TryGetValue(value, out var present))
                Replace(key, value, present);
            else if (IsTimeWithoutUnit(key.Name, value, reference))
                Replace(key, value, $"{value}ms");
        }

        return new OldSettings(ConfigurationFactory.ParseString(string.Join('\n', replaced)), warnings);

        void Replace(WrittenKey key, string old, string present)
        {
            replaced.Add($"{key.Name} = \"{present}\"");
            warnings.Add($"{key.Place}: {key.Name} = {old} is an old form. Write {present}.");
        }
    }

    private static string? AdviceFor(string key) => Array.Find(
        WithoutEffect, one => one.Key.EndsWith('.')
            ? key.StartsWith(one.Key, StringComparison.Ordinal) || key == one.Key[..^1]
            : key == one.Key).Advice;

    // The default of a time has a unit.
    private static bool IsTimeWithoutUnit(string key, string value, Config reference) =>
        value.Length > 0 && value.All(char.IsAsciiDigit) && key.StartsWith("raft.", StringComparison.Ordinal)
        && reference.HasPath(key) && !reference.GetValue(key).IsObject()
        && Time().IsMatch(reference.GetString(key, ""));

    [GeneratedRegex(@"^\d+(ms|s|m|h|d)$")]
    private static partial Regex Time();
}
