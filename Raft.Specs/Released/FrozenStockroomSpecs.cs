using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Runtime.Storage;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Released.FrozenStockroom;
using static Raft.Specs.Released.Stockroom;

namespace Raft.Specs.Released;

/// <summary>Tables continue from what <see cref="FrozenStockroom"/> wrote with each release.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenStockroomSpecs
{
    public static TheoryData<string> Versions => Release.Since("0.7.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Receipts_answer_timers_ring_effects_run_the_build_finishes_and_a_fill_is_named(string version) =>
        AssertOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_restored_backup_continues_in_the_same_way(string version) =>
        AssertTheBackupRestores(Release.Of(version).Folder);

    [Theory]
    [InlineData("0.7.0")]
    [InlineData("0.8.0")]
    public Task After_the_move_the_node_still_knows_its_journal_and_refuses_a_longer_foreign_one(string version) =>
        AssertAnotherJournalIsRefused(Release.Of(version).Folder);

    internal static bool HasFill(string frozen) => Path.GetFileName(frozen) is "0.7.0" or "0.8.0";

    internal static async Task AssertOpens(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        CopyAndMoveJournal(frozen, folder);

        await AssertContinues(folder, HasFill(frozen));
    }

    internal static async Task AssertTheBackupRestores(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        using (var system = SystemIn(folder))
        {
            using var backup = Backup.Open(File.OpenRead(Path.Combine(frozen, BackupFile)));
            system.Settings.InjectTopLevelFallback(RaftSettings.DefaultConfig());
            var settings = RaftSettings.Create(system.Settings.Config.GetConfig("raft"));
            await new OfflineNode(system, Group, settings).Restore(backup);
            await system.Terminate();
        }

        await AssertContinues(folder, HasFill(frozen));
    }

    private static async Task AssertAnotherJournalIsRefused(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        using var other = TempFolder.Create("other");
        // A shorter journal would also be refused by a node that cannot read which one it has used.
        await Use(other, () => new TableErrands(), maxBytes: null, async node =>
        {
            for (var number = 0; number < 200; number++)
                await node.For<TableErrands>(Wait.Limit).Send(new Errands.Note("foreign"));
        });
        CopyAndMoveJournal(frozen, folder);
        SqliteFile.Delete(Path.Combine(folder, NodeFolder, "journal.db"));
        File.Copy(Path.Combine(other, NodeFolder, "journal.db"), Path.Combine(folder, NodeFolder, "journal.db"));
        using var system = SystemIn(folder);

        var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(() =>
            RaftGroups.Get(system).Start(Group, () => new Third(isMailDown: false)).Stopped.WaitAsync(Wait.Limit));
        await system.Terminate();

        Assert.Contains($"is not the journal that raft-{Group}-node-1 has used", failure.Message);
    }

    private static async Task AssertContinues(string folder, bool hasFill)
    {
        // Without room, the build stays where the release has left it.
        await Use(folder, () => new Third(isMailDown: true), maxBytes: 1, async node =>
        {
            var client = node.For<Third>(Wait.Limit);
            Assert.Equal(Items(), await client.Read(new AllItems()));
            Assert.Equal([InLog, InSnapshot], await client.Read(new Errands.AllNotes()));
            var search = await node.For<Third>(TimeSpan.FromSeconds(3)).TryRead(new NumbersByOwner());
            Assert.Contains("items:Owner,Shelf", $"{search.Outcome}");
        });
        await Use(folder, () => new Third(isMailDown: false), maxBytes: null, async node =>
        {
            await node.ReleaseHold(Wait.Limit);
            var client = node.For<Third>(Wait.Limit);
            Assert.Equal(1, await client.Send(new TableErrands.NoteOnce(InSnapshot)));
            Assert.Equal(2, await client.Send(new TableErrands.NoteOnce(InLog)));
            await AssertTheErrandsEnd(client);
            Assert.Equal(hasFill, NamesFill(await node.Status(Wait.Limit)));
            await node.Execute(TableMessages.Request(TableRequestKind.AcceptFill, "items.Label"u8), Wait.Limit);
            Assert.False(NamesFill(await node.Status(Wait.Limit)));

            var items = Items();
            Assert.Equal(items, await client.Read(new AllItems()));
            Assert.Equal(
                Enumerable.Range(0, Rows).OrderBy(number => (items[number].Owner, items[number].Shelf)),
                await client.Read(new NumbersByOwner()));
        });
    }

    private static bool NamesFill(NodeStatus status) => status.Symptoms.Any(
        one => one.Code == ProblemCode.FillFailing && one.Sentence.Contains("fill of items.Label"));

    /// <summary>Copies a frozen folder, and moves its journal beside its snapshots as the refusal says.</summary>
    private static void CopyAndMoveJournal(string frozen, string folder)
    {
        Folders.Copy(Path.Combine(frozen, Group), folder);
        var journal = Path.Combine(folder, JournalFolder, "journal.db");
        if (File.Exists(journal))
            MovedJournalSpecs.Follow(JournalMove.RefusalOf(journal, Path.Combine(folder, NodeFolder))!);
    }

    private static async Task AssertTheErrandsEnd(IRaftClient<Third> client)
    {
        var expected = ((string[])["", "delivered ", "rang held ", "rang held by the clock "])
            .SelectMany(what => (string[])[what + InSnapshot, what + InLog]).Append(Errands.LetGo).ToList();

        await client.Send(new Errands.Note(Errands.LetGo));
        var notes = await Wait.For(
            "the timers and the effects are done", () => client.Read(new Errands.AllNotes()),
            all => all.Count >= expected.Count);

        Assert.Equal(expected.Order(StringComparer.Ordinal), notes);
    }

    private static List<Indexed> Items() =>
    [
        .. from number in Enumerable.Range(0, Rows)
           let item = ItemOf(number)
           select new Indexed(
               item.Owner, number is 0 or Rows - 1 ? NewShelf : item.Shelf, item.Care,
               number < LabelledRows ? LabelOf(number, item.Owner) : null),
    ];
}
