using Akka.Actor;
using Akka.Persistence;

namespace Raft.Specs.Released;

/// <summary>A user's persistent actor. It persists each other message, and responds when that is stored.</summary>
internal sealed class Scribe(string id) : UntypedPersistentActor
{
    private IActorRef _asker = ActorRefs.Nobody;

    public override string PersistenceId => id;

    public static IActorRef In(ActorSystem system, string id) => system.ActorOf(Props.Create(() => new Scribe(id)));

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        if (message is SaveSnapshotSuccess or DeleteMessagesSuccess)
        {
            _asker.Tell(message);
            return;
        }

        if (message is SaveSnapshotFailure or DeleteMessagesFailure)
        {
            _asker.Tell(new Status.Failure(new IOException($"{message}")));
            return;
        }

        _asker = Sender;
        if (message is Save save)
            SaveSnapshot(save.State);
        else if (message is Delete delete)
            DeleteMessages(delete.UpTo);
        else
            Persist(message, stored => _asker.Tell(stored));
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        _asker.Tell(new Status.Failure(cause));

    public sealed record Save(object State);

    public sealed record Delete(long UpTo);
}
