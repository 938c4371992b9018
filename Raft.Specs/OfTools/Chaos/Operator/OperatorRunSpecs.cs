using Raft.Specs.Processes;
using Raft.Specs.Tools.Chaos.Operator;
using Xunit.Abstractions;
using static Raft.Specs.Tools.Chaos.Operator.Runbooks;

namespace Raft.Specs.OfTools.Chaos.Operator;

/// <summary>
/// A sample of <c>./raft chaos --operations</c> and <c>--slips</c> for each use: mainly what can lose data. CI runs
/// the store's, and each night has all operations and slips.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OperatorRunSpecs(ITestOutputHelper output)
{
    [UnixFact]
    public Task The_store_loses_a_write_only_to_a_command_that_says_so() => Operate(
        ClusterUse.Store, ClusterFeatures.Disk | ClusterFeatures.Archive | ClusterFeatures.Comparison,
        "wipe a majority", "edit the members", "restore each", "diverge", "remove while another is down",
        Slip.Of(SlipBook.RestartAll, Start, SlipKind.NewNames),
        Slip.Of(SlipBook.Restore, Command, SlipKind.Interrupt));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public Task A_machine_keeps_its_commands_and_repeats_no_index() => Operate(
        ClusterUse.Machine, 0, "replace a machine", "lose a majority",
        Slip.Of(SlipBook.Restore, Command, SlipKind.OtherMembersName),
        Slip.Of(SlipBook.RestartAll, Start, SlipKind.OtherSpelling));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public Task The_journal_keeps_its_events_and_repeats_no_offset() => Operate(
        ClusterUse.Journal, 0, "lose a disk", "restore one",
        Slip.Of(SlipBook.Restore, Command, SlipKind.RepeatLater),
        Slip.Of(SlipBook.Recover, Command, SlipKind.OtherMachine));

    private async Task Operate(ClusterUse use, ClusterFeatures features, params string[] operations)
    {
        var run = new OperatorRun(output.WriteLine, CancellationToken.None);

        var error = await run.Run(new OperatorPlan(use, features | ClusterFeatures.AllFounders, operations, Seed: 1));

        Assert.True(error is null, error);
        Assert.Equal(operations, run.Done);
    }
}
