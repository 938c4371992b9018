using Akka.Actor;
using Akka.Event;
using Raft.Actors.Offline;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A journal outside the data folder is copied, as when it moves to another disk.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class CopiedJournalSpecs : JournalPlaceSpecs
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_refuses_the_copy_that_a_move_has_left_behind(bool isUpgrade)
    {
        await MoveAndWrite();
        if (isUpgrade)
            ForgetNotes();

        await AssertRefused("old", "disk/former.db");
        Assert.Equal(2, await Read("old", "disk/real.db"));
    }

    [Fact]
    public async Task The_last_events_of_its_own_file_are_given_up_only_by_an_operator()
    {
        await MoveAndWrite();
        await Overwrite("disk/real.db", with: "disk/former.db");

        Assert.Matches($"no voter has the entries.*{Consent}", await FailureOf("old", "disk/real.db"));
        Assert.Equal(1, await Read("old", "disk/real.db", Consent));
        Assert.Equal(1, await Read("old", "disk/real.db"));
    }

    /// <summary>A file that is overwritten in place looks to its node like one on a clone of its disk.</summary>
    [Fact]
    public async Task After_a_start_on_a_clone_a_node_takes_a_whole_copy_and_then_refuses_the_clone()
    {
        await MoveAndWrite();
        File.Copy(PathOf("disk/real.db"), PathOf("disk/whole.db"));
        await Overwrite("disk/real.db", with: "disk/former.db");
        Assert.Contains("no voter has the entries", await FailureOf("old", "disk/real.db"));

        await RunUntilMark("old", "disk/whole.db", state: 3);

        await Overwrite("disk/whole.db", with: "disk/real.db");
        await AssertRefused("old", "disk/whole.db");
    }

    [Fact]
    public async Task After_an_upgrade_a_node_refuses_the_copy_that_a_move_has_left_in_its_folder()
    {
        await RunUntilMark("old", "journal.db");
        File.Copy(PathOf("journal.db"), PathOf("disk/real.db"));
        await RunUntilMark("old", "disk/real.db", state: 2);
        ForgetNotes();

        await AssertRefused("old", "journal.db");
        Assert.Equal(2, await Read("old", "disk/real.db"));
    }

    [Fact]
    public async Task A_node_that_is_recovered_with_an_old_copy_refuses_the_longer_journal()
    {
        await MoveAndWrite(writes: 20);
        await Recover("old", "disk/former.db");
        await RunUntilMark("old", "disk/former.db");

        await AssertRefused("old", "disk/real.db");
        Assert.Equal(1, await Read("old", "disk/former.db"));
    }

    [Fact]
    public async Task After_an_operator_has_corrected_the_choice_the_node_refuses_the_first_one()
    {
        await MoveAndWrite();
        await Recover("old", "disk/former.db");
        await RunUntilMark("old", "disk/former.db", state: 3, writes: 30);
        await Recover("old", "disk/real.db");
        await RunUntilMark("old", "disk/real.db", state: 4);

        await AssertRefused("old", "disk/former.db");
        Assert.Equal(4, await Read("old", "disk/real.db"));
    }

    [Fact]
    public async Task A_copy_of_the_same_generation_is_outdated_although_the_counter_is_damaged()
    {
        await MoveAndWrite();
        // The short copy may get two new generations, so the former one must be higher than that.
        for (var generation = 1; generation <= 3; generation++)
        {
            await Recover("old", "disk/real.db");
            await RunUntilMark("old", "disk/real.db", state: 3);
        }

        File.Copy(PathOf("disk/real.db"), PathOf("disk/short.db"));
        await RunUntilMark("old", "disk/real.db", state: 4, writes: 20);
        await File.WriteAllTextAsync(PathOf("snapshots.db-journals/.generation"), "\0\0");

        await Recover("old", "disk/short.db");
        await RunUntilMark("old", "disk/short.db", state: 5);

        await AssertRefused("old", "disk/real.db");
    }

    [Fact]
    public async Task After_a_recovery_on_a_clone_the_node_refuses_the_original()
    {
        await MoveAndWrite();
        File.Copy(PathOf("disk/real.db"), PathOf("disk/whole.db"));
        await Overwrite("disk/real.db", with: "disk/former.db");
        await Recover("old", "disk/real.db");

        await Overwrite("disk/real.db", with: "disk/whole.db");

        await AssertRefused("old", "disk/real.db");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_old_copy_does_not_bring_a_deleted_replica_back_even_as_a_clone(bool runsAgain)
    {
        await MoveAndWrite();
        await using (var host = Host("disk/real.db"))
        {
            Assert.True(await host[0].Destroy("old"));
            if (runsAgain)                      // as a shard that moves away and back
                await RecordsOf(host).Forget();
        }

        if (runsAgain)
            await RunUntilMark("old", "disk/real.db", state: 3);
        await Overwrite("disk/real.db", with: "disk/former.db");

        await AssertRefused("old", "disk/real.db");
    }

    [Fact]
    public async Task A_deleted_replica_stays_gone_when_another_one_is_recovered_from_the_old_copy()
    {
        await RunUntilMark("moved", "disk/former.db", state: 7);
        await MoveAndWrite();
        await using (var host = Host("disk/real.db"))
            Assert.True(await host[0].Destroy("moved"));

        await Recover("old", "disk/former.db");

        await AssertRefused("moved", "disk/former.db");
        await using (var host = Host("disk/former.db"))
            await (await new OfflineNode(host.Systems[0], "moved", SettingsOf(host)).FindEmptyRefusal())!.End();
        Assert.Equal((1, 0), (await Read("old", "disk/former.db"), await Read("moved", "disk/former.db")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_is_recovered_from_its_snapshot_if_the_copy_is_from_before_its_deletion(bool isCompacted)
    {
        await CopyAndDelete(isCompacted);
        await Fill("old", "disk/real.db");
        await AssertRefused("old", "disk/former.db");

        await Recover("old", "disk/former.db");

        Assert.Equal(1, await Read("old", "disk/former.db"));
        await AssertRefused("old", "disk/real.db");
        AssertSetAside();
    }

    [Fact]
    public async Task A_replica_without_a_snapshot_starts_empty_with_a_compacted_copy_from_before_its_deletion()
    {
        await CopyAndDelete(isCompacted: true);
        await RunUntilMark("old", "disk/real.db");

        await using (var host = Host("disk/former.db"))
            await (await new OfflineNode(host.Systems[0], "old", SettingsOf(host)).FindEmptyRefusal())!.End();

        Assert.Equal(0, await Read("old", "disk/former.db"));
        AssertSetAside();
    }

    [Fact]
    public async Task The_recovery_of_one_replica_leaves_the_short_journal_of_another_one_to_its_voters()
    {
        await RunUntilMark("short", "disk/former.db");
        await MoveAndWrite();
        await RunUntilMark("short", "disk/real.db", state: 2);
        await Recover("old", "disk/real.db");
        await Overwrite("disk/real.db", with: "disk/former.db");
        await AssertRefused("old", "disk/real.db");

        await Recover("old", "disk/real.db");

        Assert.Equal(1, await Read("short", "disk/real.db", Consent));
    }

    [Fact]
    public async Task A_recovery_gives_up_no_event_of_the_own_journal_although_it_does_not_fit()
    {
        await Fill("old", "disk/real.db");
        await using var host = Host("disk/real.db");
        var (last, _) = await RecordsOf(host).Last();
        await RecordsOf(host).Write(last + 1, new Actors.Protocol.TermStarted(0));

        await Assert.ThrowsAsync<InvalidDataException>(
            () => new OfflineNode(host.Systems[0], "old", SettingsOf(host)).Recover([host.MemberOf(0)], "a spec"));

        Assert.Equal(last + 1, (await RecordsOf(host).Last()).Number);
    }

    [UnixFact]
    public async Task A_refused_copy_stays_refused_when_the_data_folder_is_replaced()
    {
        await MoveAndWrite();
        File.CreateSymbolicLink(PathOf("journal.db"), PathOf("disk/former.db"));
        await AssertRefused("old", "journal.db");
        EmptyFolder();

        Assert.Matches("has refused .*former.db before", await FailureOf("old", "journal.db"));
        Assert.Contains("has refused", await FailureOf("old", "disk/former.db"));

        await File.WriteAllBytesAsync(PathOf("disk/former.db"), []);
        await RunUntilMark("old", "journal.db", state: 3);
        EmptyFolder();
        Assert.Equal(3, await Read("old", "journal.db"));
    }

    /// <summary>Earlier versions start too, and the journal may well be the latest one.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_warns_of_a_journal_that_has_outlived_its_folder(bool isEmptied)
    {
        await MoveAndWrite();
        ForgetNotes();
        if (isEmptied)
            EmptyFolder();
        await using var host = Host("disk/real.db", hocon: "akka { loglevel = WARNING, loggers = [] }");
        using var log = Inbox.Create(host.Systems[0]);
        host.Systems[0].EventStream.Subscribe(log.Receiver, typeof(Warning));

        Assert.Equal(2, await GroupHosts.Read(Start(host, "old").Client));

        host.Systems[0].Log.Warning("no other warning");
        Assert.Contains(
            isEmptied ? "although its data folder is empty" : "no other warning",
            $"{await log.ReceiveAsync(GroupHosts.MaxWait)}");
    }

    [Fact]
    public async Task A_node_with_an_empty_folder_names_its_compacted_journal_as_the_obstacle()
    {
        await Fill("old", "disk/real.db");
        await using (var host = Host("disk/real.db"))
            await RecordsOf(host).DeleteEvents(1);
        EmptyFolder();
        Directory.Delete(PathOf("snapshots.db-copies"), recursive: true);

        Assert.Contains("outside that folder, move it aside too", await FailureOf("old", "disk/real.db"));
    }

    private static PluginRecords RecordsOf(GroupHosts host) => new(host.Systems[0], SettingsOf(host), "raft-old-h0");

    /// <summary>Leaves a replica with the state 7 in former.db, and deletes it from the copy real.db.</summary>
    private async Task CopyAndDelete(bool isCompacted)
    {
        await RunUntilMark("old", "disk/former.db", state: 7, writes: 30);
        await using (var host = Host("disk/former.db"))
            await RecordsOf(host).DeleteEvents(isCompacted ? 20 : 0);
        File.Copy(PathOf("disk/former.db"), PathOf("disk/real.db"));
        await using var next = Host("disk/real.db");
        Assert.True(await next[0].Destroy("old"));
        await RecordsOf(next).Forget();         // as the restore or the move of a shard does
    }

    private void AssertSetAside()
    {
        var copy = Path.Combine(Assert.Single(Directory.GetDirectories(PathOf("disk/set-aside"))), "former.db");
        using var events = RecordTable.OfEvents(copy).Open();
        Assert.True(events!.HighestNumberOf("raft-old-h0") > 30);
    }

    private void EmptyFolder()
    {
        SqliteFile.Delete(PathOf("snapshots.db"));
        ForgetNotes();
    }

    private async Task Overwrite(string file, string with) =>
        await File.WriteAllBytesAsync(PathOf(file), await File.ReadAllBytesAsync(PathOf(with)));

    /// <summary>Leaves the state 1 in former.db, and the state 2 in its copy real.db.</summary>
    private async Task MoveAndWrite(int writes = 1)
    {
        await RunUntilMark("old", "disk/former.db");
        File.Copy(PathOf("disk/former.db"), PathOf("disk/real.db"));
        await RunUntilMark("old", "disk/real.db", state: 2, writes);
    }
}
