using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>A command that a gateway sends is applied exactly once.</summary>
public sealed class SessionSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The leader crashes at different times: before it has the command, during the replication, and after the answer.
    /// </summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_command_is_applied_once_if_its_leader_crashes_at_any_time()
    {
        var wasInLogTwice = false;
        for (var ms = 0; ms <= 24; ms++)
        {
            using var cluster = new VirtualRaft(3);
            var leader = cluster.ElectNode();
            var client = cluster.But(leader).First();
            cluster.Set("warm", "up", cluster.NumberOf(client));
            cluster.Converge();
            cluster.World.Disk.Faults.Rule = (_, _) => Fault.Slow(TimeSpan.FromMilliseconds(5));

            var answer = client.Submit(KeyValues.Set("x", "1"), 20 * Second);
            cluster.Run(TimeSpan.FromMilliseconds(ms));
            leader.Crash();
            Assert.IsType<CommandAnswer.Committed>(cluster.Answer(answer));
            cluster.World.Disk.Faults.Rule = (_, _) => Fault.None;
            leader.Start();

            cluster.Converge();
            Assert.Equal(1, cluster.Audit.Agreement.TimesAgreed(KeyValues.Put("x", "1")));
            wasInLogTwice |= EntriesWith(client, KeyValues.Put("x", "1")) > 1;
        }

        Assert.True(wasInLogTwice, "the retry was never in the log together with the first command");
    }

    [Fact]
    public void A_repeated_command_gets_the_first_answer()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var session = Commit(cluster, leader, OpenSession.Instance).Index;
        var command = KeyValues.Set("x", "1") with { Session = session, Sequence = 1 };
        var first = Commit(cluster, leader, command);

        leader.Crash();
        var next = cluster.ElectNode();
        var again = Commit(cluster, next, command);

        Assert.Equal(first.Index, again.Index);
        Assert.Equal(first.Term, again.Term);
        Assert.Equal(1, cluster.Audit.Agreement.TimesAgreed(KeyValues.Put("x", "1")));
    }

    [Fact]
    public void A_session_and_its_answers_survive_in_a_snapshot()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        var session = Commit(cluster, node, OpenSession.Instance).Index;
        var command = KeyValues.Set("x", "1") with { Session = session, Sequence = 1 };
        var first = Commit(cluster, node, command);
        node.Ask(TakeSnapshot.Instance);
        node.Crash();
        node.Start();
        cluster.ElectNode();

        var again = Commit(cluster, node, command);

        Assert.Equal(first.Index, again.Index);
    }

    [Fact]
    public void A_command_of_an_unknown_session_is_not_applied()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        var reply = node.Request(KeyValues.Set("x", "1") with { Session = 77, Sequence = 1 });
        cluster.Run(Second);

        Assert.IsType<CommandAnswer.NoSession>(reply.Answer);
        Assert.Empty(node.Content());
    }

    /// <summary>The ids of sessions are easy to guess, so a client can use the session of a gateway.</summary>
    [Fact]
    public void A_caller_cannot_take_the_number_of_a_later_write_without_a_session()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.Set("x", "1");
        var guesses = Enumerable.Range(1, 25).Select(i => node.Request(
            KeyValues.Set("y", "1") with { Session = 1 + (i / 5), Sequence = 1 + (i % 5) })).ToList();
        cluster.Run(Second);
        Assert.Contains(guesses, guess => guess.Answer is not CommandAnswer.NoSession);

        cluster.Set("x", "2");

        Assert.Equal("2", node.Content()["x"]);
    }

    [Fact]
    public void A_gateway_opens_a_new_session_before_its_own_expires()
    {
        using var cluster = Cluster(1, tune: s => s with { SessionIdleLimit = 10 * Second });
        var node = cluster.ElectNode();
        cluster.Set("x", "1");
        cluster.Run(8 * Second);
        cluster.Set("x", "2");
        cluster.Run(60 * Second);
        cluster.Set("x", "3");

        Assert.Equal("3", node.Content()["x"]);
        Assert.Equal(3, LogOf(node).Count(e => e.Kind == EntryKind.OpenSession));
    }

    [Fact]
    public void A_stopping_gateway_answers_its_callers()
    {
        using var cluster = Cluster(3);
        cluster.Elect();
        foreach (var other in cluster.Nodes.Skip(1))
            other.Crash();
        var answer = cluster[1].Submit(KeyValues.Set("x", "1"), 60 * Second);

        cluster.Crash(1);

        Assert.True(answer.IsCompleted);
    }

    /// <summary>
    /// The first try is committed, but the leader crashes before it answers. The second try finds a full queue at the
    /// next leader. The client must not get "busy", because that means that the command is not in the log.
    /// </summary>
    [Fact]
    public void A_command_that_is_committed_is_never_answered_with_Busy()
    {
        using var cluster = Cluster(3, tune: s => s with
        {
            Consensus = s.Consensus with { MaxPendingProposals = 1, MaxUncommittedBatches = 8 },
        });
        var leader = cluster.ElectNode();
        var client = cluster.But(leader).First();
        cluster.Set("warm", "up", cluster.NumberOf(client));
        cluster.Converge();

        // the client's commands arrive, the answers do not; the third node gives the majority and becomes the next
        // leader
        var third = cluster.But(leader, client).Single();
        cluster.World.Disk.Faults.Rule = (id, _) =>
            id == third.PersistenceId ? Fault.Slow(TimeSpan.FromMilliseconds(3)) : Fault.None;
        cluster.World.Network.Cut(leader.Id.Value, client.Id.Value, bothWays: false);
        var answers = new List<(string Value, Task<ClientAnswer> Answer)>();
        for (var i = 0; i < 4; i++)
        {
            answers.Add(($"v{i}", client.Submit(KeyValues.Set("x", $"v{i}"), 20 * Second)));
            cluster.Run(TimeSpan.FromMilliseconds(5));
        }

        leader.Crash();
        cluster.World.Network.Heal();

        foreach (var (value, answer) in answers)
        {
            var isBusy = cluster.Answer(answer) is CommandAnswer.Busy;
            Assert.Equal(isBusy ? 0 : 1, cluster.Audit.Agreement.TimesAgreed(KeyValues.Put("x", value)));
        }
    }

    /// <summary>A node without a leader keeps requests, and a new leader executes them.</summary>
    [Fact]
    public void Writes_that_fail_for_a_minute_open_one_session_and_not_one_for_each_attempt()
    {
        using var cluster = Cluster(3);
        cluster.Crash(2);
        cluster.Crash(3);
        for (var i = 0; i < 12; i++)
            Assert.Equal(Written.No, cluster.Set("x", $"{i}", via: 1));

        var write = cluster[1].Submit(KeyValues.Set("x", "last"), 20 * Second);
        cluster.Restart(2);
        cluster.Restart(3);

        Assert.IsType<CommandAnswer.Committed>(cluster.Answer(write));
        cluster.Converge();
        Assert.Single(LogOf(cluster[1]), e => e.Kind == EntryKind.OpenSession);
        Assert.Single(LogOf(cluster[1]), e => e.Kind == EntryKind.Command);
    }

    private static CommandAnswer.Committed Commit(VirtualRaft cluster, VirtualNode node, IClientRequest request)
    {
        var reply = node.Request(request);
        cluster.RunUntil(() => reply.Answer is not null, "the answer");
        return Assert.IsType<CommandAnswer.Committed>(reply.Answer);
    }

    private static IReadOnlyList<LogEntry> LogOf(VirtualNode node) =>
        ((LogPage)node.Ask(new ReadLog(1, 1000))!).Entries;

    private static int EntriesWith(VirtualNode node, ReadOnlyMemory<byte> command) =>
        LogOf(node).Count(e => e.Payload.Span.SequenceEqual(command.Span));
}
