using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>A snapshot and the number of the last event that it covers.</summary>
internal sealed record PositionedSnapshot(LedgerSnapshot Snapshot, long Position);

/// <summary>
/// The durable snapshots of a node. It keeps two, and the events after the older one, which can replace a damaged image
/// of the latest (<see cref="OlderSnapshot"/>). An image that the node is writing counts as one of the two.
/// </summary>
internal sealed class KeptSnapshots(INodeState node, INodeEffects effects, ImageNumbers numbers)
{
    private readonly EventCleaner _events = new(effects);
    private (long Image, long Position) _previous;
    private long _previousBytes;

    /// <summary>The latest record, also if it has no state; or null.</summary>
    public PositionedSnapshot? Record { get; private set; }

    /// <summary>Whether the latest record is the empty one with which a repair begins.</summary>
    public bool IsEmpty => Record?.Snapshot is { Snapshot.Index: 0 };

    /// <summary>The latest snapshot, or null if there is none with a state.</summary>
    public LedgerSnapshot? Latest => IsEmpty ? null : Record?.Snapshot;

    /// <summary>The last entry of the latest snapshot, or 0.</summary>
    public long Index => Record?.Snapshot.Snapshot.Index ?? 0;

    /// <summary>Whether the latest image is damaged. Then a start needs the older snapshot.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>The room that <see cref="MakeRoom"/> would free.</summary>
    public long OlderImageBytes => _previous.Image == 0 || IsDamaged ? 0 : _previousBytes;

    /// <summary>Records the snapshot from which the node recovered.</summary>
    public void Recovered(LedgerSnapshot snapshot, long position)
    {
        Record = new PositionedSnapshot(snapshot, position);
        _previous = (snapshot.PreviousImage, snapshot.PreviousPosition);
        _previousBytes = snapshot.Snapshot.SizeBytes;       // an estimate, because the record does not have it
        _events.DeletedUpTo = snapshot.PreviousPosition;
        numbers.Found(snapshot.ImageNumber, snapshot.PreviousImage);
    }

    /// <summary>
    /// Copies the members' current addresses into the snapshot's configuration. An operator may have changed them
    /// offline since, and a follower that installs the snapshot must get the new ones.
    /// </summary>
    public void UpdateAddresses()
    {
        if (Record?.Snapshot is not { Snapshot: var header } latest)
            return;
        var moved = node.Ledger.ConfigurationAt(header.Index);
        if (!moved.Equals(header.Configuration))
            Record = Record with { Snapshot = latest with { Snapshot = header with { Configuration = moved } } };
    }

    /// <summary>Creates the next record from the ledger. Between turns all events of the ledger are durable.</summary>
    public PositionedSnapshot Describe(
        SnapshotHeader header, IReadOnlyList<LogEntry> tail, long number, long? changesSince = null)
    {
        var (ledger, replica) = (node.Ledger, node.Role.Replica);
        var record = new LedgerSnapshot(ledger.Bootstrap!, ledger.Term, ledger.VotedFor, header, tail, default)
        {
            ImageNumber = number,
            PreviousImage = Record?.Snapshot.ImageNumber ?? 0,
            PreviousPosition = Record?.Position ?? 0,
            LeaseMs = ledger.LeaseMs,
            History = ledger.History,
            ChangesSince = changesSince,
            IsFromLeader = replica.Installing,
            Lost = replica.Lost.LacksState ? replica.Lost.State! with { End = replica.LostEnd } : null,
        };
        return new PositionedSnapshot(record, node.Position);
    }

    /// <summary>
    /// Deletes the older snapshot if it has an image, so that the next image needs no more room. It stays if it is the
    /// only sound one, or if the next snapshot has the position of the latest, and so overwrites it.
    /// </summary>
    public void MakeRoom()
    {
        if (_previous.Image == 0 || IsDamaged || Record is not { } latest || latest.Position == node.Position)
            return;
        DeleteBefore(latest.Position);
        numbers.Delete(_previous.Image);
        _previous.Image = 0;
    }

    /// <summary>A new snapshot is durable: deletes what it and the one before it replace.</summary>
    public void Add(PositionedSnapshot saved)
    {
        if (Record is { } latest && latest.Position != saved.Position)
        {
            numbers.Delete(_previous.Image);
            _previous = (latest.Snapshot.ImageNumber, latest.Position);
            _previousBytes = latest.Snapshot.Snapshot.SizeBytes;
        }
        else
            numbers.Delete(Record?.Snapshot.ImageNumber ?? 0);
        (Record, IsDamaged) = (saved, false);
        DeleteBefore(_previous.Position);
        _events.DeleteUpTo(_previous.Position);
    }

    /// <summary>Deletes the older snapshot, and all events that the latest one covers.</summary>
    public void KeepOnlyLatest(Action then)
    {
        var position = Record?.Position ?? 0;
        DeleteBefore(position);
        numbers.Delete(_previous.Image);
        _previous = (0, position);
        _events.DeleteUpTo(position, then);
    }

    private void DeleteBefore(long position)
    {
        if (position > 1)                       // some plug-ins take a limit of 0 or less as no limit
            effects.DeleteSnapshots(position - 1);
    }
}
