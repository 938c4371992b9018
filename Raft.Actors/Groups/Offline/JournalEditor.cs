using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Consensus;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>A task for the journal of a stopped node.</summary>
/// <param name="Group">The group.</param>
/// <param name="Settings">The node's settings.</param>
/// <param name="Each">Called for each record.</param>
/// <param name="Write">Returns the events to write after the existing ones; none to only read.</param>
/// <param name="Snapshot">A snapshot to save instead of events, or null.</param>
/// <param name="Done">Gets the result.</param>
internal sealed record JournalJob(
    string Group,
    RaftSettings Settings,
    Action<JournalRecord> Each,
    Func<Ledger, IReadOnlyList<RaftEvent>> Write,
    LedgerSnapshot? Snapshot,
    TaskCompletionSource<JournalReport> Done);

/// <summary>
/// Reads a node's journal in the same way as the node does in its recovery, and appends events to it.
/// </summary>
internal sealed class JournalEditor : UntypedPersistentActor
{
    private readonly JournalJob _job;
    private readonly Ledger _ledger = new();

    public JournalEditor(JournalJob job)
    {
        _job = job;
        JournalPluginId = job.Settings.JournalPluginId;
        SnapshotPluginId = job.Settings.SnapshotPluginId;
    }

    public override string PersistenceId => RaftNode.NameOnDisk(_job.Group, _job.Settings.Node);

    /// <summary>The editor's actor.</summary>
    public static Props Props(JournalJob job) => Akka.Actor.Props.Create(() => new JournalEditor(job));

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer { Snapshot: LedgerSnapshot snapshot }: Take(new JournalRecord(0, snapshot)); break;
            case ReplicaDeleted: throw new InvalidDataException(ReplicaDeleted.Reason);
            case RaftEvent happened: Take(new JournalRecord(LastSequenceNr, happened)); break;
            case RecoveryCompleted: Write(); break;
            default:
                throw new InvalidDataException(
                    $"event {LastSequenceNr} is a {message.GetType().Name}, which is not an event of a Raft node");
        }
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case SaveSnapshotSuccess: Finish(); break;
            case SaveSnapshotFailure failed: _job.Done.TrySetException(failed.Cause); break;
            default: Unhandled(message); break;
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        _job.Done.TrySetResult(new JournalReport(_ledger, LastSequenceNr, reason.Message)
        {
            IsFaultOfDisk = !SqliteFile.IsDamage(reason.GetBaseException()),
            IsRefusal = reason is Akka.Configuration.ConfigurationException { InnerException: null },
        });

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        _job.Done.TrySetException(cause);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        _job.Done.TrySetException(cause);

    private void Take(JournalRecord found)
    {
        _ledger.Apply(found.Event);
        _job.Each(found);
    }

    private void Write()
    {
        IReadOnlyList<RaftEvent> events;
        try
        {
            events = _job.Write(_ledger);
        }
        catch (InvalidDataException refused)
        {
            _job.Done.TrySetException(refused);
            return;
        }

        var left = events.Count;
        if (left == 0)
        {
            if (_job.Snapshot is { } snapshot)
                SaveSnapshot(snapshot);
            else
                Finish();
            return;
        }

        PersistAll(events, e =>
        {
            _ledger.Apply(e);
            if (--left == 0)
                Finish();
        });
    }

    private void Finish() => _job.Done.TrySetResult(new JournalReport(_ledger, LastSequenceNr, null));
}
