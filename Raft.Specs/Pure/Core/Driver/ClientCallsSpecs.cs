using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Driver.ClientCallsFixture;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The rules for a request between its caller and the group.</summary>
public sealed class ClientCallsSpecs
{
    [Fact]
    public void A_command_is_answered_with_Busy_if_no_earlier_attempt_may_have_taken_effect()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);
        client.Answer(NotCommitted);
        client.Run(0.1);

        client.Answer(Busy);

        Assert.Equal(Busy, write.Answer);
    }

    [Theory]
    [InlineData(1, 700_000, false)]
    [InlineData(100, 1000, false)]
    [InlineData(1, 100, true)]
    public void Many_bytes_are_not_sent_again_while_a_slow_link_moves(int count, int bytes, bool isSentAgain)
    {
        var client = new ClientCallsFixture().WithSession();
        for (var n = 0; n < count; n++)
            client.Submit(new ClientCommand(new byte[bytes]), 60);
        var sent = client.Sent.Count;

        for (var second = 0; second < 12; second++)
        {
            client.Calls.Pace.LinkIsSlow(client.Now);
            client.Run(1);
        }

        Assert.Equal(isSentAgain, client.Sent.Count > sent);
        client.Run(5);
        Assert.True(client.Sent.Count > sent);
    }

    [Fact]
    public void No_command_of_the_old_session_is_sent_after_its_history_has_ended()
    {
        var client = new ClientCallsFixture().WithSession();
        var open = client.Submit(Write);

        client.Calls.Close("restored");
        client.Sent.Clear();
        client.Submit(Write);

        Assert.IsType<CommandAnswer.Unknown>(open.Answer);
        Assert.IsType<OpenSession>(Assert.Single(client.Sent).Call.Request);
    }

    [Fact]
    public void An_infinite_timeout_never_ends()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write, Timeout.InfiniteTimeSpan.TotalSeconds);
        client.Run(3600);
        Assert.Null(write.Answer);

        client.Answer(Committed);

        Assert.Equal(Committed, write.Answer);
    }

    /// <summary>The first try may be committed without an answer. After "busy" the caller would write again.</summary>
    [Fact]
    public void After_an_attempt_without_an_answer_Busy_causes_another_attempt()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);
        client.Run(2.1);
        Assert.Equal(2, client.Sent.Count);
        client.Answer(Busy);
        Assert.Null(write.Answer);

        client.Run(0.1);
        Assert.Equal(3, client.Sent.Count);
        client.Answer(Committed);

        Assert.Equal(Committed, write.Answer);
    }

    [Fact]
    public void After_an_attempt_with_an_unknown_result_a_refusal_is_not_the_answer()
    {
        foreach (var refusal in new CommandAnswer[] { Busy, NotCommitted, TooLarge, NoSession })
        {
            var client = new ClientCallsFixture().WithSession();
            var write = client.Submit(Write, seconds: 0.2);
            client.Answer(Unknown);
            client.Run(0.1);

            client.Answer(refusal);
            client.Run(1);

            Assert.IsType<CommandAnswer.Unknown>(write.Answer);
        }
    }

    [Fact]
    public void A_command_whose_answer_was_dropped_has_an_unknown_result()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);

        client.Answer(new CommandAnswer.Forgotten("the answer was dropped"));

        Assert.Equal(new CommandAnswer.Unknown("the answer was dropped"), write.Answer);
    }

    [Fact]
    public void A_command_that_is_too_large_is_refused_immediately()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);

        client.Answer(TooLarge);

        Assert.Equal(TooLarge, write.Answer);
    }

    [Fact]
    public void At_the_timeout_the_answer_says_whether_an_attempt_may_have_taken_effect()
    {
        var client = new ClientCallsFixture().WithSession();
        var silent = client.Submit(Write, seconds: 1);
        var refused = client.Submit(Write, seconds: 1);
        client.Run(0.99);
        client.Answer(NotCommitted);
        var question = client.Submit(Read, seconds: 0.1);
        var status = client.Submit(GetStatus.Instance, seconds: 0.1);

        client.Run(0.3);

        Assert.IsType<CommandAnswer.Unknown>(silent.Answer);
        Assert.Equal(NotCommitted, refused.Answer);
        Assert.IsType<ReadAnswer.Unavailable>(question.Answer);
        Assert.IsType<NoAnswer>(status.Answer);
    }

    [Fact]
    public void A_command_is_sent_again_with_the_same_number_to_the_next_node()
    {
        var client = new ClientCallsFixture(nodes: 3).WithSession();
        client.Submit(Write);
        var other = client.Submit(Write);
        client.Answer(Committed);
        Assert.Equal(Committed, other.Answer);

        client.Run(2.1);

        var (first, again) = (client.Sent[0], client.Sent[2]);
        Assert.Equal((0, 1), (first.Node, again.Node));
        Assert.Equal(first.Call.Request, again.Call.Request);
        Assert.Equal(3, client.Sent.Count);
    }

    /// <summary>When several requests are overdue together, the client changes to another node only once.</summary>
    [Fact]
    public void Overdue_requests_are_sent_together_to_the_same_node()
    {
        var client = new ClientCallsFixture(nodes: 3).WithSession();
        for (var i = 0; i < 10; i++)
            client.Submit(Write);

        client.Run(2.1);

        Assert.All(client.Sent.Skip(10), s => Assert.Equal(1, s.Node));
        Assert.Equal(20, client.Sent.Count);
    }

    [Fact]
    public void When_a_connection_breaks_its_pending_requests_go_to_another_node()
    {
        var client = new ClientCallsFixture(nodes: 2).WithSession();
        var write = client.Submit(Write);

        client.Calls.ConnectionLost(1, client.Now);
        Assert.Single(client.Sent);
        client.Calls.ConnectionLost(0, client.Now);

        Assert.Equal([0, 1], client.Sent.Select(s => s.Node));
        Assert.Null(write.Answer);
    }

    /// <summary>The node forwards the first request, and also the second, to a leader that is gone.</summary>
    [Fact]
    public void For_a_while_after_the_leader_is_gone_requests_are_sent_again_sooner()
    {
        var client = new ClientCallsFixture().WithSession();
        client.Submit(Write);
        client.Calls.SuspectLeader(client.Now);
        client.Run(0.3);
        Assert.Equal(2, client.Sent.Count);
        client.Answer(Committed);

        client.Submit(Write);
        client.Run(0.3);
        Assert.Equal(4, client.Sent.Count);
        client.Answer(Committed);

        client.Run(1.5);
        client.Submit(Write);
        client.Run(1.9);
        Assert.Equal(5, client.Sent.Count);
    }

    [Fact]
    public void A_client_whose_node_reports_the_leader_does_not_guess()
    {
        var client = new ClientCallsFixture(reportsLeaders: true);
        client.Submit(Read);

        client.Calls.SuspectLeader(client.Now);
        client.Run(1.9);

        Assert.Single(client.Sent);
    }

    [Fact]
    public void A_membership_change_of_unknown_outcome_is_not_sent_twice()
    {
        IClientRequest[] orders = [new TransferLeadership(null), TakeSnapshot.Instance, OpenSession.Instance];
        foreach (var order in orders)
        {
            var client = new ClientCallsFixture(nodes: 2, reportsLeaders: true);
            var (silent, unknown) = (client.Submit(order), client.Submit(order));
            client.Answer(Unknown);
            Assert.Equal(Unknown, unknown.Answer);

            client.Calls.LeaderChanged(isKnown: true, client.Now);
            client.Calls.ConnectionLost(0, client.Now);
            client.Run(6);

            Assert.Equal(2, client.Sent.Count);
            Assert.IsType<CommandAnswer.Unknown>(silent.Answer);
        }
    }

    [Fact]
    public void A_refused_membership_change_is_sent_again()
    {
        var client = new ClientCallsFixture();
        var order = client.Submit(new TransferLeadership(null));
        client.Answer(NotCommitted);

        client.Run(0.1);
        client.Answer(Committed);

        Assert.Equal(2, client.Sent.Count);
        Assert.Equal(Committed, order.Answer);
    }

    [Fact]
    public void The_client_repeats_refused_requests_at_growing_intervals()
    {
        var client = new ClientCallsFixture().WithSession();
        client.Submit(Write, seconds: 60);
        for (var answered = 0; client.Now - client.Sent[0].At < TimeSpan.FromSeconds(10); client.Run(0.01))
        {
            for (; answered < client.Sent.Count; answered++)
                client.Answer(NotCommitted);
        }

        Assert.True(client.Sent[2].At - client.Sent[0].At < TimeSpan.FromMilliseconds(150));
        Assert.InRange(client.Sent.Count, 40, 60);
    }

    [Fact]
    public void A_new_leader_gets_the_requests_sent_to_the_previous_one_but_not_those_that_the_node_kept()
    {
        var client = new ClientCallsFixture(reportsLeaders: true);
        client.Calls.LeaderChanged(isKnown: true, client.Now);
        client.WithSession();
        client.Submit(Write);
        client.Calls.LeaderChanged(isKnown: false, client.Now);
        client.Submit(Write);
        var refused = client.Submit(Write);
        client.Answer(NotCommitted);

        client.Calls.LeaderChanged(isKnown: true, client.Now);

        Assert.Equal([1L, 2, 3, 1, 3], client.Sent.Select(s => ((ClientCommand)s.Call.Request).Sequence - 1));
        Assert.Null(refused.Answer);
    }

    [Fact]
    public void A_cancelled_request_is_not_sent_again_and_its_number_is_released()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);

        client.Calls.Cancel(write.Number);
        client.Run(10);
        client.Submit(Write);

        Assert.Null(write.Answer);
        Assert.Equal(2, client.Sent.Count);
        Assert.Equal((3, 3), (client.LastCommand.Sequence, client.LastCommand.Acknowledged));
    }

    [Fact]
    public void A_caller_can_cancel_one_request_and_still_get_the_answer_to_another()
    {
        var client = new ClientCallsFixture();
        var first = client.Submit(Read, seconds: 1);
        var second = client.Submit(Read, seconds: 1);
        first.Completed = () => client.Calls.Cancel(second.Number);

        client.Run(2);

        Assert.NotNull(first.Answer);
        Assert.Null(second.Answer);
    }

    [Fact]
    public void Reads_have_a_limit_of_their_own_and_a_request_over_it_is_answered_in_its_own_format()
    {
        var client = new ClientCallsFixture();
        for (var i = 0; i < 2 * ClientCalls.MaxCalls; i++)
            client.Submit(i < ClientCalls.MaxCalls ? Read : GetStatus.Instance);

        Assert.IsType<ReadAnswer.Busy>(client.Submit(Read).Answer);
        Assert.IsType<CommandAnswer.Busy>(client.Submit(Write).Answer);
        Assert.IsType<NoAnswer>(client.Submit(GetStatus.Instance).Answer);
        Assert.Equal(2 * ClientCalls.MaxCalls, client.Sent.Count);
    }

    [Fact]
    public void Every_request_is_answered_when_the_process_ends()
    {
        var client = new ClientCallsFixture().WithSession();
        var waiting = new[] { client.Submit(Write), client.Submit(Read), client.Submit(GetStatus.Instance) };

        client.Calls.Close("the process ends");

        Assert.All(waiting, w => Assert.NotNull(w.Answer));
        Assert.IsType<CommandAnswer.Unknown>(waiting[0].Answer);
        Assert.Equal(0, client.Calls.Count);
    }

    [Fact]
    public void A_request_with_any_timeout_gets_its_answer_in_time()
    {
        foreach (var seconds in new[] { -1, 0, 0.001, 0.3, 7, 100, 10_000 })
        {
            var client = new ClientCallsFixture();
            var status = client.Submit(GetStatus.Instance, seconds);
            Assert.Single(client.Sent);

            client.Run(Math.Max(0, seconds));
            Assert.Null(status.Answer);
            client.Run(0.15);

            Assert.NotNull(status.Answer);
        }

        var endless = new ClientCallsFixture.Waiting();
        new ClientCallsFixture().Calls.Submit(GetStatus.Instance, endless, TimeSpan.MaxValue, TimeSpan.FromDays(9));
        Assert.Null(endless.Answer);
    }

    [Fact]
    public void Requests_with_an_immediate_answer_set_no_timer()
    {
        var client = new ClientCallsFixture().WithSession();
        var before = client.Wakes;
        for (var i = 0; i < 10_000; i++)
        {
            client.Submit(Write);
            client.Answer(Committed);
            client.Run(0.001);
        }

        Assert.InRange(client.Wakes - before, 0, 20);
    }
}
