using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Parcels;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>Handlers of failures, and operators' orders for effects, on three nodes in virtual time.</summary>
public sealed class FailedWorkSpecs
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_command_of_a_handler_can_be_the_first_of_its_version(bool isTimer)
    {
        var names = new List<string>();
        using var cluster = DiaryCluster.Of(() => new Parcels(failure =>
        {
            names.Add(failure.Name);
            return new Lost();
        }));
        var client = cluster.Follower().Group().Client.For<Parcels>();

        var index = IndexOf(cluster.Wait(client.TrySend(isTimer ? new Watch("box") : (IRaftCommand)new Ship("box"))));
        if (!isTimer)
            Assert.IsType<CommandAnswer.Committed>(Order(cluster, EntryCause.Effect, index));
        cluster.Pass(1);

        Assert.Equal(isTimer ? "box" : $"diary-{index}-1", names[^1]);
        Assert.All(cluster.Nodes, node =>
            Assert.Equal("lost", cluster.Wait(node.Group().Client.For<Parcels>().Read(new Marks()))));
    }

    [Fact]
    public void An_attempt_that_succeeds_after_its_effect_was_given_up_gets_a_warning()
    {
        var sent = new TaskCompletionSource();
        using var cluster = DiaryCluster.Of(() => new Diary(send: (_, _) => sent.Task));
        var index = IndexOf(cluster.Wait(cluster.WaitForLeader().Client().TrySend(new Diary.Post("a"))));
        cluster.Pass(1);

        Assert.Equal(EffectRequestOutcome.Running, EffectRequest.OutcomeOf(Order(cluster, EntryCause.Tick, index)));
        Assert.Equal(EffectRequestOutcome.Done, EffectRequest.OutcomeOf(Order(cluster, EntryCause.Effect, index)));
        cluster.Wait(cluster.Start(() => Task.FromResult(sent.TrySetResult())));
        cluster.Pass(1);

        Assert.Equal("", cluster.Agreed());
        Assert.Contains("has done its work although it was given up", Assert.Single(cluster.Log));
    }

    [Fact]
    public void A_retry_is_refused_while_effects_are_held()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        cluster.Wait(cluster.WaitForLeader().Group().Client.Hold(TimeSpan.FromSeconds(10)));
        var index = IndexOf(cluster.Wait(cluster.WaitForLeader().Client().TrySend(new Diary.Post("a"))));
        cluster.Pass(1);

        var refused = Assert.IsType<CommandAnswer.Failed>(Order(cluster, EntryCause.Tick, index));

        Assert.EndsWith("the group is on hold", refused.Reason, StringComparison.Ordinal);
    }

    private static long IndexOf(Raft.Actors.Client.TypedAnswer<RaftDone> answer) =>
        Assert.IsType<CommandAnswer.Committed>(answer.Outcome).Index;

    private static CommandAnswer Order(RaftTestCluster cluster, EntryCause cause, long index) =>
        cluster.Wait(cluster.Follower().Group().Client.Execute(
            new MachineEntry(cause, Timer: "ana", Effect: new(index, 1)).Write(), DiaryCluster.Limit));
}
