using Akka.Configuration;

namespace Raft.Actors.Configuration;

/// <summary>
/// Settings that a release has had. They are refused, because ignoring one would change a node's behaviour unnoticed.
/// </summary>
internal static class RemovedSettings
{
    private const string Threads = "the plug-ins have threads of their own";
    private const string Hold = "the data now stores its hold. If this setting is on, first run raft hold --config "
        + "on each stopped node, or its effects will run. Start a node without data only after all others are "
        + "upgraded, so that it gets the hold from them";
    private const string Tables = "a node finds its tables under any name";

    // The keys are below raft. Each can also be a section.
    private static readonly (string Key, string Reason)[] Keys =
    [
        ("caught-up-entries", "a learner becomes a voter when it lacks only recent entries"),
        ("vote-by-mark", "a node that has lost entries waits for a leader or for all other voters"),
        ("accept-lost-entries", "a journal must be in its data folder, and raft recover accepts a loss"),
        ("keep-disk-reserve", "a leader always keeps the reserve"),
        ("strict-readiness", "a host is always unready while its release cannot run one of its shards"),
        ("journal-dispatcher.throughput", Threads),
        ("journal-dispatcher.dedicated-thread-pool", Threads),
        ("drill", Hold),
        ("hold-effects", Hold),
        ("journal.table-name", Tables),
        ("journal.metadata-table-name", Tables),
        ("snapshots.table-name", Tables),
    ];

    private static readonly (string Key, string Class, string Replacement)[] Classes =
    [
        ("raft.journal.class", "Akka.Persistence.Sqlite.", "Raft.Actors.Storage.SqliteJournal, Raft.Actors"),
        ("raft.snapshots.class", "Akka.Persistence.Sqlite.", "Raft.Actors.Storage.SqliteSnapshotStore, Raft.Actors"),
        ("akka.actor.serializers.akka-misc", "Raft.Host.",
            "Raft.Actors.Remoting.SafeMiscMessageSerializer, Raft.Actors"),
        ("akka.actor.serializers.json", "Raft.Host.", "Raft.Actors.Remoting.NoSerializer, Raft.Actors"),
        ("akka.actor.serializers.akka-system-msg", "Raft.Host.", "Raft.Actors.Remoting.NoSystemMessages, Raft.Actors"),
        ("akka.actor.serializers.daemon-create", "Raft.Host.", "Raft.Actors.Remoting.NoRemoteDeployment, Raft.Actors"),
    ];

    /// <summary>What to do about a key that has been removed, or null for any other.</summary>
    /// <param name="isKey">Whether the user has written a key, which is below <c>raft</c>.</param>
    public static string? ProblemOf(Predicate<string> isKey) =>
        Array.Find(Keys, one => isKey(one.Key)).Reason is { } reason
            ? $"this setting has been removed, because {reason}. Delete it"
            : null;

    /// <summary>Checks the configuration below <c>raft</c>.</summary>
    /// <exception cref="RaftConfigException">It has a removed setting.</exception>
    public static void Check(Config raft)
    {
        // Another plug-in or dispatcher in the place of ours may have the same keys.
        foreach (var (key, _) in Keys)
        {
            if (raft.HasPath(key) && (key.Split('.') is not [var section, _] || IsOurs(section)))
                throw Refusal(key);
        }

        bool IsOurs(string section) => raft.GetString($"{section}.class", raft.GetString($"{section}.type", ""))
            .StartsWith("Raft.Actors.", StringComparison.Ordinal);
    }

    /// <summary>Checks the settings of one of our plug-ins, which can have any path.</summary>
    /// <param name="plugin">The settings.</param>
    /// <param name="section">Their default path.</param>
    /// <exception cref="ConfigurationException">They have a removed setting.</exception>
    public static void CheckPlugin(Config plugin, string section)
    {
        foreach (var (key, _) in Keys)
        {
            if (key.Split('.') is [var owner, var name] && section == $"raft.{owner}" && plugin.HasPath(name))
                throw new ConfigurationException(Refusal(key).Message);
        }
    }

    /// <summary>Checks the whole configuration of the program. An application may have these classes itself.</summary>
    /// <exception cref="RaftConfigException">It names a class that the program lacks.</exception>
    public static void CheckClasses(Config all)
    {
        foreach (var (key, removed, replacement) in Classes)
        {
            if (all.GetString(key, "") is { } value && value.StartsWith(removed, StringComparison.Ordinal))
                throw new RaftConfigException(
                    key, value, $"this class has been removed. Wherever you name it, write \"{replacement}\"");
        }
    }

    private static RaftConfigException Refusal(string key) => new($"raft.{key}", "…", ProblemOf(key.Equals)!);
}
