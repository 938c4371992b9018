using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Driver.ClientCallsFixture;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The session in which a client's commands are numbered.</summary>
public sealed class ClientSessionSpecs
{
    [Fact]
    public void A_session_stays_open_while_the_group_applies_its_commands_and_not_when_it_was_idle()
    {
        var client = new ClientCallsFixture().WithSession();
        for (var minute = 0; minute < 30; minute++)
        {
            client.Submit(Write);
            client.Answer(Committed);
            client.Run(60);
        }

        Assert.All(client.Sent, s => Assert.IsType<ClientCommand>(s.Call.Request));
        client.Run(600);
        client.Submit(Write);
        Assert.IsType<OpenSession>(client.Last.Request);
    }

    [Fact]
    public void Commands_wait_for_the_session_and_queries_do_not()
    {
        var client = new ClientCallsFixture();
        client.Submit(Write);
        client.Submit(Write);
        client.Submit(Read);
        Assert.Equal([typeof(OpenSession), typeof(ClientRead)], client.Sent.Select(s => s.Call.Request.GetType()));

        client.Answer(new CommandAnswer.Committed(7, 1, default), client.Sent[0].Call);

        var commands = client.Sent.Skip(2).Select(s => (ClientCommand)s.Call.Request).ToList();
        Assert.Equal([(7, 1), (7, 2)], commands.Select(c => (c.Session, c.Sequence)));
    }

    [Fact]
    public void A_session_is_requested_again_after_every_kind_of_failure()
    {
        foreach (var answer in new CommandAnswer[] { Busy, NotCommitted, Unknown, TooLarge, NoSession })
        {
            var client = new ClientCallsFixture();
            var write = client.Submit(Write);
            client.Answer(answer);
            client.Run(0.1);
            Assert.IsType<OpenSession>(client.Last.Request);
            Assert.Equal(2, client.Sent.Count);

            client.Run(6);

            Assert.IsType<CommandAnswer.NotCommitted>(write.Answer);
        }
    }

    /// <summary>
    /// A node without a leader keeps a request. A new leader would execute all copies that the nodes keep.
    /// </summary>
    [Fact]
    public void Without_a_leader_a_node_keeps_at_most_one_request_to_open_a_session()
    {
        var client = new ClientCallsFixture();
        var writes = new List<ClientCallsFixture.Waiting>();
        for (var second = 0; second < 60; second++)
        {
            writes.Add(client.Submit(Write));
            client.Run(1);
        }

        client.Run(10);
        var openings = client.Sent.Count;
        client.Run(60);

        Assert.All(writes, w => Assert.IsType<CommandAnswer.NotCommitted>(w.Answer));
        Assert.Equal(openings, client.Sent.Count);
        Assert.Equal(0, client.Calls.Count);
        foreach (var (kept, next) in client.Sent.Zip(client.Sent.Skip(1)))
            Assert.True(kept.At + TimeSpan.FromMilliseconds(kept.Call.TimeoutMs) < next.At);
    }

    [Fact]
    public void A_command_whose_session_has_expired_is_sent_again_in_a_new_session()
    {
        var client = new ClientCallsFixture().WithSession();
        var write = client.Submit(Write);
        client.Answer(NoSession);
        Assert.IsType<OpenSession>(client.Last.Request);

        client.Answer(new CommandAnswer.Committed(20, 1, default));
        Assert.Equal((20, 1), (client.LastCommand.Session, client.LastCommand.Sequence));
        client.Answer(Committed);

        Assert.Equal(Committed, write.Answer);
    }

    [Fact]
    public void The_expiry_of_a_callers_session_after_a_try_without_an_answer_leaves_the_outcome_unknown()
    {
        var client = new ClientCallsFixture();
        var write = client.Submit(Write with { Session = 3, Sequence = 4 });
        client.Run(2.5);
        Assert.Equal(2, client.Sent.Count);

        client.Answer(NoSession);

        Assert.IsType<CommandAnswer.Unknown>(write.Answer);
    }

    [Fact]
    public void A_caller_with_its_own_sequence_numbers_gets_the_expiry_of_its_session()
    {
        var client = new ClientCallsFixture();
        var write = client.Submit(Write with { Session = 3, Sequence = 4 });
        Assert.Equal((3, 4), (client.LastCommand.Session, client.LastCommand.Sequence));

        client.Answer(NoSession);

        Assert.Equal(NoSession, write.Answer);
    }
}
