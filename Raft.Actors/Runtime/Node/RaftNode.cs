using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Storage;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>
/// The actor of a node: a persistent actor with the behaviours follower, candidate and leader. A
/// <see cref="NodeDriver"/> makes all decisions, and this actor carries them out with its mailbox, journal, timer and
/// peers.
/// </summary>
internal sealed partial class RaftNode : UntypedPersistentActor, IWithTimers
{
    private static readonly string SnapshotManifest =
        RaftCodec.Types.Single(t => t.Type == typeof(LedgerSnapshot)).Manifest;

    private readonly NodeSetup _setup;
    private readonly NodeDriver _driver;
    private readonly NodeTelemetry _telemetry;
    private readonly NodePublisher _outlet;
    private readonly Transport _transport = Transport.Of(Context.System);
    private readonly Bundles _bundles = Bundles.Of(Context.System);
    private readonly HostLoad _load = HostLoad.Of(Context.System);
    private readonly NodeWaits _waits;
    private readonly NodeAnswers _answers;
    private readonly AnswerRelays _relays;
    private readonly SharedMessages<(NodeId Leader, IActorRef Caller), ClientCall> _forwarded;
    private JournalReplay? _replay;                   // null after recovery
    private NodeLock? _lock;
    private TimeSpan _verifyAt;
    private int _pendingEffects;                      // effects whose results will still arrive
    private bool _isResuming;
    private bool _isExpiryTimed;

    public RaftNode(NodeSetup setup)
    {
        (_setup, _waits) = (setup, new(_load, setup.Clock, SchedulerStep));
        JournalPluginId = setup.Settings.JournalPluginId;
        SnapshotPluginId = setup.Settings.SnapshotPluginId;
        _outlet = new NodePublisher(setup, Context, BecomeRole);
        _telemetry = new NodeTelemetry(setup, Context.GetLogger(), _outlet);
        _answers = new(Self, setup, _transport, HostWindows.Of(Context.System));
        _relays = new(Context, setup.Clock);
        _forwarded = new((to, calls) => _setup.Peers.Send(to.Leader, CallBatch.Of(calls), to.Caller));
        _shortTimer = (_ownTimers ?? setup.ShortTimers).CreateTimer(
            self => ((IActorRef)self!).Tell(Due.Instance, ActorRefs.NoSender), Self, Never, Never);
        _driver = new NodeDriver(
            setup.Settings, this, setup.Machine(),
            setup.Images ?? PluginImages.Of(Context.System, PersistenceId, setup.Settings), setup.Random,
            _telemetry,
            setup.Images is null ? ArchiveFolder.Of(Context.System, PersistenceId, setup.Settings) : null);
        _replay = new JournalReplay(_driver, FindSecondCopy);
        if (setup.Images is null && SnapshotFile is not null)
            (_marks = SharedMarks.Of(SnapshotStore)).Join();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => NameOnDisk(_setup.Group, Me);

    private NodeId Me => _setup.Settings.Node;

    /// <summary>The node's actor.</summary>
    internal static Props Props(NodeSetup setup) => Akka.Actor.Props.Create(() => new RaftNode(setup));

    /// <summary>The persistence id of a node: the name of its journal and its snapshots.</summary>
    internal static string NameOnDisk(string group, NodeId node) => StoredNode.IdOf(group, node);

    /// <summary>Sends the answers to all requests that a message completes at once.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        Handover.Withdraw();
        if (message is Due)
        {
            _waits.TimerFired();
            if (!HasItsJournal())
                return true;
        }

        var isHandled = base.AroundReceive(receive, message);
        _answers.SendShared();
        if (!_isExpiryTimed && _answers.DueAt is { } at)
        {
            var left = at - Now > SchedulerStep ? at - Now : SchedulerStep;
            _isExpiryTimed = true;
            Timers.StartSingleTimer(nameof(AnswersDue), AnswersDue.Instance, left);
        }

        return isHandled;
    }

    public override void AroundPreStart()
    {
        if (TakeLock())
            base.AroundPreStart();
    }

    public override void AroundPostRestart(Exception reason, object message)
    {
        if (TakeLock())
            base.AroundPostRestart(reason, message);
    }

    protected override void PostStop()
    {
        Handover.Withdraw();
        _answers.SendShared();
        _answers.Clear();
        _forwarded.Send();
        _shortTimer.Dispose();
        _marks?.Leave();
        _outlet.End();
        _telemetry.End();
        _driver.Memory.Account.Leave();
        _driver.DiskRoom.Account.Leave();
        _driver.Applier.Disk.Dispose();
        Interlocked.Exchange(ref _lock, null)?.Dispose();
    }

    /// <summary>Stops a node whose folder has been replaced, also if it writes nothing, as an empty one does.</summary>
    private bool HasItsJournal()
    {
        if (_lock is null || Now < _verifyAt)
            return true;
        _verifyAt = Now + TimeSpan.FromSeconds(1);
        try
        {
            _lock.Journal.Verify();
            return true;
        }
        catch (IOException gone)
        {
            _driver.StopForStorage(gone.Message);
            return false;
        }
    }

    /// <summary>Stops the node if it gets no lock. Even its recovery can write, to repair a file.</summary>
    private bool TakeLock()
    {
        var refusal = _setup.Refusal;
        _lock = refusal is null
            ? NodeLock.TryTake(Context.System, _setup.Settings, PersistenceId, out refusal, starts: true)
            : null;
        if (refusal is not null)
            OnRecoveryFailure(refusal);
        return refusal is null;
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer { Snapshot: LedgerSnapshot snapshot } offer:
                _driver.Recover(snapshot, offer.Metadata.SequenceNr);
                break;
            case ReplicaDeleted tombstone: _setup.Link.WasDeleted(tombstone); break;
            case RecoveryCompleted when _setup.Link.IsDeleted:
                // A crash may have interrupted the deletion.
                After(
                    ReplicaEraser.Erase(Context.System, _setup.Settings, PersistenceId, LastSequenceNr),
                    () => Stop(ReplicaDeleted.Reason, null));
                break;
            case RaftEvent happened: _replay!.Add(happened, LastSequenceNr); break;
            case RecoveryCompleted:
                _replay!.End(LastSequenceNr);
                _replay = null;
                _setup.Link.LastTerm = _driver.Ledger.Log.LastTerm;
                _setup.Link.Recovered = new(
                    _driver.Ledger.Configuration, _driver.Ledger.Log.LastIndex, _driver.Ledger.History?.Id ?? 0);
                After(_setup.Permit, StartDriver);
                break;
            default:
                throw new InvalidDataException(
                    $"the journal of {PersistenceId} has a {message.GetType().Name}, "
                        + "which is not an event of a Raft node");
        }
    }

    private void StartDriver()
    {
        var stored = StoredNodes.Of(Context.System.Settings.Config, _setup.Settings);
        string? journal;
        try
        {
            journal = stored?.Guard?.Admit(PersistenceId, _driver.Ledger, LastSequenceNr);
        }
        catch (ConfigurationException refusal)
        {
            OnRecoveryFailure(refusal);
            return;
        }

        var opened = DataOpened.Of(
            _setup.Group, Me, stored?.Folder ?? $"the plug-in {JournalPluginId}", _driver.Ledger);
        Context.GetLogger().Info("{0}", opened);
        Context.System.EventStream.Publish(opened);
        _driver.BeforeFirstRole = next => After(_setup.WhenAllReplayed(), next);
        _driver.Start(
            _setup.Random.NextInt64(1, long.MaxValue), _setup.Repairs,
            () => EmptyNodeCheck.Of(
                _setup.Group, Me, [.. stored?.ListAround(_setup.Group, Me) ?? [], .. _setup.DataBeside()])
                ?? _setup.SetVeto(),
            _setup.HostVeto, journal);
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        var record = (reason as CorruptRecordException)?.Manifest ?? (reason as UnreadableMessageException)?.Manifest;
        var what = reason is ConfigurationException
            ? $"the data of {PersistenceId} cannot be read"
            : record == SnapshotManifest
                ? $"the latest snapshot of {PersistenceId} cannot be read"
                : $"the journal of {PersistenceId} cannot be read after event {LastSequenceNr}";
        // No code of the application runs here. But a record with the right checksum may be of a later version.
        var isDamaged = reason is not (ConfigurationException or UnreadableMessageException);
        Stop($"{what}: {reason.Message}", reason, isDamaged ? StopCause.Damage : StopCause.Failure);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        StopForStorage(
            $"the journal could not write event {sequenceNr} ({@event.GetType().Name}): {cause.Message}", cause);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        StopForStorage($"the journal rejected event {sequenceNr} ({@event.GetType().Name}): {cause.Message}", cause);

    /// <summary>
    /// Handles a peer's message. The node ignores messages from another cluster and for another node.
    /// </summary>
    private void Receive(PeerEnvelope envelope)
    {
        if (!_driver.Gate.IsForThisNode(envelope))
        {
            _telemetry.WrongAddress(Sender.Path.Address, envelope);
            _driver.Gate.Dropped.WrongAddress(_setup.Peers.At(Sender.Path.Address), envelope.ClusterId);
            return;
        }

        _driver.Gate.Dropped.Accepted(envelope.From);
        _bundles.Heard(Sender);
        _waits.Received(envelope.Message);
        _driver.Receive(Received.Of(envelope, Sender));
    }

    private void Receive(ClientCall call)
    {
        if (_answers.Admit(Sender, call) is { } caller)
            _driver.Receive(call, caller);
    }

    private void Receive(CallBatch batch)
    {
        foreach (var call in batch.Calls)
            Receive(call);
    }

    private void ExpireAnswers()
    {
        _isExpiryTimed = false;
        _answers.Expire();
    }

    /// <summary>
    /// Suspends the node. It does not answer its peers, as if its process had crashed. The actor stays alive, because
    /// peers have its reference. To resume the node, its guardian restarts the actor, which recovers from the disk.
    /// </summary>
    private void SuspendNode()
    {
        Timers.CancelAll();
        _answers.Clear();
        _forwarded.Send();
        _driver.Suspend(SuspendedReason);
        _outlet.End();
        _telemetry.End();
        Context.System.EventStream.Publish(new NodeSuspended(_setup.Group, Me));
        Become(Suspended);
    }

    /// <summary>Restarts the actor as soon as its effects have ended.</summary>
    private void RestartNode()
    {
        SuspendNode();
        Suspended(Resume.Instance);
    }

    private const string SuspendedReason = "this node is suspended";

    private void Suspended(object message)
    {
        switch (message)
        {
            case Suspend: _isResuming = false; break;
            case Resume: _isResuming = true; break;
            case StopNode: Context.Parent.Tell(ReadyToStop.Instance); break;
            case ClientCall call: RefuseSuspended([call]); break;
            case CallBatch batch: RefuseSuspended(batch.Calls); break;
            case Due: _driver.Wake(); break;
            case Finished finished: Finish(finished); break;
            default: HandleStoreAnswer(message); break;         // ignores everything else
        }

        // Results of earlier effects must not arrive after the restart.
        if (_isResuming && _pendingEffects == 0)
            throw new ResumeException();
    }

    private void RefuseSuspended(IReadOnlyList<ClientCall> calls)
    {
        foreach (var call in calls.Where(call => call.Request is IClientRequest<CommandAnswer> or ClientRead))
            _answers.Admit(Sender, call)?.Answer(Requests.Refusal(call, SuspendedReason));
    }

    /// <summary>Makes the supervisor restart the actor, which then recovers from its disk.</summary>
    public sealed class ResumeException : Exception;
}
