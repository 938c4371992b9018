using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>Collects a range of a journal's events, outside the recovery of their persistent actor.</summary>
internal sealed class EventReader(TaskCompletionSource<List<RaftEvent>> done) : UntypedActor
{
    private readonly List<RaftEvent> _events = [];

    /// <summary>Returns the events that the journal still has in a range. This method blocks.</summary>
    /// <exception cref="IOException">The journal fails, or does not answer in time.</exception>
    public static List<RaftEvent> Read(
        ActorSystem system, string plugin, string owner, long first, long last, TimeSpan patience)
    {
        var done = new TaskCompletionSource<List<RaftEvent>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reader = system.ActorOf(Props.Create(() => new EventReader(done)));
        try
        {
            Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin)
                .Tell(new ReplayMessages(first, last, long.MaxValue, owner, reader), reader);
            return done.Task.WaitAsync(patience).GetAwaiter().GetResult();
        }
        catch (Exception failure)
        {
            throw new IOException($"the events {first} to {last} cannot be read: {failure.Message}", failure);
        }
        finally
        {
            system.Stop(reader);
        }
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReplayedMessage { Persistent.Payload: RaftEvent happened }: _events.Add(happened); break;
            case RecoverySuccess: done.TrySetResult(_events); break;
            case ReplayMessagesFailure failed: done.TrySetException(failed.Cause); break;
            default: Unhandled(message); break;
        }
    }
}
