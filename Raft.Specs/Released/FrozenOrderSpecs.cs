using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Tables continue from what <see cref="FrozenOrders"/> and <see cref="FrozenHistory"/> wrote with each release, and
/// answer as that release did.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenOrderSpecs
{
    public static TheoryData<string> Versions => Release.Since("0.8.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_migration_can_be_activated_on_the_rows_from_before_its_activation(string version) =>
        AssertContinues(Release.Of(version).Folder, FrozenOrders.BeforeActivation);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_migration_finishes_its_copy(string version) =>
        AssertContinues(Release.Of(version).Folder, FrozenOrders.Copying);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task The_migration_of_a_key_finishes_its_copy(string version) =>
        AssertContinues(Release.Of(version).Folder, FrozenOrders.Rekeying);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_table_has_its_rows_after_the_switch_of_a_migration(string version) =>
        AssertContinues(Release.Of(version).Folder, FrozenOrders.Switched);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_widened_type_keeps_its_large_values(string version) =>
        AssertContinues(Release.Of(version).Folder, FrozenOrders.Widening);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Both_histories_of_a_log_backup_are_restored(string version) =>
        AssertEachHistoryRestores(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_file_of_corrections_continues_after_the_line_that_the_release_has_applied(string version) =>
        AssertTheCorrectionsApply(Release.Of(version).Folder);

    [Fact]
    public async Task Tables_that_0_8_0_has_written_in_the_old_format_continue()
    {
        var frozen = Release.Of("0.8.0").File("old-table-format");

        Assert.Equal(
            File.ReadLines(Path.Combine(frozen, FrozenOrders.AnswersFile)),
            await FrozenOrders.Answers<Orders.WithFacts>(frozen));
    }

    internal static async Task AssertContinues(string frozen, string stage) => Assert.Equal(
        File.ReadLines(Path.Combine(frozen, stage, FrozenOrders.AnswersFile)),
        await FrozenOrders.Answers(frozen, stage));

    internal static async Task AssertEachHistoryRestores(string frozen)
    {
        using var history = new FrozenHistory(ProductBuild.Present.Program);

        Assert.Equal(File.ReadLines(Path.Combine(frozen, FrozenHistory.Restored)), await history.RestoreEach(frozen));
    }

    internal static async Task AssertTheCorrectionsApply(string frozen)
    {
        using var history = new FrozenHistory(ProductBuild.Present.Program);

        Assert.Equal(File.ReadLines(Path.Combine(frozen, FrozenHistory.Corrected)), await history.CorrectAll(frozen));
    }
}
