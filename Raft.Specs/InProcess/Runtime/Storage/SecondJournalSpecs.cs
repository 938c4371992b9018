using Akka.Actor;
using Akka.Persistence;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Something creates an empty journal while the disk of the real one is not mounted.</summary>
public sealed class SecondJournalSpecs : IDisposable
{
    private const string Usual = "raft.journal", Own = "own-journal";

    private readonly TempFolder _folder = TempFolder.Create("second-journal");

    private string Marker => PathOf("snapshots.db.several-journals");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("group")]
    [InlineData("deletion")]
    [InlineData("actor")]
    public async Task A_node_refuses_it_and_has_all_writes_after_the_mount(string creator)
    {
        var plugin = creator == "actor" ? Usual : Own;
        await Fill("old", "real.db", plugin);
        Assert.False(File.Exists(Marker));

        await using (var host = Host("second.db", plugin))
        {
            await (creator switch
            {
                "group" => GroupHosts.Write(Start(host, "new", plugin).Client),
                "deletion" => host[0].Destroy("unknown", SettingsOf(host, plugin)),
                _ => Akka.Persistence.Persistence.Instance.Apply(host.Systems[0]).JournalFor(plugin)
                    .Ask<RecoverySuccess>(to => new ReplayMessages(1, 1, 1, "user", to), GroupHosts.MaxWait, default),
            });
        }

        await AssertRefused("old", "second.db");
        Assert.Equal(2, await Read("old", "real.db"));
    }

    [Fact]
    public async Task Groups_with_separate_journals_start_from_their_own_even_after_a_move()
    {
        await Fill("old", "real.db");
        await Fill("new", "second.db");
        File.Move(PathOf("second.db"), PathOf("moved.db"));

        await AssertRefused("new", "real.db");
        Assert.Equal((2, 2), (await Read("old", "real.db"), await Read("new", "moved.db")));
    }

    [Fact]
    public async Task Without_the_marker_a_node_continues_from_its_snapshot()
    {
        await Fill("old", "real.db");
        await Fill("new", "second.db");
        Execute("snapshots.db", "DELETE FROM snapshot WHERE manifest = 'HW'");
        await AssertRefused("new", "real.db");

        File.Delete(Marker);

        Assert.Equal(1, await Read("new", "real.db"));
    }

    [Fact]
    public async Task A_journal_is_still_its_own_when_a_snapshot_has_replaced_all_events()
    {
        await Fill("old", "real.db");
        await Fill("new", "second.db");
        await using var host = Host("real.db");
        var records = new PluginRecords(host.Systems[0], SettingsOf(host), "raft-old-h0");
        await records.DeleteEvents((await records.Last()).Number);

        var guard = JournalGuard.Of(host.Systems[0].Settings.Config, SettingsOf(host))!;

        Assert.Null(Record.Exception(() => guard.Require("raft-old-h0")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_a_snapshot_the_mark_tells_the_journals_apart(bool hasBegunInSecond)
    {
        await Fill("old", "real.db");
        await RunUntilMark(hasBegunInSecond ? "new" : "other", "second.db");
        Execute("snapshots.db", "DELETE FROM snapshot WHERE manifest = 'HW'");
        await RunUntilMark("new", "real.db");

        await AssertRefused("new", "second.db");
        Assert.Equal(1, await Read("new", "real.db"));
    }

    private static RaftSettings SettingsOf(GroupHosts host, string plugin = Usual) =>
        RaftSettings.Create(host.Systems[0].Settings.Config.GetConfig("raft")) with { JournalPluginId = plugin };

    private static RaftGroup Start(GroupHosts host, string group, string plugin = Usual) =>
        host[0].Start(group, SettingsOf(host, plugin), Ballast.Create);

    private string PathOf(string file) => Path.Combine(_folder, file).WithSlashes();

    private GroupHosts Host(string journal, string plugin = Usual) => GroupHosts.Local($$"""
        {{plugin}}.class = "{{typeof(SqliteJournal).FullName}}, Raft.Actors"
        {{plugin}}.connection-string = "Data Source={{PathOf(journal)}}"
        raft.snapshots.connection-string = "Data Source={{PathOf("snapshots.db")}}"
        """);

    /// <summary>Leaves the state 1 in a snapshot, and the state 2 in the journal.</summary>
    private async Task Fill(string group, string journal, string plugin = Usual)
    {
        await using var host = Host(journal, plugin);
        var client = Start(host, group, plugin).Client;
        await GroupHosts.Write(client, 1);
        Assert.IsType<CommandAnswer.Committed>(await client.TakeSnapshot(GroupHosts.MaxWait));
        await GroupHosts.Write(client, 2);
    }

    private async Task RunUntilMark(string group, string journal)
    {
        await using var host = Host(journal);
        var client = Start(host, group).Client;
        var marks = new PluginRecords(host.Systems[0], SettingsOf(host), $"raft-{group}-h0{PluginImages.MarkEnding}");
        using var patience = new CancellationTokenSource(GroupHosts.MaxWait);
        do
            await GroupHosts.Write(client);
        while (await marks.Snapshot().WaitAsync(patience.Token) is null);
    }

    private async Task<int> Read(string group, string journal)
    {
        await using var host = Host(journal);
        return await GroupHosts.Read(Start(host, group).Client);
    }

    private async Task AssertRefused(string group, string journal)
    {
        await using var host = Host(journal);
        var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(
            () => Start(host, group).Stopped.WaitAsync(GroupHosts.MaxWait));
        Assert.Contains($"{journal} is not the journal that raft-{group}-h0 has used", failure.Message);
    }

    private void Execute(string file, string sql)
    {
        using var connection = DiskNode.Open(PathOf(file));
        connection.Run(sql);
    }
}
