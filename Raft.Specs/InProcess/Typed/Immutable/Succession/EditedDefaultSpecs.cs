using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Testing;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.Rollout;
using static Raft.Specs.Pure.Typed.Invoices;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>A release gives stored bytes another meaning, which no hash shows.</summary>
public sealed class EditedDefaultSpecs
{
    private const string Named = "Vat was 19, and is now 21";

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "")]
    [InlineData(false, Reports)]
    [InlineData(true, Reports)]
    public void It_is_named_at_each_start_until_the_rollback(bool hasSnapshot, string hocon)
    {
        using var rollout = Billed(new(19), hasSnapshot, hocon);

        for (var start = 0; start < 2; start++)
        {
            rollout.Deploy(EditedBoth, rollout.Nodes);
            Assert.Contains(Named, AlarmOf(rollout));
            Assert.Equal(hocon != Reports, rollout.Nodes[0].Group().Stopped.IsCompleted);
        }

        rollout.Deploy(Old, rollout.Nodes);
        Assert.Empty(AlarmOf(rollout));
    }

    [Theory]
    [InlineData(7, false, false)]
    [InlineData(7, false, true)]
    [InlineData(21, true, true)]
    public void Without_a_value_that_reads_differently_it_only_warns_once(int vat, bool isLater, bool hasSnapshot)
    {
        using var rollout = Billed(new(vat, isLater, new(Vat: 7)), hasSnapshot);

        rollout.Deploy(EditedBoth, rollout.Nodes);
        rollout.Deploy(EditedBoth, rollout.Nodes);

        Assert.Empty(AlarmOf(rollout));
        Assert.Single(rollout.Cluster.Log, line => line.Contains(Named, StringComparison.Ordinal));
    }

    [Fact]
    public void A_stored_value_counts_if_the_next_snapshot_would_omit_it_so_that_a_rollback_would_change_it()
    {
        using var rollout = Billed(new(21), hasSnapshot: true);

        rollout.Deploy(EditedBoth, rollout.Nodes);

        Assert.Contains(Named, AlarmOf(rollout));
    }

    [Fact]
    public void A_member_of_the_same_name_in_another_type_hides_no_changed_value()
    {
        using var rollout = Billed(new(19, IsLater: true, new(Vat: 21)), hasSnapshot: true);

        rollout.Deploy(EditedCommand, rollout.Nodes);

        Assert.Contains(Named, AlarmOf(rollout));
    }

    [Fact]
    public void A_value_of_the_snapshot_counts_although_a_later_command_removes_it()
    {
        using var rollout = Billed(new(19), hasSnapshot: true);
        rollout.Send(new Archive());
        rollout.Settle();

        rollout.Deploy(EditedState, rollout.Nodes);

        Assert.Contains(Named, AlarmOf(rollout));
    }

    [Fact]
    public void A_pending_timer_counts_as_a_stored_value_and_a_new_generation_accepts_the_change()
    {
        using var rollout = Billed(new(19, IsLater: true), hasSnapshot: true);

        rollout.Deploy(EditedCommand, rollout.Nodes);
        Assert.Contains(Named, AlarmOf(rollout));

        rollout.Deploy(EditedCommand, generation: 1, rollout.Nodes);
        Assert.Empty(AlarmOf(rollout));
    }

    [Fact]
    public void A_computed_member_that_the_snapshot_lacks_is_named()
    {
        using var rollout = Billed(new(7), hasSnapshot: true);

        rollout.Deploy(Computed, rollout.Nodes);

        Assert.Contains("LastDay is new, and has no constant default", AlarmOf(rollout));
    }

    [Fact]
    public void A_refusal_names_the_new_member_that_an_old_command_may_have_set()
    {
        using var rollout = Billed(new(7), hasSnapshot: false);

        rollout.Deploy(Discounted, rollout.Nodes);

        Assert.Contains("adds WithDiscount.Discount", AlarmOf(rollout));
    }

    [Fact]
    public void A_mark_without_types_adopts_those_of_the_running_release()
    {
        using var rollout = Billed(new(19), hasSnapshot: true);
        var images = rollout.Nodes[0].ImagesOf("cafe");
        images.SaveMark(images.Mark! with { Digest = images.Mark.Digest! with { Shapes = null } });

        rollout.Deploy(EditedState, rollout.Nodes);
        Assert.Empty(AlarmOf(rollout));

        rollout.Deploy(Old, rollout.Nodes);
        Assert.Contains("Vat was 21, and is now 19", AlarmOf(rollout));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_restored_backup_has_the_types_and_a_rehearsal_compares_them()
    {
        using var folder = TempFolder.Create("defaults");
        using var file = new MemoryStream();
        using (var rollout = Billed(new(19), hasSnapshot: false))
        using (var taken = rollout.Cluster.Wait(rollout.Nodes[0].Group().Client.Backup(TimeSpan.FromSeconds(5))))
            await taken.WriteTo(file);
        using var backup = Actors.Client.Backup.Open(new MemoryStream(file.ToArray()));
        await Actors.Hosting.RaftOffline.Open(
            "cafe", new Actors.Hosting.RaftGroupOptions { Node = "a", DataFolder = folder },
            node => node.Restore(backup, [new Member(new("a"), "127.0.0.1:1")]));

        var wrong = await Assert.ThrowsAsync<RaftReplayException>(() => RaftReplay.Verify(folder, "cafe", EditedState));

        Assert.Contains(Named, wrong.Message);
        Assert.Contains(Named, (await RaftReplay.Verify(folder, "cafe", EditedCommand)).Warning);
    }

    private static string AlarmOf(Rollout rollout) =>
        string.Concat(rollout.Nodes[0].Group().Problems().Select(problem => problem.Message(withDetail: true)));

    private static Rollout Billed(Bill19 bill, bool hasSnapshot, string hocon = "")
    {
        var rollout = new Rollout(Old, nodes: 1, hocon);
        rollout.Send(bill);
        rollout.Settle();
        if (hasSnapshot)
            Assert.IsType<CommandAnswer.Committed>(
                rollout.Cluster.Wait(rollout.Nodes[0].Group().Client.TakeSnapshot(TimeSpan.FromSeconds(5))));
        return rollout;
    }
}
