using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using static Raft.Specs.Pure.Groups.Shards.Placement.SetSketch;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>What placement concludes from a replica that its release has stopped.</summary>
public sealed class FailedReplicaSpecs
{
    private static readonly ReplicaReport Failed = Replica(0) with
    {
        Traits = ReplicaTraits.HasData | ReplicaTraits.Stopped | ReplicaTraits.Failed,
        Failure = "Amount is unknown",
    };

    private static readonly OwnReplica Blank = new(NodeStage.Running, ClusterConfiguration.Empty);

    [Fact]
    public void Every_host_names_the_one_on_which_a_move_has_failed_and_the_cause()
    {
        var set = new SetSketch("abcd", "abc", "bca", "cab").Report('d', report =>
            (HostReport)RaftCodec.Decode("XH", RaftCodec.Encode(report with { Replicas = [Failed] })));

        var symptom = Assert.Single(new PlacementProblems(set.View, PlacementPlan.Of(set.View), null)
            .Of(set.View.Shards[0], isElsewhere: false, isDown: false));

        Assert.Equal((Id('d'), Failed.Failure), (symptom.Member, symptom.Detail));
        Assert.Empty(set.Steps);
    }

    [Fact]
    public void A_shard_whose_voters_have_failed_gets_the_cause_and_no_advice_to_recover()
    {
        var set = new SetSketch("abc", "abc").Replicas('a', _ => Failed).Replicas('b', _ => Failed).View;
        var shard = set.Shards[0];

        var symptoms = new PlacementProblems(set, PlacementPlan.Of(set), null).Of(shard, false, isDown: true);

        Assert.Equal([null, Failed.Failure, Failed.Failure], symptoms.Select(one => one.Detail));
        Assert.All(symptoms, one => Assert.Contains("roll it back", one.Advice));
        Assert.True(ExplainedProblems.Includes(set, shard, shard.Members, new(ProblemCode.NoLeader, null, "")));
    }

    [Theory]
    [InlineData("abc", "abc", false, true)]
    [InlineData("abc", "ab", false, false)]
    [InlineData("abc", "ab", true, true)]
    [InlineData("abc", "a", true, false)]
    [InlineData("a", "a", false, false)]
    [InlineData("a", "a", true, true)]
    public void Only_a_shard_that_has_failed_as_a_whole_is_excused_and_stays_so_during_its_cure(
        string voters, string stopped, bool isNewEntry, bool isExcused)
    {
        var (set, gate) = (new SetSketch("abc", voters), new StartGate(1));
        var own = Own(Blank with { Stop = isNewEntry ? StopCause.NewEntry : StopCause.Failure });
        foreach (var host in stopped)
            set.Replicas(host, _ => Failed);

        Assert.Equal(isExcused, gate.FailedEverywhere(set.View, own).Any());
        Assert.Equal(isExcused, gate.FailedEverywhere(new SetSketch("abc", voters).View, own).Any());
    }

    [Fact]
    public void An_empty_host_does_not_become_ready_because_another_one_has_taken_what_has_failed_on_it()
    {
        var gate = new StartGate(1);
        gate.Awaited(new SetSketch("abcd", "bc").View, Own(Blank));

        var whole = new SetSketch("abcd", "bcd").Report('a', report => report with { Replicas = [Failed] });

        Assert.Equal([0], gate.Awaited(whole.View, Own(new(NodeStage.Stopped, MembersOf("bc"), 9, History))));
    }

    [Fact]
    public void An_empty_host_does_not_wait_for_a_shard_that_needs_the_rollout_to_go_on()
    {
        var set = new SetSketch("abcd", "bcd").Replicas('b', _ => Failed);
        Assert.Equal([0], new StartGate(1).Awaited(set.View, Own(Blank)));

        Assert.Empty(new StartGate(1).Awaited(set.Replicas('c', _ => Failed).View, Own(Blank)));
    }

    [Fact]
    public void A_last_voter_that_has_not_replayed_or_is_gone_does_not_keep_the_others_unready()
    {
        var own = Own(Blank with { Stop = StopCause.Failure });
        var set = new SetSketch("abc", "abc").Replicas('a', _ => Failed).Replicas('b', _ => Failed);

        set.Replicas('c', last => last with { Traits = ReplicaTraits.NotReplayed });
        Assert.Equal([0], new StartGate(1).FailedEverywhere(set.View, own));
        set.Host('c', host => host with { Report = null });
        Assert.Empty(new StartGate(1).FailedEverywhere(set.View, own));
        Assert.Equal([0], new StartGate(1).FailedEverywhere(set.Remove('c').View, own));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_last_voter_is_excused_before_it_stops_unless_the_others_have_stopped_for_their_disks(bool failed)
    {
        var (gate, other) = (new StartGate(1), failed ? Failed : Failed with { Traits = ReplicaTraits.Stopped });
        var set = new SetSketch("abc", "bca").Replicas('b', _ => other).Replicas('c', _ => other);
        gate.FailedEverywhere(
            set.Replicas('a', last => last with { Traits = ReplicaTraits.NotReplayed }).View, Own(Blank));

        var curing = new SetSketch("abc", "bca").Replicas('a', _ => Failed).Replicas('c', _ => other);

        Assert.Equal(failed, gate.FailedEverywhere(curing.View, Own(Blank with { Stop = StopCause.Failure })).Any());
    }

    [Fact]
    public void Taking_a_failed_voter_away_lets_no_rollout_go_on_before_its_copy_is_gone_and_its_shard_is_whole()
    {
        var (gate, failed) = (new StartGate(1), Blank with { Stop = StopCause.Failure, WasStarting = true });
        Assert.False(Halts("bcd", failed));     // a copy that was left over before the start

        Assert.True(Halts("bca", failed));
        Assert.True(Halts("bcd", failed));
        Assert.True(Halts("bc", Blank));
        Assert.False(Halts("bcd", Blank));

        bool Halts(string voters, OwnReplica own) =>
            gate.FailedOnlyHere(new SetSketch("abcd", voters).View, Own(own)).Count > 0;
    }

    private static HostFacts Own(OwnReplica replica) => new([replica], [], default, null, 0, 0);
}
