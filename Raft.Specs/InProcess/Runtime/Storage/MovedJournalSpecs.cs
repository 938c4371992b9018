using System.Text.RegularExpressions;
using Akka.Configuration;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// A journal outside the data folder is refused, and after its move only the right file is accepted. The nodes here
/// write under the name real.db, so their marks do not name journal.db, like those of a journal outside.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class MovedJournalSpecs : JournalPlaceSpecs
{
    private const string Journal = "journal.db", Real = "real.db", Former = "former.db";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task In_another_folder_nothing_uses_it_until_the_operator_has_followed_the_message(bool isNameTaken)
    {
        await Fill("old", Real);
        File.Move(PathOf(Real), PathOf($"disk/{Journal}"));
        if (isNameTaken)
            await File.WriteAllTextAsync(PathOf(Journal), "another file");
        var before = Contents(PathOf(""));

        var refusal = await FailureOf("old", $"disk/{Journal}");
        await using (var host = Host($"disk/{Journal}"))
        {
            var (node, members) = (new OfflineNode(host.Systems[0], "old", SettingsOf(host)), host.MemberOf(0));
            Exception[] others =
            [
                await Assert.ThrowsAsync<InvalidDataException>(() => node.Recover([members], "a spec")),
                await Assert.ThrowsAsync<InvalidDataException>(() => node.Move([members], "a spec")),
                await Assert.ThrowsAsync<ConfigurationException>(() => host[0].Destroy("old")),
                await Assert.ThrowsAsync<RaftNodeFailedException>(
                    () => host[0].StartShards("set", 2, Ballast.Create)[1].Stopped.WaitAsync(GroupHosts.MaxWait)),
            ];
            Assert.All(others, other => Assert.Contains("is in another folder", other.Message));
        }

        Assert.Equal(before, Contents(PathOf("")));
        Follow(refusal);
        var moved = isNameTaken ? "journal-2.db" : Journal;
        Assert.Contains($"{moved}\". See", refusal);
        Assert.Equal(2, await Read("old", moved));
    }

    [UnixFact]
    public async Task A_link_is_refused_also_while_its_disk_is_not_mounted()
    {
        await Fill("old", Real);
        File.CreateSymbolicLink(PathOf(Journal), $"disk/{Real}");
        Assert.Contains($"mount the disk with {PathOf($"disk/{Real}")};", await FailureOf("old", Journal));
        Assert.Empty(Directory.GetFiles(PathOf("disk")));
        File.Move(PathOf(Real), PathOf($"disk/{Real}"));

        Follow(await FailureOf("old", Journal));

        Assert.Equal(2, await Read("old", Journal));
    }

    [UnixFact]
    public async Task The_whole_folder_may_be_reached_through_a_link()
    {
        await Fill("old", Journal);
        Directory.CreateSymbolicLink(PathOf("disk/link"), PathOf(""));
        await using var host = GroupHosts.Local($"""
            raft.journal.connection-string = "Data Source={PathOf($"disk/link/{Journal}")}"
            raft.snapshots.connection-string = "Data Source={PathOf("disk/link/snapshots.db")}"
            """);

        Assert.Equal(2, await GroupHosts.Read(Start(host, "old").Client));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_empty_journal_and_an_older_copy_are_refused(bool hasNote)
    {
        await CopyAndWrite(hasNote);

        await File.WriteAllBytesAsync(PathOf(Journal), []);
        await AssertRefused("old", Journal);
        Put(Former);
        await AssertRefused("old", Journal);

        Put(Real);
        Assert.Equal(2, await Read("old", Journal));
    }

    [Fact]
    public async Task An_older_copy_is_refused_also_after_the_node_has_run_with_the_moved_journal()
    {
        await CopyAndWrite(hasNote: true);
        Put(Real);
        await RunUntilMark("old", Journal, state: 3);

        Put(Former);

        await AssertRefused("old", Journal);
    }

    [Fact]
    public async Task Without_a_note_and_a_mark_the_snapshot_shows_that_an_empty_journal_is_wrong()
    {
        await Fill("old", Real);
        using (var file = DiskNode.Open(PathOf("snapshots.db")))
            file.Run("DELETE FROM snapshot WHERE manifest = 'HW'");
        await File.WriteAllBytesAsync(PathOf(Journal), []);

        await AssertRefused("old", Journal);
    }

    [Fact]
    public async Task A_copy_that_the_node_had_found_short_before_the_move_is_refused()
    {
        await CopyAndWrite();
        await using (var host = Host(Real))
        {
            var images = PluginImages.Of(host.Systems[0], "raft-old-h0", SettingsOf(host));
            await Task.Run(() => images.SaveMark(images.LoadMark()! with { Position = long.MaxValue }));
        }

        Put(Former);
        await AssertRefused("old", Journal);
        Put(Real);
        Assert.Equal(2, await Read("old", Journal));
    }

    [Theory]
    [InlineData(7, 0)]
    [InlineData(8, 1)]
    public async Task A_long_journal_with_another_stamp_is_refused_even_after_a_start(int identity, int generation)
    {
        await CopyAndWrite();
        Put(Real);
        await RunUntilMark("old", Journal);

        Stamp(Journal, identity, generation);

        await AssertRefused("old", Journal);
    }

    [Theory]
    [InlineData(false, 7)]
    [InlineData(true, 7)]
    [InlineData(true, 8)]
    public async Task A_recovery_accepts_the_loss(bool hasNote, int identity)
    {
        await CopyAndWrite(hasNote, writes: 20);
        Put(Former);
        if (hasNote)
            Stamp(Journal, identity, 1);
        await AssertRefused("old", Journal);

        await Recover("old", Journal);

        Assert.Equal((1, 1), (await Read("old", Journal), await Read("old", Journal)));
    }

    [Fact]
    public async Task A_refused_copy_stays_refused_when_the_data_folder_has_been_emptied()
    {
        await CopyAndWrite(hasNote: false);
        SqliteFile.Delete(PathOf("snapshots.db"));
        File.Move(PathOf(Former), PathOf($"disk/{Journal}"));
        Directory.CreateDirectory(PathOf($"disk/{Journal}-refused"));
        await File.WriteAllBytesAsync(PathOf($"disk/{Journal}-refused/raft-old-h0"), []);

        Follow(await FailureOf("old", $"disk/{Journal}"));

        await AssertRefused("old", Journal);
        await File.WriteAllBytesAsync(PathOf(Journal), []);
        Assert.Equal((0, 0), (await Read("old", Journal), await Read("old", Journal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_is_recovered_from_its_snapshot_if_the_copy_is_from_before_its_deletion(bool isCompacted)
    {
        await CopyAndDelete(isCompacted);
        await Fill("old", Real);
        Stamp(Real, 7, 1, "old");
        await AssertRefused("old", Former);

        await Recover("old", Former);

        Assert.Equal(1, await Read("old", Former));
        AssertSetAside();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_without_a_snapshot_starts_empty_with_a_copy_from_before_its_deletion(bool hasRunAgain)
    {
        await CopyAndDelete(isCompacted: true);
        if (hasRunAgain)
            await RunUntilMark("old", Real);
        Stamp(Real, 7, 1, "old");
        await AssertRefused("old", Former);

        await using (var host = Host(Former))
            await (await new OfflineNode(host.Systems[0], "old", SettingsOf(host)).FindEmptyRefusal())!.End();

        Assert.Equal(0, await Read("old", Former));
        AssertSetAside();
    }

    [Fact]
    public async Task A_recovery_gives_up_no_event_of_the_own_journal_although_it_does_not_fit()
    {
        await Fill("old", Real);
        Stamp(Real, 7, 1, "old");
        await using var host = Host(Real);
        var (last, _) = await RecordsOf(host).Last();
        await RecordsOf(host).Write(last + 1, new TermStarted(0));

        await Assert.ThrowsAsync<InvalidDataException>(
            () => new OfflineNode(host.Systems[0], "old", SettingsOf(host)).Recover([host.MemberOf(0)], "a spec"));

        Assert.Equal(last + 1, (await RecordsOf(host).Last()).Number);
    }

    /// <summary>Does to the files what a refusal says.</summary>
    internal static void Follow(string refusal)
    {
        foreach (var step in refusal.Split("and then: ")[1].Split(". See")[0].Split("; "))
        {
            if (step.Split("delete the link ") is [_, var link])
                File.Delete(link);
            else if (Regex.Match(step, "^move (.+) to (.+)$") is { Success: true, Groups: var paths })
                Directory.Move(paths[1].Value, paths[2].Value);     // it also moves files
        }
    }

    /// <summary>The names and the bytes of all files in a folder and below it.</summary>
    internal static List<string> Contents(string folder) =>
    [
        .. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(path => File.Exists(path) ? $"{path} {Convert.ToBase64String(File.ReadAllBytes(path))}" : path),
    ];

    private static PluginRecords RecordsOf(GroupHosts host) => new(host.Systems[0], SettingsOf(host), "raft-old-h0");

    private void Put(string file)
    {
        SqliteFile.Delete(PathOf(Journal));
        File.Copy(PathOf(file), PathOf(Journal));
    }

    /// <summary>Leaves the state 1 in the former copy, and the state 2 in the real journal.</summary>
    private async Task CopyAndWrite(bool hasNote = true, int writes = 1)
    {
        await RunUntilMark("old", Real);
        if (hasNote)
            Stamp(Real, 7, 1, "old");
        File.Copy(PathOf(Real), PathOf(Former));
        await RunUntilMark("old", Real, state: 2, writes);
    }

    /// <summary>Leaves a replica with the state 7 in the former copy, and deletes it from the real journal.</summary>
    private async Task CopyAndDelete(bool isCompacted)
    {
        await RunUntilMark("old", Real, state: 7, writes: 30);
        await using (var host = Host(Real))
            await RecordsOf(host).DeleteEvents(isCompacted ? 20 : 0);
        Stamp(Real, 7, 0, "old");
        File.Copy(PathOf(Real), PathOf(Former));
        await using var next = Host(Real);
        Assert.True(await next[0].Destroy("old"));
        await RecordsOf(next).Forget();         // as the restore or the move of a shard does
    }

    private void AssertSetAside()
    {
        var copy = Path.Combine(Assert.Single(Directory.GetDirectories(PathOf("set-aside"))), Former);
        using var events = RecordTable.OfEvents(copy).Open();
        Assert.True(events!.HighestNumberOf("raft-old-h0") > 30);
    }
}
