using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>Which replicas a recovery continues, and which it leaves alone.</summary>
public sealed class RecoveryPlanSpecs
{
    private const long Disk = 77;

    private static readonly Member[] Members =
        [.. Enumerable.Range(1, 3).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1"))];

    private static readonly NodeId Me = Members[0].Node;

    private static readonly RecoveryPlan OfGroup = new(
        new NodeSettings { Node = Me, ClusterId = "c", InitialConfiguration = ClusterConfiguration.Of(Members) },
        _ => null, Now: PositionBase.FirstDay.AddDays(9));

    private static readonly RecoveryPlan OfSet = OfGroup with { Scope = RecoveryScope.Set };
    private static readonly RecoveryPlan OfSome = OfGroup with { Scope = RecoveryScope.SomeShards };

    [Theory]
    [InlineData(1, 1, "differs from the majority at index 1")]
    [InlineData(5, 0, "the journal has lost its last entries.* may have been acknowledged")]
    public void A_suspect_replica_is_recovered_only_by_its_own_name(long lastIndex, long divergedAt, string risk)
    {
        var mark = new HighWaterMark(Disk, 0, 1, 7, null, 7, lastIndex) { DivergedAt = divergedAt };

        var (named, numbered) = (Judge(OfGroup, Data(Members), mark), Judge(OfSome, Data(Members), mark));

        Assert.NotNull(named.Next);
        Assert.Matches(risk, Assert.Single(named.Warnings));
        Assert.Null(numbered.Next);
        Assert.Matches($"^{risk}.* use --group bank-2$", numbered.Finding.Text);
        Assert.False(OfSome.IsDone(numbered, [numbered], wasPicked: false));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_that_withholds_its_vote_after_a_loss_is_no_part_of_a_majority(bool hasMembers)
    {
        var mark = new HighWaterMark(Disk, 0, 1, 7, null, 7, LastLogIndex: 5)
        {
            LastMembers = hasMembers ? ClusterConfiguration.Of(Members) : null,
        };
        var plan = OfSet with { Lost = [Members[1].Node] };

        Assert.StartsWith("the journal has lost its last entries", Judge(plan, Data(Members), mark).Finding.Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_whose_journal_ends_before_it_has_joined_is_judged_by_the_members_in_its_mark(bool hasEntry)
    {
        var mark = new HighWaterMark(Disk, 0, 1, 7, null, 7, LastLogIndex: 5)
        {
            LastMembers = ClusterConfiguration.Of(Members),
        };
        var ledger = hasEntry ? Data(Members[1..]) : new Ledger();
        if (!hasEntry)
            ledger.Apply(new NodeBootstrapped("c", Me, Disk, ClusterConfiguration.Empty));
        var plan = OfSet with { Lost = [Members[1].Node] };

        var (stuck, intact) = (Judge(plan, ledger, mark), Judge(plan with { Lost = [new("n4")] }, ledger, mark));

        Assert.Matches("^the journal has lost its last entries.* --group bank-2", stuck.Finding.Text);
        Assert.Equal(hasEntry, stuck.Finding.Text.Contains("If there is none", StringComparison.Ordinal));
        Assert.False(plan.IsDone(stuck, [stuck], wasPicked: false));
        Assert.Equal("keeps its majority", intact.Finding.Text);
        Assert.Equal(3, stuck.Before.Voters.Count);
        Assert.Contains(Me, stuck.Before.Voters);
    }

    [Fact]
    public void The_log_of_a_former_replica_is_recovered_only_by_its_own_name_and_with_a_warning()
    {
        var (mark, ledger) = (new HighWaterMark(Disk + 1, 0, 1, 7, null, 7, LastLogIndex: 5), Data(Members));

        Assert.Null(Judge(OfSet, ledger, mark).Next);
        Assert.Matches("former replica.* up to 5", Assert.Single(Judge(OfGroup, ledger, mark).Warnings));

        foreach (var happened in RecoveryEvents.Of(ledger, Me, OfSet.MembersAfter(ledger), "", OfSet.Now))
            ledger.Apply(happened);
        Assert.True(Judge(OfSet, ledger, mark).IsRecovered);
    }

    [Fact]
    public void A_removed_replica_is_skipped_unless_its_number_is_given()
    {
        var skipped = Judge(OfSet, Data(Members[1..]));
        Survivor[] all = [skipped, skipped with { Finding = RecoveryFinding.Recovered }];

        Assert.Null(skipped.Next);
        Assert.EndsWith("--shards 2", Assert.Single(skipped.Warnings));
        Assert.NotNull(Judge(OfSome, Data(Members[1..])).Next);
        Assert.True(OfSet.IsDone(skipped, all, wasPicked: false));
        Assert.False(OfSet.IsDone(skipped, all, wasPicked: true));
        Assert.False(OfSet.IsDone(skipped, [skipped], wasPicked: false));
    }

    [Theory]
    [InlineData(1, "keeps its majority")]
    [InlineData(2, "can be recovered")]
    public void Lost_hosts_select_the_shards_without_a_majority(int lost, string state)
    {
        var plan = OfSet with { Lost = [.. Members.TakeLast(lost).Select(one => one.Node)] };

        var shard = Judge(plan, Data(Members));

        Assert.Equal((state, lost == 2), (shard.Finding.Text, shard.Next is not null));
        Assert.True(plan.IsDone(Judge(plan, new Ledger()), [], wasPicked: false));
    }

    [Fact]
    public void A_repeated_recovery_changes_a_shard_only_to_correct_it()
    {
        var ledger = Data(Members);
        foreach (var happened in RecoveryEvents.Of(ledger, Me, OfSet.MembersAfter(ledger), "", OfSet.Now))
            ledger.Apply(happened);

        Assert.True(Judge(OfSet, ledger) is { IsRecovered: true, Next: null, End: (7, 1) });
        Assert.NotNull(Judge(OfSet with { IsAlone = true }, ledger).Next);
        Assert.NotNull(Judge(OfSet with { Numbering = new(Least: 1L << 52) }, ledger).Next);
        Assert.NotNull(Judge(OfGroup, ledger).Next);
    }

    [Fact]
    public void Nothing_is_planned_for_a_replica_that_is_damaged_or_not_chosen()
    {
        Assert.Null(OfGroup.Judge("bank", Data(Members), null, damage: "a checksum is wrong").Next);
        Assert.Null(OfSome.Judge("bank-2", Data(Members), null, isChosen: false).Next);
    }

    private static Survivor Judge(RecoveryPlan plan, Ledger ledger, HighWaterMark? mark = null) =>
        plan.Judge("bank-2", ledger, mark);

    private static Ledger Data(Member[] members)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, Disk, ClusterConfiguration.Of(members)));
        ledger.Apply(new TermStarted(7));
        ledger.Apply(new EntriesAppended(0, [new() { Index = 1, Term = 7, Kind = EntryKind.Command, ClockMs = 1 }]));
        return ledger;
    }
}
