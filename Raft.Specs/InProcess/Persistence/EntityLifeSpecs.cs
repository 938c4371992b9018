using Akka.Actor;
using Akka.Persistence;
using Raft.Persistence;
using Raft.Persistence.Machine;
using Raft.Testing;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>Persistent actors whose id is forgotten, on three nodes in virtual time.</summary>
public sealed class EntityLifeSpecs : IDisposable
{
    private const string Stale = "failed: StaleWriter";

    private readonly RaftTestCluster _cluster = new(
        node => RaftPersistence.Get(node.System), hocon: RaftPersistence.Hocon + JournalSystems.Types);

    private TestNode Here => _cluster.Nodes[0];

    private TestNode There => _cluster.Nodes[1];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_forgotten_id_is_in_no_query_and_begins_again_at_number_1()
    {
        var actor = Notebook.In(Here.System, "a");
        Say(actor, "old");
        Say(actor, new Notebook.Save());
        Say(Notebook.In(Here.System, "b"), "other");

        Forget("a");

        Assert.Equal(["b"], Run(the => the.All(the.Query<RaftReadJournal>().CurrentPersistenceIds())));
        Assert.Equal("other", Assert.Single(Run(the => the.AllEvents())).Event);
        Assert.Equal("new", Say(Notebook.In(There.System, "a"), "new"));
        Assert.Equal("1:new /1", Run(the => the.Replay("a")).Text);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void An_actor_of_the_earlier_life_is_refused_although_its_numbers_fit(bool hasRecovered, bool isBeside)
    {
        var first = Notebook.In(Here.System, "a");
        Say(first, "old");
        var stale = hasRecovered ? Notebook.In(Here.System, "a") : first;
        Say(stale, "?");
        Forget("a");
        var next = Notebook.In((isBeside ? Here : There).System, "a");
        Say(next, "new");
        Assert.Equal("done", Say(next, new Notebook.Save()));

        object[] acts = [new Notebook.Save(), new Notebook.DropSnapshots(), new Notebook.DropEvents(), "late"];

        Assert.Throws<RaftJournalException>(() => Forget("a", stale));
        Assert.All(acts, act => Assert.Equal(Stale, Say(stale, act)));
        Assert.Equal("newer", Say(next, "er"));
        Assert.Equal("[new]er", Say(Notebook.In(There.System, "a"), "?"));
        Assert.Equal("1:new 2:er /2", Run(the => the.Replay("a")).Text);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void A_recovery_fails_if_its_id_is_forgotten_after_it_has_loaded_the_snapshot(int eventsOfNextLife)
    {
        var actor = Notebook.In(Here.System, "a");
        Say(actor, "old");
        Say(actor, new Notebook.Save());
        var recovery = Here.System.ActorOf(Props.Create(() => new RecoveryInSteps()));
        Assert.Equal(nameof(LoadSnapshotResult), Say(recovery, "load"));

        Forget("a");
        var next = Notebook.In(Here.System, "a");
        for (var n = 0; n < eventsOfNextLife; n++)
        {
            Say(next, "new");
            Say(next, new Notebook.Save());
        }

        Assert.Equal(nameof(ReplayMessagesFailure), Say(recovery, "replay"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovery_fails_if_another_actor_replaces_its_events_by_a_newer_snapshot(bool isBeside)
    {
        var actor = Notebook.In((isBeside ? Here : There).System, "a");
        Say(actor, "a");
        Say(actor, "b");
        var recovery = Here.System.ActorOf(Props.Create(() => new RecoveryInSteps()));
        Assert.Equal(nameof(LoadSnapshotResult), Say(recovery, "load"));

        Say(actor, new Notebook.Save());
        Say(actor, "c");
        _cluster.Wait(_cluster.Start(() => new JournalProbe(There.System).Delete("a", 2)));

        Assert.Equal(nameof(ReplayMessagesFailure), Say(recovery, "replay"));
        Assert.Equal("[ab]c", Say(Notebook.In(Here.System, "a"), "?"));
    }

    [Fact]
    public void A_recovery_fails_if_another_actor_deletes_its_snapshot_and_the_events_after_it()
    {
        var actor = Notebook.In(There.System, "a");
        Say(actor, "a");
        Say(actor, new Notebook.Save());
        Say(actor, "b");
        var recovery = Here.System.ActorOf(Props.Create(() => new RecoveryInSteps()));
        Assert.Equal(nameof(LoadSnapshotResult), Say(recovery, "load"));

        Say(actor, new Notebook.DropSnapshots());
        Say(actor, new Notebook.DropEvents());

        Assert.Equal(nameof(ReplayMessagesFailure), Say(recovery, "replay"));
    }

    [Theory]
    [InlineData("?", "new")]
    [InlineData("old", "oldnew")]
    public void An_actor_cannot_forget_events_that_it_has_not_seen(string first, string state)
    {
        var stale = Notebook.In(Here.System, "a");
        Say(stale, first);
        Say(Notebook.In(There.System, "a"), "new");

        Assert.Equal(JournalProblem.StaleWriter, Assert.Throws<RaftJournalException>(() => Forget("a", stale)).Problem);

        var recovered = Notebook.In(Here.System, "a");
        Assert.Equal(state, Say(recovered, "?"));
        Forget("a", recovered);
        Forget("a", recovered);
        Assert.Empty(Run(the => the.AllEvents()));
    }

    [Fact]
    public void An_actor_can_forget_its_id_while_its_own_write_is_in_progress()
    {
        var actor = Notebook.In(Here.System, "a");
        Say(actor, "a");
        var written = actor.Ask<string>("b");
        _cluster.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(written.IsCompleted);

        Forget("a", actor);

        Assert.Empty(Run(the => the.AllEvents()));
    }

    [Fact]
    public void A_journal_with_a_steady_number_of_entities_has_a_steady_size()
    {
        List<long> sizes = [];
        for (var order = 0; order < 30; order++)
        {
            var actor = Notebook.In(Here.System, $"order-{order}");
            Say(actor, "placed");
            Say(actor, new Notebook.Save());
            Forget($"order-{order}", actor);
            sizes.Add(_cluster.Wait(_cluster.WaitForLeader().Group().Link.Machine)!.StateBytes);
        }

        Assert.Equal(0, Assert.Single(sizes.Distinct()));
    }

    [Fact]
    public void A_recovery_finishes_what_a_crashed_caller_has_begun_to_forget()
    {
        Run(the => the.TryWrite("a", 1, [.. Enumerable.Repeat<object>("old", 1000)]));
        var begun = _cluster.Wait(_cluster.Start(
            () => RaftPersistence.Get(Here.System).Journal.Run(new JournalOperation.Forget(StoredName.Of("a")))));
        Assert.Equal(JournalOutcome.Unfinished, begun.Outcome);

        Assert.Equal("new", Say(Notebook.In(There.System, "a"), "new"));

        Assert.Single(Run(the => the.AllEvents()));
    }

    [Fact]
    public void A_recovery_fails_if_its_id_is_forgotten_between_two_pages()
    {
        Run(the => the.TryWrite("a", 1, [.. Enumerable.Repeat<object>(new Note(new('x', 100_000)), 60)]));
        // Without a node of its own, each page takes a round trip.
        _cluster.Wait(_cluster.Start(() => Here.Group().Client.Members.Remove(new(There.Name), Wait.Limit)));
        _cluster.Advance(TimeSpan.FromSeconds(10));
        var (journal, forgotten) = (RaftPersistence.Get(_cluster.WaitForLeader().System), default(Task));
        ((NoteSerializer)There.System.Serialization.FindSerializerFor(new Note(""))).BeforeRead =
            () => forgotten ??= journal.Forget("a");

        var failure = Assert.Throws<RaftJournalException>(() => Run(the => the.Replay("a")));

        Assert.Equal(JournalProblem.StaleWriter, failure.Problem);
    }

    private void Forget(string id, IActorRef? actor = null) =>
        _cluster.Wait(_cluster.Start(() => RaftPersistence.Get(Here.System).Forget(id, actor)));

    private string Say(IActorRef actor, object message) => _cluster.Wait(actor.Ask<string>(message));

    private T Run<T>(Func<JournalProbe, Task<T>> call) =>
        _cluster.Wait(_cluster.Start(() => call(new JournalProbe(There.System))));

    /// <summary>Sends the two requests of a persistent actor's recovery, each when it is told to.</summary>
    private sealed class RecoveryInSteps : UntypedActor
    {
        private readonly PersistenceExtension _plugins = Akka.Persistence.Persistence.Instance.Apply(Context.System);
        private IActorRef _asker = ActorRefs.Nobody;
        private long _next = 1;

        protected override void OnReceive(object message)
        {
            _asker = message is string ? Sender : _asker;
            _next = (message as LoadSnapshotResult)?.Snapshot?.Metadata.SequenceNr + 1 ?? _next;
            if (message is "load")
                _plugins.SnapshotStoreFor("").Tell(new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, 9));
            else if (message is "replay")
                _plugins.JournalFor("").Tell(new ReplayMessages(_next, long.MaxValue, long.MaxValue, "a", Self));
            else
                _asker.Tell(message.GetType().Name);
        }
    }
}
