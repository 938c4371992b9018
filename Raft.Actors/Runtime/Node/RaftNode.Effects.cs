using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>Carries out the driver's effects with Akka.NET.</summary>
internal sealed partial class RaftNode : INodeEffects, IMarkSharing
{
    private const string WakeTimer = "wake";

    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;

    /// <summary>The default step of Akka's scheduler. Many batches are committed in this time.</summary>
    private static readonly TimeSpan SchedulerStep = TimeSpan.FromMilliseconds(10);

    private readonly TimeProvider _time = Timing.SystemTime.Of(Context.System);
    private readonly ITimer _shortTimer;
    private readonly TimerThread? _ownTimers =
        Context.Dispatcher is GroupDispatcher or StorageDispatcher || HasSlowScheduler ? TimerThread.Shared : null;

    private readonly SharedMarks? _marks;
    private Action<Exception?>? _snapshotSaved;
    private Action? _eventsDeleted;

    public TimeSpan Now => _setup.Clock();

    public DateTimeOffset UtcNow => _time.GetUtcNow();

    public LoadScaling LoadScaling => _load.LoadScaling;

    public IMarkSharing? MarkSharing => _marks is { HasSeveralNodes: true } ? this : null;

    public IEnumerable<Symptom> Symptoms => _setup.Link.Health.Symptoms(_setup.Settings.Node, _setup.Link.CannotServe);

    public TimeSpan WriteDelay => _setup.Link.Health.Disk.WriteDelay;

    public BackupReport? Backups => _setup.Link.Health.Backups;

    private static bool HasSlowScheduler => Context.System.Scheduler is HashedWheelTimerScheduler
        && Context.System.Settings.Config.GetTimeSpan("akka.scheduler.tick-duration") > SchedulerStep;

    private string? SnapshotFile =>
        SqliteSnapshotStore.FileOf(Context.System.Settings.Config.Section(SnapshotPluginId)!);

    public TimeSpan PoolDelay() => _setup.PoolDelay();

    public void Send(NodeId to, PeerMessage message)
    {
        var envelope = _driver.Gate.Envelope(to, message);
        if (_telemetry.Sends(to, message) is { } traceParent)
            envelope = envelope with { TraceParent = traceParent };
        _waits.Sends(message);
        _setup.Peers.Send(to, envelope, Self);
    }

    public void Reply(Received to, PeerMessage message) =>
        ((IActorRef)to.Origin!).Tell(_driver.Gate.Envelope(to.From, message), Self);

    public void RecordSender(Received received) =>
        _setup.Peers.RecordSender(received.From, (IActorRef)received.Origin!);

    public void Forward(NodeId leader, ClientCall call, ICaller caller)
    {
        if (caller is not NodeAnswers.Caller sender)
        {
            _setup.Peers.Send(leader, call, Self);      // the node's own command, which needs no answer
            return;
        }

        var answerTo = call.WantsRelay ? _relays.For(sender.Who) : sender.Who;
        if (call.WantsRelay)
            call = call with { WantsRelay = false, FrameBytes = Math.Min(call.FrameBytes, _transport.FrameBytes) };
        if (_transport.RefusalOf(call, answerTo, Self) is { } tooLarge)
        {
            sender.Answer(tooLarge);
            return;
        }

        sender.Forwarded();
        // More calls may wait in the mailbox, before this message.
        if (_forwarded.IsEmpty)
            Self.Tell(SendShared.Instance);
        _forwarded.Add((leader, answerTo), call, call.PayloadBytes());
    }

    public void Write(IReadOnlyList<RaftEvent> events)
    {
        var left = events.Count;
        _waits.Writes();
        _setup.Link.Health.Disk.Writes();
        _pendingEffects++;
        if (!LoadScaling.IsMany)
            Handover.Offer(Journal);            // among many groups, another node needs this thread
        if (events is [var only])
            PersistAsync(only, Persisted);      // the usual case, for which Akka builds fewer collections
        else
            PersistAllAsync(events, Persisted);

        void Persisted(RaftEvent _)
        {
            if (--left > 0)
                return;
            _pendingEffects--;
            _waits.Wrote();
            _setup.Link.Health.Disk.Wrote();
            _driver.Written();
        }
    }

    public void SaveSnapshot(LedgerSnapshot snapshot, long position, Action<Exception?> done)
    {
        _pendingEffects++;
        _snapshotSaved = done;
        var now = Context.System.Scheduler.Now.UtcDateTime;
        SnapshotStore.Tell(new SaveSnapshot(new SnapshotMetadata(PersistenceId, position, now), snapshot), Self);
    }

    public void DeleteEvents(long upTo, Action done)
    {
        _pendingEffects++;
        _eventsDeleted = done;
        DeleteMessages(upTo);
    }

    public void DeleteSnapshots(long upTo) => DeleteSnapshots(new SnapshotSelectionCriteria(upTo));

    public void Background(Action work, Action<Exception?> done)
    {
        _pendingEffects++;
        var held = _lock?.Holding(work) ?? work;
        _setup.Background(() => Finished.After(held, done), Self);
    }

    public void Query(string kind, Action work, Action<Exception?> done)
    {
        if (_setup.QueryLanes is not { } lanes)
        {
            Background(work, done);
            return;
        }

        _pendingEffects++;
        var (held, self, background) = (_lock?.Holding(work) ?? work, Self, _setup.Background);
        lanes.Start(kind, ended => background(
            () =>
            {
                var finished = Finished.After(held, done);
                ended();
                return finished;
            },
            self));
    }

    public void Share(HighWaterMark mark, TimeSpan within, Action<Exception?> done)
    {
        _pendingEffects++;
        var self = Self;
        SnapshotStore.Tell(new SharedMark(
            PersistenceId, mark, within, failure => self.Tell(new Finished(done, failure), ActorRefs.NoSender)));
    }

    public void WakeAt(TimeSpan at)
    {
        var delay = at - Now;
        _waits.TimerSet(delay > TimeSpan.Zero ? at : null);
        if (delay <= TimeSpan.Zero)
            Self.Tell(Due.Instance);
        else if (delay <= SchedulerStep)
            _shortTimer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)), Never);
        else if (_ownTimers is not null)
            _shortTimer.Change(_ownTimers.InStep(delay, SchedulerStep), Never);
        else
            Timers.StartSingleTimer(WakeTimer, Due.Instance, delay);
    }

    public void UpdateMembers(ClusterConfiguration configuration) => _setup.Peers.UpdateMembers(configuration);

    public void Restart() => Self.Tell(RestartNow.Instance);

    public void Stop(string reason, Exception? cause) => Stop(reason, cause, _driver.CauseOf(cause));

    public void StopForStorage(string reason, Exception? cause) => Stop(reason, cause, StopCause.Storage);

    private void Stop(string reason, Exception? cause, StopCause kind)
    {
        if (_setup.Link.Health.StopCause != StopCause.Storage)
            _setup.Link.Health.StopCause = kind;
        Context.Parent.Tell(new NodeFailed(reason, cause));
        Context.Stop(Self);
    }

    private SecondCopy? FindSecondCopy()
    {
        if (SnapshotFile is not { } file || new SnapshotCopies(file).Read(PersistenceId) is not { } row)
            return null;
        return new SecondCopy(row.SequenceNr, () => (LedgerSnapshot)row.Payload.ValueIn(Context.System), snapshot =>
        {
            var metadata = new SnapshotMetadata(PersistenceId, row.SequenceNr, new DateTime(row.Ticks));
            SnapshotStore.Tell(new SaveSnapshot(metadata, snapshot), ActorRefs.Nobody);
            _telemetry.Repairs($"{file} has lost the latest snapshot, and gets its second copy. Check the disk", null);
        });
    }

    /// <summary>Continues when a task has succeeded. If it fails, the node stops.</summary>
    private void After(Task task, Action next)
    {
        if (task.IsCompletedSuccessfully)
            next();
        else if (task.Exception?.InnerException is { } failure)
            Stop(failure.Message, failure);
        else
        {
            _pendingEffects++;
            var ended = new Finished(_ => After(task, next), null);
            task.PipeTo(Self, success: () => ended, failure: _ => ended);
        }
    }

    private void Finish(Finished finished)
    {
        _pendingEffects--;
        finished.Done(finished.Failure);
    }

    private bool HandleStoreAnswer(object message)
    {
        switch (message)
        {
            case SaveSnapshotSuccess: Saved(null); return true;
            case SaveSnapshotFailure failed: Saved(failed.Cause); return true;
            case DeleteMessagesSuccess: Deleted(); return true;
            case DeleteMessagesFailure failed:
                _telemetry.Warns("Old events were not deleted. The next snapshot deletes them", failed.Cause);
                Deleted();
                return true;
            case DeleteSnapshotsSuccess: return true;
            case DeleteSnapshotsFailure failed:
                _telemetry.Warns("Old snapshots were not deleted. The next snapshot deletes them", failed.Cause);
                return true;
            default: return false;
        }
    }

    private void Saved(Exception? failure)
    {
        _pendingEffects--;
        _snapshotSaved?.Invoke(failure);
    }

    private void Deleted()
    {
        _pendingEffects--;
        _eventsDeleted?.Invoke();
    }
}
