using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Raft.Actors.Threads;
using Raft.Actors.Timing;

namespace Raft.Actors.Storage;

/// <summary>
/// The journal plug-in for nodes: one SQLite file, with one fsync for all waiting writes of a process. It replaces
/// Akka.Persistence.Sqlite, which has no versions for newer Akka.NET, and uses the same tables. It implements the
/// messages of Akka.Persistence directly, so that a write costs only two messages.
/// </summary>
/// <remarks>
/// A failed write is always a failure and never a rejection, so the persistent actor stops. When it starts again, it
/// recovers from the file.
/// </remarks>
internal sealed class SqliteJournal : ActorBase
{
    internal const string Section = "raft.journal";

    /// <summary>
    /// The time for which the events of one actor are read. Then the journal writes, and continues with the next actor.
    /// So the start of many nodes delays no write of another one, and each of them gets events regularly.
    /// </summary>
    private static readonly TimeSpan ReplayStep = TimeSpan.FromMilliseconds(5);

    private readonly Config _config;
    private readonly Func<string, string?> _formatOf;
    private readonly HostLoad _load = HostLoad.Of(Context.System);
    private readonly TransactionPace _pace = new(static () => MachineClock.Instance.Now);
    private readonly List<WriteMessages> _waiting = [];
    private readonly Queue<ReplayMessages> _replays = new();
    private NodeLock? _lock;
    private EventTable? _events;
    private OpenedFile? _opened, _openedLog;
    private bool _checkpointFails;

    /// <summary>Creates the journal. The first request opens the file.</summary>
    /// <param name="config">The settings of the plug-in, with <c>connection-string</c>.</param>
    public SqliteJournal(Config config)
        : this(config, Disks.FormatBeside)
    {
    }

    /// <summary>Creates the journal with another way to find the name of a file's file system.</summary>
    public SqliteJournal(Config config, Func<string, string?> formatOf) => (_config, _formatOf) = (config, formatOf);

    // The first request opens the file, so that its sender gets the error if this fails.
    private EventTable Events => _events ??= Open();

    /// <inheritdoc/>
    protected override bool Receive(object message)
    {
        Handover.Withdraw();
        switch (message)
        {
            case WriteMessages write:
                // An actor has one write at a time, so the length of the list is at most the number of nodes in the
                // process.
                _waiting.Add(write);
                if (_waiting.Count == 1)
                    Self.Tell(StoreWaiting.Instance);
                break;
            // Not on Windows, where the shortest sleep takes 16 ms.
            case StoreWaiting when _pace.TakePause() is > 0 and var pause && !OperatingSystem.IsWindows():
                Thread.Sleep(pause);            // with a timer, each write meanwhile would wake this thread
                Self.Tell(StoreWaiting.Instance);
                break;
            case StoreWaiting: Store(isLastWork: true); break;
            case CheckpointDue: Checkpoint(); break;
            case DeleteMessagesTo delete: Delete(delete, hasDeleted: false); break;
            case ForgetActor forget:
                Store();                        // the actor may have stopped during its write
                Forget(forget.PersistenceId, hasForgotten: false);
                break;
            case ContinueForget forget: Forget(forget.PersistenceId, hasForgotten: true); break;
            case ContinueShrink shrink: Delete(shrink.Request, hasDeleted: true); break;
            case ReplayMessages replay:
                Store();                        // the actor may have stopped during its write, and starts again
                _replays.Enqueue(replay);
                if (_replays.Count == 1)
                    Self.Tell(ContinueReplay.Instance);
                break;
            case ContinueReplay: Replay(_replays.Dequeue()); break;
            default: return PluginHealth.Answer(message, Sender, Self, CheckHealth);
        }

        return true;
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        Handover.Withdraw();
        Close();
        _lock?.Dispose();
    }

    /// <summary>Creates no file, because a node has to notice that its journal is missing.</summary>
    private void CheckHealth()
    {
        var wouldCreate = _opened is null && SqliteFile.FullPathOf(_config, Section) is { } file
            && !OpenedFile.Exists(file) && Directory.Exists(Path.GetDirectoryName(file));
        if (!wouldCreate)
            Events.Highest("");
    }

    private EventTable Open()
    {
        if (_lock is null && SqliteFile.PathOf(_config, Section) is { } file)
        {
            if (SqliteFile.FullPathOf(_config, Section) is { } fullPath)
                JournalGuard.BeforeOpening(fullPath, Context.System.Settings.Config);
            if (Disks.IsNetwork(_formatOf(file)))
                throw new Akka.Configuration.ConfigurationException(
                    $"{file} is on a network file system, where SQLite's log can lose data. Move the whole data "
                    + "folder to a local disk or a block device");
            _lock = NodeLock.Take(Context.System, _config);
        }

        _opened?.Verify();
        var events = new EventTable(Context.System, _config);
        if (SqliteFile.FullPathOf(_config, Section) is { } path)
            (_opened, _openedLog) = (new(path), new(events.File + "-wal"));
        return events;
    }

    private static IImmutableList<IPersistentRepresentation> EventsOf(IPersistentEnvelope envelope) =>
        envelope is AtomicWrite write ? (IImmutableList<IPersistentRepresentation>)write.Payload : [];

    private void Store(bool isLastWork = false)
    {
        if (_waiting.Count == 0)
            return;
        WriteMessages[] writes = [.. _waiting];
        _waiting.Clear();
        _pace.Begins(writes.Length, _load.LoadScaling);
        var refused = Insert(writes);
        if (refused is not null && writes.Length > 1)
        {
            // One write is not valid, and nothing is stored. So this stores each write alone, and only the wrong one
            // fails.
            foreach (var write in writes)
                Answer(write, Insert([write]) ?? Commit());
            return;
        }

        var failure = refused ?? Commit();
        if (isLastWork)
            Handover.Offer(writes[^1].PersistentActor);
        foreach (var write in writes)
            Answer(write, failure);
    }

    private Exception? Insert(ReadOnlySpan<WriteMessages> writes)
    {
        try
        {
            Events.Begin();
            foreach (var request in writes)
            {
                foreach (var envelope in request.Messages)
                {
                    foreach (var e in EventsOf(envelope))
                        Events.Insert(e);
                }
            }

            return null;
        }
        catch (Exception failure)
        {
            Close();
            return failure;
        }
    }

    // This never tries a failed commit again: after a failed fsync the operating system may have lost the data.
    private Exception? Commit()
    {
        try
        {
            Events.Commit();
            _opened?.Verify();
            _openedLog?.Verify();
            if (Events.NeedsCheckpoint)
                Self.Tell(CheckpointDue.Instance);
            return null;
        }
        catch (Exception failure)
        {
            Close();
            return failure;
        }
    }

    private void Checkpoint()
    {
        if (_events is not { NeedsCheckpoint: true })
            return;
        var problem = _events.Checkpoint();
        if (problem is not null && !_checkpointFails)
            Context.GetLogger().Warning(
                "The checkpoint of {0} has failed ({1}). Nothing is lost, but its write-ahead log grows until one "
                + "succeeds. Check the disk and its free space", SqliteFile.PathOf(_config, Section), problem);
        _checkpointFails = problem is not null;
    }

    private void Answer(WriteMessages request, Exception? failure)
    {
        var actor = request.PersistentActor;
        var instance = request.ActorInstanceId;
        object outcome = failure is null
            ? WriteMessagesSuccessful.Instance
            : new WriteMessagesFailed(failure, request.Messages.Sum(envelope => EventsOf(envelope).Count));
        actor.Tell(outcome, Self);
        foreach (var envelope in request.Messages)
        {
            if (envelope is not AtomicWrite write)
            {
                actor.Tell(new LoopMessageSuccess(envelope.Payload, instance), envelope.Sender);
                continue;
            }

            foreach (var e in EventsOf(write))
            {
                object answer = failure is null
                    ? new WriteMessageSuccess(e, instance)
                    : new WriteMessageFailure(e, failure, instance);
                actor.Tell(answer, e.Sender);
            }
        }
    }

    /// <summary>Deletes events, and answers when their space is returned. Writes pass between the steps.</summary>
    private void Delete(DeleteMessagesTo request, bool hasDeleted)
    {
        try
        {
            if (!hasDeleted)
                Events.Delete(request.PersistenceId, request.ToSequenceNr);
            if (Events.Shrink())
                Self.Tell(new ContinueShrink(request));
            else
                request.PersistentActor.Tell(new DeleteMessagesSuccess(request.ToSequenceNr), Self);
        }
        catch (Exception failure)
        {
            Close();
            request.PersistentActor.Tell(new DeleteMessagesFailure(failure, request.ToSequenceNr), Self);
        }
    }

    /// <summary>Forgets an actor, and answers when all unused space is returned.</summary>
    private void Forget(string persistenceId, bool hasForgotten)
    {
        try
        {
            if (!hasForgotten)
                Events.Forget(persistenceId);
            if (Events.Shrink(keepsRoom: false))
                Self.Forward(new ContinueForget(persistenceId));
            else
                Sender.Tell(new DeleteMessagesSuccess(long.MaxValue), Self);
        }
        catch (Exception failure)
        {
            Close();
            Sender.Tell(new DeleteMessagesFailure(failure, long.MaxValue), Self);
        }
    }

    /// <summary>Sends the next events to an actor that starts, and continues later if there are more.</summary>
    private void Replay(ReplayMessages request)
    {
        var (id, actor) = (request.PersistenceId, request.PersistentActor);
        var (next, left) = (request.FromSequenceNr, request.Max);
        var started = Stopwatch.GetTimestamp();
        try
        {
            _opened?.Verify();
            var highest = Events.Highest(id);
            foreach (var e in Events.Read(id, next, Math.Min(request.ToSequenceNr, highest), left))
            {
                actor.Tell(new ReplayedMessage(e), ActorRefs.NoSender);
                (next, left) = (e.SequenceNr + 1, left - 1);
                if (Stopwatch.GetElapsedTime(started) < ReplayStep)
                    continue;
                _replays.Enqueue(new ReplayMessages(next, request.ToSequenceNr, left, id, actor));
                return;
            }

            actor.Tell(new RecoverySuccess(highest), Self);
        }
        catch (Exception failure)
        {
            Close();
            actor.Tell(new ReplayMessagesFailure(failure), Self);
        }
        finally
        {
            if (_replays.Count > 0)
                Self.Tell(ContinueReplay.Instance);
        }
    }

    // Closes the file, which rolls back an open transaction. The next request opens the file again.
    private void Close()
    {
        _events?.Dispose();
        _events = null;
    }

    /// <summary>Makes the journal look as if a stopped actor had never used it.</summary>
    internal sealed record ForgetActor(string PersistenceId) : INoSerializationVerificationNeeded;

    // This message arrives after all writes that are in the mailbox already, so they all are in one transaction.
    private sealed class StoreWaiting
    {
        public static readonly StoreWaiting Instance = new();
    }

    private sealed class CheckpointDue : INoSerializationVerificationNeeded
    {
        public static readonly CheckpointDue Instance = new();
    }

    private sealed record ContinueForget(string PersistenceId) : INoSerializationVerificationNeeded;

    private sealed record ContinueShrink(DeleteMessagesTo Request) : INoSerializationVerificationNeeded;

    // It arrives after the writes that are in the mailbox already.
    private sealed class ContinueReplay
    {
        public static readonly ContinueReplay Instance = new();
    }
}
