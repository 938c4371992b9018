using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Groups.Shards.Placement.SetSketch;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>What placement tells an operator, who will follow it literally.</summary>
public sealed class PlacementAdviceSpecs
{
    [Fact]
    public void A_shard_that_two_survivors_have_recovered_is_not_missing_and_no_command_picks_one()
    {
        var set = new SetSketch("abcde", "abcde");
        foreach (var lost in "cde")
            set.Remove(lost).Host(lost, host => host with { Report = null });
        foreach (var survivor in "ab")
            set.Replicas(survivor, _ => new(0, ReplicaTraits.HasData | ReplicaTraits.Unjoined, History, survivor, 99));

        var symptoms = ProblemsOf(set).Of(set.View.Shards[0], isElsewhere: true, isDown: true);

        Assert.Equal([ProblemCode.NoLeader, ProblemCode.PlacementBlocked], symptoms.Select(one => one.Code));
        Assert.EndsWith("remove HOST --group bank-1", HistoryRules.WhyNotYet(set.View, set.View.Shards[0], Id('a')));
    }

    [Theory]
    [InlineData("bc", true)]
    [InlineData("b", true)]
    [InlineData("", false)]
    public void A_recovered_shard_does_not_wait_for_replicas_that_have_lost_entries(string damaged, bool goesOn)
    {
        var set = new SetSketch("abc", "abc")
            .Replicas('a', _ => new(0, ReplicaTraits.HasData | ReplicaTraits.Unjoined, History, 'a', 99));
        foreach (var host in "bc")
        {
            var traits = ReplicaTraits.HasData | (damaged.Contains(host) ? ReplicaTraits.LacksEntries : 0);
            set.Replicas(host, replica => replica with { Traits = traits, Lead = null });
        }

        Assert.Equal(goesOn, HistoryRules.WhyNotYet(set.View, set.View.Shards[0], Id('a')) is null);
    }

    [Theory]
    [InlineData("abcd", ShardBytes, false)]
    [InlineData("abcd", ShardBytes - 1, true)]
    [InlineData("abc", 0, false)]
    [InlineData("abc", -1, true)]
    public void The_status_says_when_the_set_has_no_room_to_lose_a_host(string hosts, long room, bool warns)
    {
        var set = new SetSketch(hosts, "abc").Report(hosts[^1], report => report with { MemoryRoom = room });

        Assert.Equal(warns, ProblemsOf(set).Summary().Contains("no room to lose a host", StringComparison.Ordinal));
    }

    [Fact]
    public void A_replica_that_stays_stopped_on_a_running_host_is_a_problem()
    {
        var set = new SetSketch("abcd", "abc")
            .Replicas('c', replica => replica with { Traits = ReplicaTraits.HasData | ReplicaTraits.Stopped });
        Assert.Empty(Symptoms());

        set.Replicas('a', replica => replica with { Lead = replica.Lead! with { Silent = [Id('c')] } });

        Assert.EndsWith("drain it: raft remove c --group bank", Assert.Single(Symptoms()).Advice);

        Symptom[] Symptoms() => ProblemsOf(set).Of(set.View.Shards[0], isElsewhere: false, isDown: false);
    }

    [Theory]
    [InlineData("ab c d", true)]
    [InlineData("a b cd", false)]
    [InlineData("abcd", false)]
    public void The_status_and_a_drain_say_that_one_zone_has_a_majority(string hosts, bool isExposed)
    {
        var set = new SetSketch(hosts, "abc").Remove('d');

        Assert.All([ProblemsOf(set).Summary(), DrainCheck.Outcome(set.View, Id('d'))], text =>
            Assert.Equal(isExposed, text.Contains("One zone has a majority of bank-1", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_status_says_why_a_host_without_room_stays_empty()
    {
        var set = new SetSketch("abcd", "abc").Report('d', report => report with { DiskRoom = 0 });

        Assert.Contains("no room for another replica on d", ProblemsOf(set).Summary());
    }

    [Fact]
    public void The_status_says_why_a_host_with_an_earlier_release_stays_empty()
    {
        var set = new SetSketch("abcd", "abc");
        set.Entries[0] = set.Entries[0] with { Members = set.Entries[0].Members.At(new(Machine: 2, Library: 0)) };

        Assert.Contains("The release on d is too old", ProblemsOf(set).Summary());
    }

    [Fact]
    public void Giving_up_a_host_promises_no_rebuild_of_a_shard_without_a_leader()
    {
        var set = new SetSketch("abcd", "abc").Remove('c').Host('c', host => host with { Report = null });
        Assert.Contains("are rebuilt", DrainCheck.Outcome(set.View, Id('c')));

        set.Host('b', host => host with { Report = null })
            .Replicas('a', replica => replica with { Traits = ReplicaTraits.HasData, Lead = null });

        Assert.Contains("bank-1 without a leader. Keep its disk", DrainCheck.Outcome(set.View, Id('c')));
    }

    [Fact]
    public void Giving_up_a_host_says_if_no_other_can_take_its_replicas()
    {
        var set = new SetSketch("abc", "abc").Remove('c').Host('c', host => host with { Report = null });

        Assert.EndsWith("there is no other host", DrainCheck.Outcome(set.View, Id('c')));
    }

    [Fact]
    public void A_removal_says_that_a_difference_comes_first()
    {
        var set = new SetSketch("abcd", "abc").Remove('c').Host('c', host => host with { Report = null })
            .Replicas('b', replica => replica with { Traits = replica.Traits | ReplicaTraits.Differs }).View;

        Assert.Contains("the rebuild of bank-1 waits, because b reports", DrainCheck.Outcome(set, Id('c')));
        Assert.Contains("may have the right state", HistoryRules.WhyNotSetAside(set, set.Shards[0], Id('b')));
    }

    [Theory]
    [InlineData("abcd", "", "a=a:2,b=b:2,c=c:2,d=d:2")]
    [InlineData("b", "c", "a=a:1,b=b:2,d=d:1")]
    [InlineData("c", "", null)]
    [InlineData("abcd", "bc", null)]
    public void The_status_names_raft_move_only_if_that_gives_a_shard_its_majority(
        string moved, string down, string? list)
    {
        var set = new SetSketch("abcd", "abc");
        foreach (var host in "abc")
            set.Replicas(host, replica => replica with { Traits = ReplicaTraits.HasData, Lead = null });
        foreach (var host in moved)
            set.Host(host, view => view with { Entry = view.Entry with { Address = $"{host}:2" } });
        foreach (var host in down)
            set.Host(host, view => view with { Report = null });

        var advice = Assert.Single(ProblemsOf(set).Of(set.View.Shards[0], isElsewhere: true, isDown: true)).Advice;

        Assert.Equal(list, advice?.Split("raft move --config FILE --group bank --members ").ElementAtOrDefault(1));
    }

    [Fact]
    public void The_status_says_how_to_take_back_a_drained_host() =>
        Assert.EndsWith("raft add d d:1 --group bank", ProblemsOf(new SetSketch("abcd", "abc").Remove('d')).Summary());

    [Fact]
    public void Moving_shards_are_named_singly_and_an_arrival_that_catches_up_is_no_problem()
    {
        var set = new SetSketch("abcd", "abc", "abc", "abc");
        var moving = ClusterConfiguration.Create(
            [.. MembersOf("abcd").Members.Values], MembersOf("abc").Voters, [], MembersOf("abd").Voters, null);
        foreach (var entry in set.Entries)
            set.Entries[entry.Shard] = entry with { Members = moving };

        Assert.Equal("Moves bank-1, bank-2, bank-3", ProblemsOf(set).Summary());
        Assert.True(IsExplained(ProblemCode.Starting, 'd'));
        Assert.False(IsExplained(ProblemCode.Starting, 'b'));
        Assert.False(IsExplained(ProblemCode.NodeStopped, 'd'));
        Assert.True(IsExplained(ProblemCode.MemberSilent, 'd'));
        set.Replicas('a', replica => replica with { Lead = replica.Lead! with { Silent = [Id('d')] } });
        Assert.False(IsExplained(ProblemCode.MemberSilent, 'd'));

        bool IsExplained(ProblemCode code, char host) =>
            ExplainedProblems.Includes(set.View, set.View.Shards[0], moving, new(code, Id(host), ""));
    }

    [Fact]
    public void A_host_remembers_the_latest_moves()
    {
        var moves = new RecentMoves();
        foreach (var round in Enumerable.Range(0, 100))
            moves.Update(new SetSketch("abcd", round % 4 < 2 ? "abc" : "abd").View, At(round));

        Assert.Equal(RecentMoves.Most, moves.All.Count);
        Assert.Equal((Id('c'), Id('d'), At(98)), (moves.All[0].From[0], moves.All[0].To[0], moves.All[0].At));

        static DateTimeOffset At(int round) => DateTimeOffset.UnixEpoch.AddSeconds(round);
    }

    private static PlacementProblems ProblemsOf(SetSketch set) => new(set.View, PlacementPlan.Of(set.View), null);
}
