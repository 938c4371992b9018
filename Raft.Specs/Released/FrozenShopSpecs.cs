using Raft.Specs.Tools.Released;
using static Raft.Specs.Released.FrozenShop;

namespace Raft.Specs.Released;

/// <summary>The program of <see cref="FrozenShop"/> continues from one run with each release.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenShopSpecs
{
    public static TheoryData<string> Versions => Release.Versions;

    public static TheoryData<string> SnapshotVersions => Release.Since("0.8.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task The_log_of_a_bank_and_of_collections_replays(string version) =>
        AssertTheLogReplays(Release.Of(version).Folder, version switch
        {
            "0.0.1" or "0.0.2" or "0.1.0" => AkkaBank,
            "0.2.0" => JsonBank,
            _ => MachineBank,
        });

    [Theory]
    [MemberData(nameof(SnapshotVersions))]
    public Task A_TypedMachine_has_its_snapshot_in_both_formats_and_keeps_its_comparer(string version) =>
        AssertTheSnapshotsOpen(Release.Of(version).Folder);

    internal static async Task AssertTheLogReplays(string frozen, string bank)
    {
        const string orders = "tea for ana, tea for bob, milk for eve";

        Assert.Equal(
            $"8; 2, 1, 1, {orders}, {orders}", await RunOnACopy(ProductBuild.Present, bank, Path.Combine(frozen, Log)));
    }

    internal static async Task AssertTheSnapshotsOpen(string frozen)
    {
        foreach (var (folder, bank) in Snapshots)
            Assert.Equal(
                File.ReadLines(Path.Combine(frozen, folder, Answer)).Single(),
                await RunOnACopy(ProductBuild.Present, bank, Path.Combine(frozen, folder)));
    }
}
