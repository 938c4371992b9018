using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>A learner gets its vote for what it has applied. Any release can store entries.</summary>
public sealed class LearnerPromotionSpecs : ThreeMembers
{
    [Fact]
    public void A_learner_that_cannot_apply_the_log_votes_only_with_a_release_that_can()
    {
        var learner = Site.Servers[3];
        Found();
        Site.Cluster.OnStop = reason => reason.Contains(MachineDefect.Message, StringComparison.Ordinal);
        learner.Node.Defect = new(FailsOnSnapshots: false, _ => true);
        learner.Start();

        var refusal = Assert.IsType<CommandAnswer.Refused>(Add(learner, votes: true));
        Pass(seconds: 5);

        Assert.Contains(MachineDefect.Message, refusal.Reason);
        Assert.Contains(MachineDefect.Message, Leader.Status.Symptoms.Single(one => one.Member == learner.Id).Detail);
        Assert.Null(Leader.Ledger.Configuration.Target);
        Assert.Equal((false, false), (learner.IsRunning, Leader.Ledger.Configuration.IsVoter(learner.Id)));
        learner.Node.Defect = null;
        learner.Start();
        Pass();
        Add(learner, votes: true);
        Pass();
        Assert.True(Leader.Ledger.Configuration.IsVoter(learner.Id));
    }
}
