using Raft.Specs.InProcess.Persistence;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// A release is frozen only once, so each run freezes this build into a temporary folder, and opens the result. With
/// <c>RAFT_FREEZE=VERSION</c>, as in freeze.sh, that release is frozen instead, and its files are kept.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class FreezeSpecs(JournalSystems systems) : IClassFixture<JournalSystems>
{
    [Fact]
    public async Task A_build_writes_all_frozen_files_and_they_open()
    {
        using var folder = TempFolder.Create("frozen");
        var release = Environment.GetEnvironmentVariable("RAFT_FREEZE") is { Length: > 0 } version
            ? Release.Of(version)
            : null;
        Assert.False(Directory.Exists(release?.Folder), $"{release?.Folder} exists, and frozen files never change");
        int[] levels = release is null ? [Release.Last.Level] : [.. release.NewLevels];

        await Freezer.Freeze(release is null ? ProductBuild.Present : await release.Build(), levels, folder);

        await FrozenDataSpecs.AssertTheStoreOpens(folder);
        await FrozenClusterSpecs.AssertServes(Path.Combine(folder, FrozenStore.Killed), nodes: 3);
        await FrozenShopSpecs.AssertTheLogReplays(folder, FrozenShop.MachineBank);
        await FrozenShopSpecs.AssertTheSnapshotsOpen(folder);
        foreach (var stage in FrozenOrders.Stages)
            await FrozenOrderSpecs.AssertContinues(folder, stage);
        await FrozenOrderSpecs.AssertEachHistoryRestores(folder);
        await FrozenOrderSpecs.AssertTheCorrectionsApply(folder);
        Assert.Equal(File.ReadLines(Path.Combine(folder, FrozenForum.AnswersFile)), await FrozenForum.Answers(folder));
        await FrozenMachineSpecs.AssertOpens(folder);
        await FrozenMachineSpecs.AssertTheDatedOneOpens(folder);
        await FrozenMachineSpecs.AssertTheSetOpens(folder);
        await FrozenMachineSpecs.AssertTheEarlierSetActivates(folder);
        await FrozenServiceSpecs.AssertTheServiceOpens(folder);
        await FrozenServiceSpecs.AssertTheTablesOpen(folder);
        await FrozenServiceSpecs.AssertThePlacedSetOpens(folder);
        await FrozenServiceSpecs.AssertThePlacedTablesOpen(folder);
        await FrozenStockroomSpecs.AssertOpens(folder);
        await FrozenStockroomSpecs.AssertTheBackupRestores(folder);
        await FrozenDataSpecs.AssertTheRestoredStoreContinues(folder);
        await FrozenJournalSpecs.AssertOpens(folder, systems);
        FrozenDataSpecs.AssertTheBackupOpens(folder);
        Assert.All(levels, level => FrozenLogSpecs.AssertReplays(folder, level, isOnDisk: false));
        if (release is not null)
            Folders.Copy(folder, release.Folder);
    }
}
