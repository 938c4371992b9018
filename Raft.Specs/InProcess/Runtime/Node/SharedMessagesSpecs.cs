using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>Requests and answers that share a message between two machines.</summary>
public sealed class SharedMessagesSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Items_for_one_receiver_share_a_message_of_a_limited_size()
    {
        var sent = new List<string>();
        var shared = new SharedMessages<string, int>((to, items) => sent.Add($"{to}: {string.Join(' ', items)}"));

        shared.Add("a", 1, 0);
        shared.Add("b", 2, 0);
        shared.Add("a", 3, 0);
        Assert.Empty(sent);
        shared.Add("a", 4, SharedMessages<string, int>.MaxBytes);
        Assert.Equal(["a: 1 3"], sent);
        shared.Send();

        Assert.Equal(["a: 1 3", "a: 4", "b: 2"], sent.Order());
        Assert.True(shared.IsEmpty);
    }

    /// <summary>Akka.Remote drops a message that is larger than its limit.</summary>
    [Fact]
    public void An_answer_with_a_reason_of_any_length_shares_no_message()
    {
        Assert.Null(new ClientReturn(1, new CommandAnswer.Failed(1, 1, "too long")).PayloadBytes());
        Assert.Equal(2, new ClientReturn(1, new CommandAnswer.Committed(1, 1, new byte[2])).PayloadBytes());
    }

    [Fact]
    public void A_follower_forwards_calls_that_arrive_together_in_one_message()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var follower = cluster.But(leader).First();

        var replies = follower.RequestTogether(
            [.. Enumerable.Range(0, 50).Select(i => KeyValues.Set($"k{i}", "1"))]);
        cluster.Run(Second);

        Assert.All(replies, reply => Assert.IsType<CommandAnswer.Committed>(reply.Answer));
        Assert.Single(cluster.World.Trace.Lines, line => line.EndsWith($"{follower.Id} -> {leader.Id} 50 calls"));
    }

    [Fact]
    public void A_suspended_node_refuses_each_call_of_a_message()
    {
        using var single = StartNode();
        single.Node.Tell(Suspend.Instance);

        var replies = single.Node.RequestTogether([KeyValues.Set("x", "1"), KeyValues.Get("x")]);

        Assert.IsType<CommandAnswer.NotCommitted>(replies[0].Answer);
        Assert.IsType<ReadAnswer.Unavailable>(replies[1].Answer);
    }
}
