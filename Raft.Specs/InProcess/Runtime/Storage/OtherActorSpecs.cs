using Akka.Actor;
using Akka.Persistence;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Other persistent actors of the application can use the plug-ins too.</summary>
public sealed class OtherActorSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync()
    {
        _node.Start();
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_handlers_of_events_and_of_deferred_messages_run_in_their_order()
    {
        var actor = _node.System.ActorOf(Props.Create(() => new Account()));

        Assert.Equal("stored 1, stored 2, deferred", await actor.Ask<string>("store", DiskNode.MaxWait));
    }

    [Fact]
    public async Task The_health_checks_of_the_plug_ins_are_answered()
    {
        var persistence = Akka.Persistence.Persistence.Instance.Apply(_node.System);

        var journal = await persistence.CheckJournalHealthAsync("raft.journal").WaitAsync(DiskNode.MaxWait);
        var snapshots = await persistence.CheckSnapshotStoreHealthAsync("raft.snapshots").WaitAsync(DiskNode.MaxWait);

        Assert.Equal(PersistenceHealthStatus.Healthy, journal.Status);
        Assert.Equal(PersistenceHealthStatus.Healthy, snapshots.Status);
    }

    private sealed class Account : UntypedPersistentActor
    {
        private readonly List<string> _happened = [];

        public Account() => (JournalPluginId, SnapshotPluginId) = ("raft.journal", "raft.snapshots");

        public override string PersistenceId => "account";

        protected override void OnCommand(object message)
        {
            var sender = Sender;
            PersistAllAsync([1, 2], number => _happened.Add($"stored {number}"));
            DeferAsync("deferred", last =>
            {
                _happened.Add(last);
                sender.Tell(string.Join(", ", _happened));
            });
        }

        protected override void OnRecover(object message)
        {
        }
    }
}
