using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Storage;

/// <summary>
/// The events and snapshots of a persistence id whose actor does not run. It works with any plug-in, and in virtual
/// time. Each method fails with an <see cref="IOException"/> if the plug-in fails or does not respond.
/// </summary>
/// <param name="system">The actor system of the plug-ins.</param>
/// <param name="settings">The plug-ins, and their time limit.</param>
/// <param name="owner">The persistence id.</param>
internal sealed class PluginRecords(ActorSystem system, NodeSettings settings, string owner)
{
    /// <summary>The journal plug-in.</summary>
    public IActorRef Journal =>
        Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(settings.JournalPluginId);

    /// <summary>The highest number that an event has had, and that event unless it is deleted or damaged.</summary>
    public async Task<(long Number, RaftEvent? Event)> Last()
    {
        var highest = await Replay(1, 0, _ => { }).ConfigureAwait(false);
        RaftEvent? last = null;
        if (highest > 0)
            await ((Task)Replay(highest, highest, one => last = one))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (highest, last);
    }

    /// <summary>Reads a range of events. Returns the highest number that an event has had.</summary>
    public async Task<long> Replay(long first, long last, Action<RaftEvent> each) =>
        (await Ask<RecoverySuccess>(Journal, to => new ReplayMessages(first, last, last - first + 1, owner, to), each)
            .ConfigureAwait(false)).HighestSequenceNr;

    /// <summary>Makes an event durable.</summary>
    public Task Write(long number, RaftEvent happened) => Ask<WriteMessageSuccess>(Journal, to => new WriteMessages(
        [new AtomicWrite(new Persistent(happened, number, owner, writerGuid: Guid.NewGuid().ToString()))], to, 1));

    /// <summary>Deletes the events up to a number.</summary>
    public Task DeleteEvents(long upTo) =>
        Ask<DeleteMessagesSuccess>(Journal, to => new DeleteMessagesTo(owner, upTo, to));

    /// <summary>Deletes all events, and their highest number. Only a <see cref="SqliteJournal"/> can do that.</summary>
    public Task Forget() => Ask<DeleteMessagesSuccess>(Journal, _ => new SqliteJournal.ForgetActor(owner));

    /// <summary>The latest snapshot, or null.</summary>
    public async Task<SelectedSnapshot?> Snapshot() =>
        (await AskStore<LoadSnapshotResult>(new LoadSnapshot(owner, SnapshotSelectionCriteria.Latest, long.MaxValue))
            .ConfigureAwait(false)).Snapshot;

    /// <summary>Sends a request to the snapshot store.</summary>
    public Task<TAnswer> AskStore<TAnswer>(object request) =>
        Ask<TAnswer>(
            Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(settings.SnapshotPluginId),
            _ => request);

    private async Task<TAnswer> Ask<TAnswer>(
        IActorRef plugin, Func<IActorRef, object> request, Action<RaftEvent>? each = null)
    {
        var time = SystemTime.Of(system);
        var done = time.NewSource<object>();
        var receiver = system.ActorOf(Props.Create(() => new Receiver(done, each)));
        plugin.Tell(request(receiver), receiver);
        using var late = time.CreateTimer(
            _ => done.TrySetResult(new TimeoutException("the plug-in has not responded within raft.snapshot.deadline")),
            null, settings.SnapshotDeadline, Timeout.InfiniteTimeSpan);
        var answer = await done.Task.ConfigureAwait(false);
        await time.Resume();
        system.Stop(receiver);
        return answer is Exception failure
            ? throw new IOException($"the data of {owner} cannot be read or changed: {failure.Message}", failure)
            : (TAnswer)answer;
    }

    private sealed class Receiver(TaskCompletionSource<object> done, Action<RaftEvent>? each) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is ReplayedMessage replayed)
                Pass(replayed.Persistent.Payload);
            else if (message is not (WriteMessagesSuccessful or WriteMessagesFailed))
                done.TrySetResult(CauseOf(message) ?? message);
        }

        protected override void PostStop() => done.TrySetResult(new IOException("the actor system has stopped"));

        private static Exception? CauseOf(object message) => message switch
        {
            ReplayMessagesFailure failed => failed.Cause,
            WriteMessageFailure failed => failed.Cause,
            WriteMessageRejected failed => failed.Cause,
            DeleteMessagesFailure failed => failed.Cause,
            LoadSnapshotFailed failed => failed.Cause,
            DeleteSnapshotsFailure failed => failed.Cause,
            _ => null,
        };

        private void Pass(object payload)
        {
            try
            {
                if (!done.Task.IsCompleted)
                    each!((RaftEvent)payload);
            }
            catch (Exception unfit)
            {
                done.TrySetResult(unfit);
            }
        }
    }
}
