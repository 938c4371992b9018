using Raft.Host.Nodes;

namespace Raft.Specs.Released;

/// <summary>Settings of released versions that have another form now.</summary>
public sealed class OldSettingsSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("settings");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_time_without_a_unit_is_in_milliseconds()
    {
        var plan = Read("raft.heartbeat-interval = 90\nraft.election-timeout { min = 500, max = 1000 }");

        Assert.Equal(TimeSpan.FromMilliseconds(90), plan.Raft.Consensus.HeartbeatInterval);
        Assert.Equal(3, plan.SettingWarnings.Count);
        Assert.Contains(plan.SettingWarnings, warning => warning.EndsWith(
            "node.conf:4: raft.heartbeat-interval = 90 is an old form. Write 90ms.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("raft.caught-up-entries = 64")]
    [InlineData("raft.journal-dispatcher.throughput = 1")]
    [InlineData("raft.journal-dispatcher.dedicated-thread-pool.thread-count = 4")]
    [InlineData("raft.journal-dispatcher { dedicated-thread-pool { thread-count = 2 } }")]
    public void A_setting_without_effect_is_a_warning(string setting) =>
        Assert.Contains(
            "has no effect any more", Assert.Single(Read(setting).SettingWarnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("raft.journal.table-name = events")]
    [InlineData("raft.journal.metadata-table-name = numbers")]
    [InlineData("raft.snapshots.table-name = images")]
    public void The_name_of_an_existing_table_is_a_warning(string setting) =>
        Assert.Contains(
            "only for existing files", Assert.Single(Read(setting).SettingWarnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("", 1552)]
    [InlineData("raft.pending.max-size = 1100KiB", 1032)]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 1100KiB", 1032)]
    [InlineData("raft.pending.max-size = 1100KiB, raft.max-command-size = 500KiB", 500)]
    public void Limits_without_room_for_the_larger_command_keep_its_earlier_size(string setting, int kibibytes) =>
        Assert.Equal(kibibytes * 1024, Read(setting).Raft.Consensus.MaxCommandBytes);

    [Fact]
    public void The_old_names_of_classes_mean_the_present_ones()
    {
        var plan = Read("""
            raft.journal.class = "Akka.Persistence.Sqlite.Journal.SqliteJournal, Akka.Persistence.Sqlite"
            raft.snapshots.class = "Akka.Persistence.Sqlite.Snapshot.SqliteSnapshotStore, Akka.Persistence.Sqlite"
            akka.actor.serializers.akka-misc = "Raft.Host.Security.HarmlessSerializer, Raft.Host"
            akka.actor.serialization-identifiers."Raft.Host.Security.HarmlessSerializer, Raft.Host" = 16
            """);

        Assert.Equal(3, plan.SettingWarnings.Count);
        string[] keys = ["raft.journal.class", "raft.snapshots.class", "akka.actor.serializers.akka-misc"];
        foreach (var key in keys)
            Assert.NotNull(Type.GetType(plan.Config.GetString(key)));
    }

    private NodePlan Read(string settings)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $"""
            raft.node = node-1
            raft.members.node-1 = "127.0.0.1:21882"
            raft.host.http.port = 21881
            {settings}
            """);
        return NodePlan.MakeOffline([file], [], _folder);
    }
}
