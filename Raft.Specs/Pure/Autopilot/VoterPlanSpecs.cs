using Raft.Actors.Autopilot;

namespace Raft.Specs.Pure.Autopilot;

/// <summary>Which voter may go, when others do not answer.</summary>
public sealed class VoterPlanSpecs
{
    /// <summary>Of four remaining voters two are alive. Half of them is no majority.</summary>
    [Fact]
    public void A_voter_stays_if_no_majority_of_the_others_answers()
    {
        Assert.Equal(
            "Cannot remove n3 (it has left): no majority of the remaining voters responds",
            Remove(answering: 3).Reason);
        Assert.Equal(AutopilotAction.Remove, Remove(answering: 4).Order?.Action);
    }

    /// <summary>The first of five voters leads, and the third has left the cluster.</summary>
    private static AutopilotDecision Remove(int answering)
    {
        var nodes = Enumerable.Range(1, 5).Select(number => new AutopilotProcess(number, "")).ToList();
        var leader = AutopilotGroup.Leading(nodes, voters: 5, node => node.Number <= answering ? 10 : 10_000);
        var health = new MemberHealth(answersWithin: TimeSpan.FromSeconds(2));
        health.Update(leader, TimeSpan.Zero);
        var settings = new AutopilotSettings { Founder = nodes[0].Address };
        return new VoterPlan(settings, new ClusterMembers(), health, leader, TimeSpan.Zero)
            .Remove(nodes[2].Name, "it has left");
    }
}
