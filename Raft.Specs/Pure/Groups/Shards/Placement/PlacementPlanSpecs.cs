using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Groups.Shards.Placement.SetSketch;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>The rules of the plan that the simulation's seeds do not reach, or cannot tell from slowness.</summary>
public sealed class PlacementPlanSpecs
{
    private static readonly string[] OnThreeHosts = ["abc", "bca", "cab", "abc", "bca", "cab", "abc", "bca"];

    [Fact]
    public void A_new_host_copies_two_shards_at_once()
    {
        var set = new SetSketch("abcd", OnThreeHosts);

        Assert.Equal(2, set.Steps.Count);
        Assert.All(set.Steps, step => Assert.EndsWith("to d, because d has fewer replicas", step));
        Assert.Contains(PlacementPlan.Of(set.View).Steps, step => step.IsQueued);
    }

    [Fact]
    public void A_repair_comes_before_a_drain_and_that_before_a_better_spread()
    {
        var set = new SetSketch("abcdef", "abc", "abc", "abd", "abe").Remove('d').Remove('e')
            .Host('e', host => host with { Report = null });

        Assert.Collection(
            PlacementPlan.Of(set.View).Steps.Take(3).Select(step => step.Reason),
            step => Assert.EndsWith("e is given up", step), step => Assert.EndsWith("d is being drained", step),
            step => Assert.EndsWith("has fewer replicas", step));
    }

    [Theory]
    [InlineData(ShardBytes, ShardBytes, 1)]
    [InlineData(ShardBytes - 1, long.MaxValue, 0)]
    [InlineData(long.MaxValue, ShardBytes - 1, 0)]
    public void A_host_gets_only_what_fits_its_memory_and_its_disk(long memory, long disk, int moves)
    {
        var set = new SetSketch("abcd", OnThreeHosts)
            .Report('d', report => report with { MemoryRoom = memory, DiskRoom = disk });

        Assert.Equal(moves, set.Steps.Count);
    }

    [Theory]
    [InlineData(0, ShardBytes, false)]
    [InlineData(99, ShardBytes, true)]
    [InlineData(99, ShardBytes - 1, false)]
    public void Only_a_restored_shard_may_use_the_reserve_of_memory(long restoredAt, long disk, bool fits)
    {
        var set = new SetSketch("abc", "ab").Replicas('a', replica => replica with { Start = restoredAt })
            .Report('c', report => report with { MemoryRoom = 0, MemoryReserve = ShardBytes, DiskRoom = disk });

        Assert.Equal(fits, set.Steps.Count > 0);
    }

    [Fact]
    public void The_last_room_goes_to_the_shard_with_the_fewest_voters()
    {
        var set = new SetSketch("abc", "ab", "a").Report('b', report => report with { MemoryRoom = 0 })
            .Report('c', report => report with { MemoryRoom = ShardBytes });

        Assert.StartsWith("Adds bank-2 to c", Assert.Single(set.Steps));
    }

    [Theory]
    [InlineData((int)ReplicaTraits.Differs, "differs")]
    [InlineData((int)ReplicaTraits.Unverified, "still checking")]
    public void No_replica_of_a_shard_moves_while_a_replay_differs_or_is_pending(int trait, string reason)
    {
        var set = new SetSketch("abcd", "abc").Remove('c')
            .Replicas('b', replica => replica with { Traits = replica.Traits | (ReplicaTraits)trait });

        Assert.Empty(set.Steps);
        Assert.Contains(reason, Assert.Single(PlacementPlan.Of(set.View).Waits).Reason);
    }

    [Fact]
    public void A_replica_in_an_earlier_folder_is_rebuilt_although_its_replay_is_pending()
    {
        var set = new SetSketch("abc", "abc")
            .Replicas('a', one => one with { Lead = one.Lead! with { Emptied = [Id('b')] } })
            .Replicas('b', one => one with { Traits = ReplicaTraits.Unverified | ReplicaTraits.OtherDisk });

        Assert.StartsWith("Rebuilds bank-1 on b", Assert.Single(set.Steps));
    }

    [Fact]
    public void A_host_that_has_changed_the_past_gets_no_replica_unless_the_leaders_host_has_too()
    {
        var set = new SetSketch("abcd", "abc", "abd").Remove('c').Replicas('d', Changed);
        Assert.Empty(set.Steps);
        Assert.Contains("the release on d has changed the past", PlacementPlan.Of(set.View).Waits[^1].Reason);
        Assert.Contains("No other host can take bank-1", DrainCheck.Refusal(set.View, Id('c')));

        Assert.StartsWith("Moves bank-1 from c to d", Assert.Single(set.Replicas('a', Changed).Steps));

        static ReplicaReport Changed(ReplicaReport one) =>
            one.Shard == 0 ? one : one with { Traits = one.Traits | ReplicaTraits.Differs | ReplicaTraits.ChangedPast };
    }

    [Theory]
    [InlineData(ShardBytes / 2, false)]
    [InlineData(0, true)]
    public void A_move_is_aborted_if_more_than_its_own_snapshot_fills_the_disk(long room, bool isAborted)
    {
        var set = new SetSketch("abcd", "abc").Report('d', report => report with { DiskRoom = room });
        var moving = ClusterConfiguration.Create(
            MembersOf("abcd").Members.Values, MembersOf("abc").Voters, [], MembersOf("abd").Voters, []);
        set.Entries[0] = set.Entries[0] with { Members = moving };

        Assert.Equal(isAborted ? ["Aborts the move of bank-1, because d cannot take it"] : [], set.Steps);
    }

    [Fact]
    public void A_shard_with_a_member_that_does_not_work_is_not_spread()
    {
        var set = new SetSketch("abcd", "abc", "abc", "abc");
        Assert.NotEmpty(set.Steps);

        set.Replicas('a', replica => replica with { Lead = replica.Lead! with { Unwell = [Id('b')] } });

        Assert.Empty(set.Steps);
    }

    [Fact]
    public void A_host_whose_release_cannot_apply_the_log_gets_no_replica()
    {
        var set = new SetSketch("abcd", "abc").Remove('c');
        set.Entries[0] = set.Entries[0] with { Members = set.Entries[0].Members.At(new(Machine: 2, Library: 0)) };
        Assert.Empty(set.Steps);

        set.Host('d', host => host with { Entry = host.Entry with { Levels = new(Machine: 2, Library: 0) } });

        Assert.Equal(["Moves bank-1 from c to d, because c is being drained"], set.Steps);
    }

    [Theory]
    [InlineData("d", 0, false)]
    [InlineData("ad", 0, false)]
    [InlineData("d", 1002, true)]
    [InlineData("abcd", 0, true)]
    public void A_host_without_the_old_class_gets_only_shards_that_do_not_need_it(string hosts, int level, bool gets)
    {
        var set = new SetSketch("abcd", "abc").Remove('c');
        set.Entries[0] = set.Entries[0] with { Members = set.Entries[0].Members.At(new(level, Library: 0)) };
        foreach (var name in hosts)
            set.Host(name, host => host with { Entry = host.Entry with { Levels = new(1002, 0), Classes = [1002] } });

        Assert.Equal(gets, Moves());

        // The leader has no snapshot since the activation.
        set.Replicas('a', replica => replica with { Traits = replica.Traits | ReplicaTraits.EarlierClass });
        Assert.Equal(hosts == "abcd", Moves());

        bool Moves() => set.Steps.Contains("Moves bank-1 from c to d, because c is being drained");
    }

    [Fact]
    public void A_replica_goes_to_another_zone_and_never_to_a_crowded_one()
    {
        Assert.Equal(
            ["Moves bank-1 from b to d, because b shares its zone with another replica"],
            new SetSketch("ab c d", "abc").Steps);
        Assert.DoesNotContain(
            new SetSketch("ad b c", OnThreeHosts).Steps,
            step => !step.Contains("from a to d", StringComparison.Ordinal));
    }

    [Fact]
    public void A_drain_that_cannot_end_is_refused()
    {
        Assert.Contains("only 2 others run", DrainCheck.Refusal(new SetSketch("abc", "abc").View, Id('c')));
        Assert.Null(RefusalWithRoomFor(2));
        Assert.Contains("No other host can take bank-2", RefusalWithRoomFor(1));

        static string? RefusalWithRoomFor(int shards) => DrainCheck.Refusal(
            new SetSketch("abcd", "abc", "bca").Report('d', one => one with { DiskRoom = shards * ShardBytes }).View,
            Id('c'));
    }

    [Theory]
    [InlineData("ab", "too-few-replicas")]
    [InlineData("abc", "placement-blocked")]
    public void A_repair_or_a_drain_without_room_is_a_problem_until_a_host_has_some(string voters, string code)
    {
        var set = new SetSketch("abcd", voters).Remove('c').Report('d', report => report with { DiskRoom = 0 });
        Assert.Equal([code], Problems());

        set.Report('d', report => report with { DiskRoom = ShardBytes });

        Assert.Empty(Problems());

        IEnumerable<string> Problems() => new PlacementProblems(set.View, PlacementPlan.Of(set.View), blocked: null)
            .Of(set.View.Shards[0], isElsewhere: true, isDown: false).Select(symptom => symptom.Code.Name());
    }

    [Fact]
    public void A_shard_that_hands_over_keeps_its_turn_to_spread_the_leaders()
    {
        var set = new SetSketch("abc", "abc", "abc", "bca");
        Assert.Equal(["Prefers c as the leader of bank-1, to spread the leaders"], set.Steps);

        set.Replicas('a', replica => replica.Shard == 0 ? replica with { Lead = null } : replica);

        Assert.Empty(set.Steps);
    }

    [Fact]
    public void The_priorities_that_a_user_has_set_stay()
    {
        var set = new SetSketch("abc", "abc", "abc", "abc");
        Assert.Equal(2, set.Steps.Count(step => step.StartsWith("Prefers", StringComparison.Ordinal)));

        foreach (ref var entry in set.Entries.AsSpan())
        {
            var members = entry.Members.Members.Values.Select(one => one with { Priority = 3 * one.Priority });
            entry = entry with { Members = ClusterConfiguration.Of(members) };
        }

        Assert.Empty(set.Steps);
    }
}
