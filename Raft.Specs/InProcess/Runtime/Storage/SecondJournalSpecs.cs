using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Something creates an empty journal while the disk of the real one is not mounted.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SecondJournalSpecs : JournalPlaceSpecs
{
    [Theory]
    [InlineData("group", "other.db", Usual)]
    [InlineData("deletion", "other.db", Usual)]
    [InlineData("actor", "journal.db", Usual)]
    [InlineData("actor", "other.db", Usual)]
    [InlineData("actor", "disk/other.db", Own)]
    public async Task A_node_refuses_it_and_has_all_writes_after_the_mount(string creator, string file, string plugin)
    {
        await Fill("old", file, plugin);
        File.Move(PathOf(file), PathOf("disk/real.db"));
        ForgetNotes();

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
        Assert.Equal(2, await Read("old", "disk/real.db"));
    }

    [Fact]
    public async Task Groups_with_separate_journals_start_from_their_own_even_after_a_move()
    {
        await Fill("old", "journal.db");
        await Fill("new", "disk/second.db");
        File.Move(PathOf("disk/second.db"), PathOf("disk/moved.db"));

        await AssertRefused("new", "journal.db");
        Assert.Equal((2, 2), (await Read("old", "journal.db"), await Read("new", "disk/moved.db")));
    }

    [Theory]
    [InlineData("journal.db")]
    [InlineData("bank-journal.db")]
    public async Task An_emptied_journal_inside_the_folder_is_only_damaged(string file)
    {
        await Fill("old", file);
        await File.WriteAllBytesAsync(PathOf(file), []);

        Assert.Equal(1, await Read("old", file));
    }

    [Fact]
    public async Task All_groups_accept_a_whole_journal_that_an_earlier_version_has_made()
    {
        await Fill("old", "disk/real.db");
        await Fill("new", "disk/real.db");
        using (var file = DiskNode.Open(PathOf("disk/real.db")))
            file.Run("PRAGMA application_id = 0");

        Assert.Equal((2, 2), (await Read("old", "disk/real.db"), await Read("new", "disk/real.db")));
    }

    [Fact]
    public async Task The_consent_to_lose_entries_does_not_let_a_node_take_another_journal()
    {
        await Fill("old", "disk/real.db");
        await File.WriteAllBytesAsync(PathOf("disk/second.db"), []);

        Assert.Contains("is not the journal", await FailureOf("old", "disk/second.db", Consent));
        Assert.Equal(2, await Read("old", "disk/real.db", Consent));
    }

    [Fact]
    public async Task A_node_that_has_begun_again_refuses_its_former_journal()
    {
        await RunUntilMark("other", "disk/second.db");
        await RunUntilMark("old", "disk/real.db");
        SqliteFile.Delete(PathOf("snapshots.db"));
        await Fill("other", "disk/second.db");
        await Fill("old", "disk/second.db");

        await AssertRefused("old", "disk/real.db");
        Assert.Equal(2, await Read("old", "disk/second.db"));
    }

    [Fact]
    public async Task A_restore_does_not_take_a_node_without_its_journal_for_empty()
    {
        await RunUntilMark("old", "disk/real.db");
        await using var host = Host("disk/second.db");
        var client = Start(host, "source").Client;
        await GroupHosts.Write(client);
        using var backup = await client.Backup(GroupHosts.MaxWait);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => new OfflineNode(host.Systems[0], "old", SettingsOf(host)).Restore(backup, [host.MemberOf(0)]));

        Assert.Contains("is not the journal that raft-old-h0 has used", refusal.Message);
    }

    [UnixFact]
    public async Task An_empty_file_behind_a_link_is_refused_until_an_operator_recovers_the_node()
    {
        File.CreateSymbolicLink(PathOf("journal.db"), PathOf("target.db"));
        await Fill("old", "journal.db");
        await File.WriteAllBytesAsync(PathOf("target.db"), []);
        await AssertRefused("old", "journal.db");

        await using (var host = Host("journal.db"))
        {
            var node = new OfflineNode(host.Systems[0], "old", SettingsOf(host));
            var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => node.Move([host.MemberOf(0)], "a spec"));
            Assert.Contains("is not the journal", refusal.Message);
            await node.Recover([host.MemberOf(0)], "a spec");
        }

        Assert.Equal(1, await Read("old", "journal.db"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_node_starts_and_then_refuses_another_journal(bool hasStartedEmpty)
    {
        await Fill("old", "disk/second.db");
        await using (var host = Host("disk/real.db"))
        {
            var client = Start(host, "source").Client;
            await GroupHosts.Write(client, 7);
            using var backup = await client.Backup(GroupHosts.MaxWait);
            if (hasStartedEmpty)
                await new PluginRecords(host.Systems[0], SettingsOf(host), "raft-new-h0").Write(
                    1, new NodeBootstrapped(SettingsOf(host).ClusterId, new("h0"), 1, ClusterConfiguration.Empty));
            await new OfflineNode(host.Systems[0], "new", SettingsOf(host)).Restore(backup, [host.MemberOf(0)]);
        }

        await AssertRefused("new", "disk/second.db");
        ForgetNotes();
        Assert.Equal(7, await Read("new", "disk/real.db"));
        await RunUntilMark("new", "disk/real.db");
        ForgetNotes();
        await AssertRefused("new", "disk/second.db");
        Assert.Equal(1, await Read("new", "disk/real.db"));
    }

    [Fact]
    public async Task A_deletion_warns_that_it_cannot_reach_the_journal()
    {
        await Fill("old", "disk/real.db");
        await using var host = Host("disk/second.db", hocon: "akka { loglevel = WARNING, loggers = [] }");
        using var log = Inbox.Create(host.Systems[0]);
        host.Systems[0].EventStream.Subscribe(log.Receiver, typeof(Akka.Event.Warning));

        Assert.True(await host[0].Destroy("old"));

        Assert.Contains("repeat the deletion", $"{await log.ReceiveAsync(GroupHosts.MaxWait)}");
    }

    [Fact]
    public async Task A_journal_is_still_its_own_when_a_snapshot_has_replaced_all_events()
    {
        await Fill("old", "disk/real.db");
        await using var host = Host("disk/real.db");
        var records = new PluginRecords(host.Systems[0], SettingsOf(host), "raft-old-h0");
        await records.DeleteEvents((await records.Last()).Number);

        ForgetNotes();
        var guard = JournalGuard.Of(host.Systems[0].Settings.Config, SettingsOf(host))!;

        Assert.Null(guard.WhyNotOwn("raft-old-h0"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_a_note_even_a_damaged_mark_shows_that_a_node_has_run(bool isDamaged)
    {
        await RunUntilMark("new", "disk/real.db");
        await File.WriteAllBytesAsync(PathOf("disk/second.db"), []);
        ForgetNotes();
        if (isDamaged)
            DiskNode.FlipInRow(PathOf("snapshots.db"), "snapshot", 1);

        await AssertRefused("new", "disk/second.db");
        Assert.Equal(1, await Read("new", "disk/real.db"));
    }

    [Fact]
    public async Task The_note_counts_although_no_mark_shows_an_entry_yet()
    {
        await RunUntilMark("new", "disk/real.db");
        await using (var host = Host("disk/real.db"))
        {
            var images = PluginImages.Of(host.Systems[0], "raft-new-h0", SettingsOf(host));
            await Task.Run(() => images.SaveMark(images.LoadMark()! with { Position = 1, LastLogIndex = 0 }));
        }

        await File.WriteAllBytesAsync(PathOf("disk/second.db"), []);

        await AssertRefused("new", "disk/second.db");
    }

    [Theory]
    [InlineData("disk/real.db")]
    [InlineData("orders.db")]
    public async Task A_node_with_a_forgotten_plugin_does_not_take_the_journal_of_the_folder(string own)
    {
        await Fill("other", "journal.db");
        await File.WriteAllBytesAsync(PathOf(own), []);        // a missing file would make the folder keep notes
        await RunUntilMark("old", own, state: 2);
        ForgetNotes();

        Assert.Equal(2, await Read("other", "journal.db"));
        await AssertRefused("old", "journal.db");
        Assert.Equal(2, await Read("old", own));
    }

    [LinuxFact]
    public async Task A_mount_over_the_open_second_journal_leaves_the_note_alone()
    {
        await Fill("old", "disk/real.db");
        Directory.Move(PathOf("disk"), PathOf("unmounted"));
        Directory.CreateDirectory(PathOf("disk"));
        await using (var host = Host("disk/real.db"))
        {
            await new PluginRecords(host.Systems[0], SettingsOf(host), "user").Last();
            Directory.Move(PathOf("disk"), PathOf("hidden"));
            Directory.Move(PathOf("unmounted"), PathOf("disk"));

            var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(
                () => Start(host, "old").Stopped.WaitAsync(GroupHosts.MaxWait));
            Assert.Contains("hidden by a mount", failure.Message);
        }

        Assert.Equal(2, await Read("old", "disk/real.db"));
    }

    [Fact]
    public async Task A_node_that_cannot_replace_its_note_writes_nothing()
    {
        await Fill("old", "disk/real.db");
        File.Copy(PathOf("disk/real.db"), PathOf("disk/second.db"));
        Directory.CreateDirectory(PathOf($"snapshots.db-journals/raft-old-h0{DurableFile.Unfinished}"));

        Assert.Contains("cannot record which journal it uses", await FailureOf("old", "disk/second.db"));
    }
}
