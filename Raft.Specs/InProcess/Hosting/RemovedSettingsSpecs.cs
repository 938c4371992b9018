using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>The program and the library refuse a setting of an earlier release, and say what to do.</summary>
public sealed class RemovedSettingsSpecs : IDisposable
{
    private const string Advice = "this setting has been removed, because .*\\. Delete it$";

    private readonly TempFolder _folder = TempFolder.Create("settings");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("caught-up-entries", "64", Advice)]
    [InlineData("accept-lost-entries", "on", Advice)]
    [InlineData("vote-by-mark", "off", Advice)]
    [InlineData("journal-dispatcher.throughput", "1", Advice)]
    [InlineData("journal-dispatcher.dedicated-thread-pool.thread-count", "4", Advice)]
    [InlineData("journal.table-name", "events", Advice)]
    [InlineData("journal.metadata-table-name", "numbers", Advice)]
    [InlineData("snapshots.table-name", "images", Advice)]
    [InlineData("heartbeat-interval", "90", "must be a duration with its unit")]
    public void A_file_a_text_and_a_section_get_the_same_advice(string key, string value, string advice)
    {
        var setting = $"raft.{key} = {value}";

        Assert.Matches($"node.conf:3: raft.{key} = {value}: {advice}", RefusalOfProgram(setting));
        Assert.Matches(advice, Assert.Throws<RaftConfigException>(() => InLibrary(setting)).Message);
        Assert.Matches(advice, Assert.Throws<RaftConfigException>(() => InSection(key, value)).Message);
    }

    [Fact]
    public void A_section_may_spell_it_as_usual() =>
        Assert.Matches(Advice, Assert.Throws<RaftConfigException>(() => InSection("voteByMark", "true")).Message);

    [Fact]
    public void Our_plugin_refuses_the_name_of_a_table_under_any_path()
    {
        var plugin = ConfigurationFactory.ParseString("connection-string = \"Data Source=:memory:\", table-name = x");

        var refusal = Assert.Throws<ConfigurationException>(() => SqliteFile.Open(plugin, "raft.journal", _ => { }));

        Assert.Matches(Advice, refusal.Message);
    }

    [Theory]
    [InlineData("raft.journal { class = \"Other.Journal, Other\", table-name = events }")]
    [InlineData("raft.journal-dispatcher { type = Dispatcher, throughput = 1 }")]
    public void Another_plugin_or_dispatcher_keeps_its_settings(string setting) =>
        Assert.Equal("n1", InLibrary(setting).Node.Value);

    [Theory]
    [InlineData("raft.journal.class", "Akka.Persistence.Sqlite.Journal.SqliteJournal, Akka.Persistence.Sqlite")]
    [InlineData("raft.snapshots.class", "Akka.Persistence.Sqlite.Snapshot.SqliteSnapshotStore")]
    [InlineData("akka.actor.serializers.akka-misc", "Raft.Host.Security.HarmlessSerializer, Raft.Host")]
    public void The_program_names_the_class_that_replaces_a_removed_one(string key, string removed) =>
        Assert.NotNull(Type.GetType(RefusalOfProgram($"{key} = \"{removed}\"").Split('"')[^2]));

    [Theory]
    [InlineData("raft.pending.max-size = 1100KiB")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 1100KiB")]
    public void The_program_refuses_a_limit_without_room_for_its_largest_command(string setting) =>
        Assert.Contains("raft.max-command-size", RefusalOfProgram(setting));

    private static RaftSettings InLibrary(string setting) => RaftSettings.Create(
        ConfigurationFactory.ParseString($"raft.node = n1\n{setting}").WithFallback(RaftSettings.DefaultConfig())
            .GetConfig("raft"));

    private static void InSection(string key, string value)
    {
        var options = new RaftGroupOptions { Node = "n1" };
        var all = new ConfigurationBuilder().AddInMemoryCollection([new($"raft:{key.Replace('.', ':')}", value)]);
        SettingsSection.Read(all.Build().GetSection("raft"), options);
        HostedSettings.Read(options, RaftSettings.DefaultConfig());
    }

    private string RefusalOfProgram(string setting)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $"""
            raft.node = node-1
            raft.members.node-1 = "127.0.0.1:21882"
            {setting}
            raft.host.http.port = 21881
            """);
        return Assert.Throws<UsageException>(() => NodePlan.MakeOffline([file], [], _folder)).Message;
    }
}
