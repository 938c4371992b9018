using Akka.Actor;
using Akka.Persistence;
using Raft.Actors;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Something creates an empty journal while the real one is missing.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SecondJournalSpecs : JournalPlaceSpecs
{
    [Theory]
    [InlineData("group", "other.db", Usual)]
    [InlineData("deletion", "other.db", Usual)]
    [InlineData("actor", "journal.db", Usual)]
    [InlineData("actor", "other.db", Usual)]
    [InlineData("actor", "other.db", Own)]
    public async Task A_node_refuses_it_and_has_all_writes_with_the_real_one(string creator, string file, string plugin)
    {
        await Fill("old", file, plugin);
        File.Move(PathOf(file), PathOf("real.db"));

        await using (var host = Host(file, plugin))
        {
            await (creator switch
            {
                "group" => GroupHosts.Write(Start(host, "new", plugin).Client),
                "deletion" => host[0].Destroy("unknown", SettingsOf(host, plugin)),
                _ => Akka.Persistence.Persistence.Instance.Apply(host.Systems[0]).JournalFor(plugin)
                    .Ask<RecoverySuccess>(to => new ReplayMessages(1, 1, 1, "user", to), GroupHosts.MaxWait, default),
            });
        }

        await AssertRefused("old", file);
        Assert.Equal(2, await Read("old", "real.db"));
    }

    [Fact]
    public async Task Groups_with_separate_journals_start_from_their_own_even_after_a_move()
    {
        await Fill("old", "journal.db");
        await Fill("new", "second.db");
        File.Move(PathOf("second.db"), PathOf("moved.db"));

        await AssertRefused("new", "journal.db");
        Assert.Equal((2, 2), (await Read("old", "journal.db"), await Read("new", "moved.db")));
    }

    [Theory]
    [InlineData("journal.db")]
    [InlineData("bank-journal.db")]
    public async Task An_emptied_journal_inside_the_folder_is_only_damaged_and_can_be_recovered(string file)
    {
        await Fill("old", file);
        await File.WriteAllBytesAsync(PathOf(file), []);

        await using (var host = Host(file))
        {
            var group = Start(host, "old");
            await Wait.Until("it reports the loss", () => group.Problems().Any(
                problem => problem.Code == ProblemCode.EntriesLost));
        }

        await Recover("old", file);
        Assert.Equal(1, await Read("old", file));
    }

    [Fact]
    public async Task A_restore_does_not_take_a_node_without_its_journal_for_empty()
    {
        await RunUntilMark("old", "real.db");
        await using var host = Host("second.db");
        var client = Start(host, "source").Client;
        await GroupHosts.Write(client);
        using var backup = await client.Backup(GroupHosts.MaxWait);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => new OfflineNode(host.Systems[0], "old", SettingsOf(host)).Restore(backup, [host.MemberOf(0)]));

        Assert.Contains("is not the journal that raft-old-h0 has used", refusal.Message);
    }

    [Fact]
    public async Task A_deletion_warns_that_it_cannot_reach_the_journal()
    {
        await Fill("old", "real.db");
        await using var host = Host("second.db", hocon: "akka { loglevel = WARNING, loggers = [] }");
        using var log = Inbox.Create(host.Systems[0]);
        host.Systems[0].EventStream.Subscribe(log.Receiver, typeof(Akka.Event.Warning));

        Assert.True(await host[0].Destroy("old"));

        Assert.Contains("repeat the deletion", $"{await log.ReceiveAsync(GroupHosts.MaxWait)}");
    }

    [Fact]
    public async Task A_journal_is_still_its_own_when_a_snapshot_has_replaced_all_events()
    {
        await Fill("old", "real.db");
        await using var host = Host("real.db");
        var records = new PluginRecords(host.Systems[0], SettingsOf(host), "raft-old-h0");
        await records.DeleteEvents((await records.Last()).Number);

        Directory.CreateDirectory(PathOf("snapshots.db-journals"));
        var guard = JournalGuard.Of(host.Systems[0].Settings.Config, SettingsOf(host))!;

        Assert.Null(guard.WhyNotOwn("raft-old-h0"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Even_a_damaged_mark_shows_that_a_node_has_run(bool isDamaged)
    {
        await RunUntilMark("new", "real.db");
        await File.WriteAllBytesAsync(PathOf("second.db"), []);
        if (isDamaged)
            DiskNode.FlipInRow(PathOf("snapshots.db"), "snapshot", 1);

        await AssertRefused("new", "second.db");
        Assert.Equal(1, await Read("new", "real.db"));
    }

    [Fact]
    public async Task A_node_with_a_forgotten_plugin_does_not_take_the_journal_of_the_folder()
    {
        const string own = "orders.db";
        await Fill("other", "journal.db");
        await File.WriteAllBytesAsync(PathOf(own), []);        // the folder would record a missing file
        await RunUntilMark("old", own, state: 2);

        Assert.Equal(2, await Read("other", "journal.db"));
        await AssertRefused("old", "journal.db");
        Assert.Equal(2, await Read("old", own));
    }
}
