using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Raft.Persistence;
using Raft.Testing;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>What the replicated journal promises beyond the contract, on three nodes in virtual time.</summary>
public sealed class JournalGuaranteeSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster = new(
        node => RaftPersistence.Get(node.System),
        hocon: RaftPersistence.Hocon + JournalSystems.Types);

    private readonly TestNode _leader, _follower, _third;

    public JournalGuaranteeSpecs()
    {
        _leader = _cluster.WaitForLeader();
        var others = _cluster.Nodes.Except([_leader]).ToList();
        (_follower, _third) = (others[0], others[1]);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Actors_and_live_queries_do_not_notice_the_crash_of_the_leader()
    {
        var seen = Follow(_third);
        var actors = Enumerable.Range(0, 5).Select(i => Notebook.In(_follower.System, $"{i}")).ToList();
        var answers = _cluster.Start(() => Task.WhenAll(
            "abcdefghij".SelectMany(letter => actors.Select(actor => actor.Ask<string>($"{letter}")))));
        _cluster.AdvanceUntil(() => seen.Count >= 10);

        _cluster.Crash(_leader);

        Assert.False(answers.IsCompleted);
        Assert.All(_cluster.Wait(answers)[^5..], state => Assert.Equal("abcdefghij", state));
        _cluster.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(50, seen.Count);
        Assert.Equal(string.Concat(Run(_follower, the => the.AllEvents())), string.Concat(seen));
    }

    [Fact]
    public void A_leader_without_a_majority_acknowledges_nothing_and_its_live_query_goes_on_later()
    {
        var actor = Notebook.In(_leader.System, "a");
        Say(actor, "a");
        _cluster.Isolate(_leader);
        var seen = Follow(_leader);

        Assert.Equal("failed: Unavailable", Say(actor, "lost"));
        Assert.Throws<RaftJournalException>(() => Run(_leader, the => the.Replay("a")));
        Assert.Equal([PersistenceHealthStatus.Unhealthy], Run(_leader, the => the.Health()));
        Assert.Equal("ab", Say(Notebook.In(_follower.System, "a"), "b"));

        _cluster.Heal();
        Assert.Equal("abc", Say(Notebook.In(_leader.System, "a"), "c"));
        _cluster.AdvanceUntil(() => string.Concat(seen.Select(one => one.Event)) == "abc");
    }

    [Fact]
    public void A_waiting_live_query_warns_when_its_process_is_cut_off()
    {
        var seen = Follow(_third);
        Say(Notebook.In(_leader.System, "a"), "a");
        _cluster.Advance(TimeSpan.FromSeconds(30));
        Assert.Single(seen);
        Assert.DoesNotContain(_cluster.Log, line => line.Contains("A live query waits"));

        _cluster.Isolate(_third);
        _cluster.Advance(TimeSpan.FromSeconds(40));

        Assert.Contains("Check that a majority", Assert.Single(_cluster.Log, line => line.Contains("query waits")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Actors_and_live_queries_go_on_when_their_node_is_removed_or_its_disk_fails(bool isRemoved)
    {
        var (seen, actor) = (Follow(_third), Notebook.In(_third.System, "a"));
        Say(actor, "a");

        if (isRemoved)
            _cluster.Wait(_cluster.Start(() => _leader.Group().Client.Members.Remove(new(_third.Name), Wait.Limit)));
        else
            _cluster.World.Disk.Faults.Next($"raft-journal-{_third.Name}", DiskOperation.Write, FaultKind.Fail);

        Assert.Equal(("ab", "abc"), (Say(actor, "b"), Say(Notebook.In(_third.System, "a"), "c")));
        _cluster.AdvanceUntil(() => seen.Count == 3);
        Assert.True(_third.Group().Own.CannotServe);
    }

    [Fact]
    public void The_first_process_holds_its_recoveries_until_the_journal_answers()
    {
        Say(Notebook.In(_third.System, "a"), "a");
        _cluster.Crash(_leader);
        _cluster.Crash(_follower);
        _cluster.Restart(_third);
        var actor = Notebook.In(_third.System, "a");
        _cluster.Advance(TimeSpan.FromMinutes(2));

        _cluster.Restart(_leader);

        Assert.Equal("ab", Say(actor, "b"));
        Assert.Contains(_cluster.Log, line => line.Contains("Persistent actors wait for their recovery"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stale_writer_fails_also_after_a_rejection_and_a_delete_of_all_events(bool hasRejection)
    {
        var stale = Notebook.In(_leader.System, "a");
        Say(stale, hasRejection ? Note.Bad : "a");
        var next = Notebook.In(_follower.System, "a");
        Say(next, "b");
        Run(_follower, the => the.Delete("a", long.MaxValue));

        Assert.Equal("failed: StaleWriter", Say(stale, "x"));

        Say(next, "c");
        Assert.Equal("3:c /3", Run(_third, the => the.Replay("a")).Text);
    }

    [Fact]
    public void A_live_query_has_an_event_after_a_few_messages_however_long_it_has_waited()
    {
        var (actor, seen) = (Notebook.In(_follower.System, "a"), _cluster.Nodes.Select(Follow).ToList());
        Say(actor, "a");
        for (var count = 2; count < 25; count++)
        {
            _cluster.Advance(TimeSpan.FromMilliseconds(count * 137));
            Say(actor, "a");

            _cluster.AdvanceUntil(() => seen.TrueForAll(one => one.Count == count), TimeSpan.FromMilliseconds(15));
        }
    }

    [Theory]
    [InlineData("the-event", true)]
    [InlineData("the-tag", false)]
    [InlineData("the-id", true)]
    [InlineData("the-snapshot", false)]
    public void A_node_with_a_flipped_bit_returns_everything_and_repairs_itself(string text, bool isRunning)
    {
        Run(_leader, the => the.Write("the-id", 1, "a", new Tagged("the-event", new[] { "the-tag" })));
        Run(_follower, the => the.Save("the-id", 1, "the-snapshot"));
        _cluster.Advance(TimeSpan.FromSeconds(5));
        _cluster.Wait(_follower.Group().Client.TakeSnapshot(Wait.Limit));
        _cluster.Advance(TimeSpan.FromSeconds(1));
        var path = Directory.GetFiles(Path.Combine(_cluster.Folder, _follower.Name, "journal"), "*.db").Single();
        using (var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            file.Position = bytes.AsSpan().LastIndexOf(System.Text.Encoding.UTF8.GetBytes(text));
            file.WriteByte((byte)(text[0] ^ 1));
        }

        if (!isRunning)
            _cluster.Restart(_follower);

        Assert.Equal("[the-snapshot]the-event", Say(Notebook.In(_follower.System, "the-id"), "?"));
        Assert.Single(Run(_follower, the => the.All(the.Query<RaftReadJournal>().CurrentEventsByTag("the-tag"))));
        Assert.Contains(_cluster.Log, line => line.Contains("is damaged"));
        _cluster.Advance(TimeSpan.FromSeconds(10));
        _cluster.Crash(_third);                 // now the majority needs the repaired node
        Assert.Equal("[the-snapshot]the-event!", Say(Notebook.In(_follower.System, "the-id"), "!"));
    }

    private List<EventEnvelope> Follow(TestNode node)
    {
        List<EventEnvelope> seen = [];
        _cluster.Start(() => new JournalProbe(node.System).Query<RaftReadJournal>().AllEvents()
            .RunForeach(seen.Add, node.System.Materializer()));
        return seen;
    }

    private string Say(IActorRef actor, object message) => _cluster.Wait(actor.Ask<string>(message));

    private T Run<T>(TestNode node, Func<JournalProbe, Task<T>> call) =>
        _cluster.Wait(_cluster.Start(() => call(new JournalProbe(node.System))));

    private void Run(TestNode node, Func<JournalProbe, Task> call) =>
        _cluster.Wait(_cluster.Start(() => call(new JournalProbe(node.System))));
}
