using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>The disk of a simulated node: events, snapshots and chunks of images. They remain after a crash.</summary>
internal sealed class SimulatedDisk : MemoryImages
{
    private const long NoImage = 999;

    private readonly List<RaftEvent> _events = [];
    private readonly SortedList<long, LedgerSnapshot> _snapshots = [];
    private SecondCopy? _copy;                  // of a record that is lost
    private long _deleted;
    private long _installed = -1;               // the position of the last snapshot from a leader

    /// <summary>The number of events that were ever written.</summary>
    public long Written => _deleted + _events.Count;

    /// <summary>The number of events that are not deleted.</summary>
    public int Kept => _events.Count;

    /// <summary>The latest snapshot, if there is one, and the number of the last event that it covers.</summary>
    public (long Position, LedgerSnapshot? Record) Latest =>
        _snapshots.Count > 0 ? (_snapshots.Keys[^1], _snapshots.Values[^1]) : default;

    public long Term { get; private set; }

    /// <summary>The durable vote in <see cref="Term"/>.</summary>
    public NodeId? Vote { get; private set; }

    public long LastIndex { get; private set; }

    /// <summary>The registers of a state machine that has them on the disk.</summary>
    public RegisterDisk Registers { get; private set; } = new();

    /// <summary>The archive of the log. It stays if the rest is wiped, as if an operator forgot its folder.</summary>
    public MemoryArchive Archive { get; } = new();

    /// <summary>Deletes the files of a state machine that has some, or null.</summary>
    public Action? LosesState { get; set; }

    /// <summary>No write becomes durable before this time.</summary>
    public TimeSpan HangsUntil { get; set; }

    /// <summary>The factor by which writes are slower than usual.</summary>
    public double Slowness { get; set; } = 1;

    /// <summary>Stores all events, or none.</summary>
    public void Write(IReadOnlyList<RaftEvent> events)
    {
        if (Written < Latest.Position)
        {
            _events.Clear();
            _deleted = Latest.Position;         // the numbers continue after the snapshot
        }

        _events.AddRange(events);
        foreach (var happened in events)
            Note(happened);
    }

    /// <summary>Stores a snapshot. It replaces the events up to a position.</summary>
    public void Save(LedgerSnapshot snapshot, long position)
    {
        (_snapshots[position], _copy) = (snapshot, null);
        if (snapshot.Snapshot.Index == 0)
            NoteInstalled();
        LastIndex = Math.Max(LastIndex, snapshot.Snapshot.Index + snapshot.Tail.Count);
    }

    /// <summary>Records that the latest snapshot is from a leader. It replaced the log.</summary>
    public void NoteInstalled() => _installed = _snapshots.Keys[^1];

    /// <summary>Deletes the events up to a position.</summary>
    public void DeleteEvents(long upTo)
    {
        var count = (int)Math.Clamp(upTo - _deleted, 0, _events.Count);
        _events.RemoveRange(0, count);
        _deleted += count;
    }

    /// <summary>Deletes the snapshots up to a position.</summary>
    public void DeleteSnapshots(long upTo)
    {
        while (_snapshots.Count > 0 && _snapshots.Keys[0] <= upTo)
            _snapshots.RemoveAt(0);
    }

    /// <summary>
    /// Loses the latest snapshot, as when an operator deletes a damaged one. Returns false if this is not possible: the
    /// previous snapshot must exist with all events after it, it must not be older than an image from a leader, because
    /// that image replaced the log, and it must fit the state on the disk.
    /// </summary>
    /// <param name="part">Only its image, or only its record and not the second copy; null for all of it.</param>
    public bool LoseSnapshot(Loss? part = null)
    {
        if (_snapshots.Count < 2 || _snapshots.Keys[^2] < _deleted || _snapshots.Keys[^1] == _installed
            || _snapshots.Values[^2].Snapshot.Index == 0        // the empty one of a repair fits no state on the disk
            || _snapshots.Values[^2].ImageNumber == NoImage || !FitsState(_snapshots.Values[^2]))
            return false;
        var (position, latest) = _snapshots.Last();
        if (part != Loss.Image)
            _snapshots.Remove(position);
        else if (latest.IsFromLeader || latest.PreviousPosition != _snapshots.Keys[^2] || HasLostEvents)
            return false;
        else
            _snapshots[position] = latest with { Image = default, ImageNumber = NoImage };
        _copy = part == Loss.Record ? new SecondCopy(position, () => latest, found => Save(found, position)) : null;
        return true;
    }

    private bool FitsState(LedgerSnapshot snapshot) => snapshot.ChangesSince is not { } since || since == 0
        || (LosesState is null && (Registers.Position == since
            || Registers.Position == snapshot.Snapshot.Configuration.PositionAt(snapshot.Snapshot.Index)));

    /// <summary>A node recovers from this disk.</summary>
    public void Recover(NodeDriver driver)
    {
        var position = 0L;
        if (_snapshots.Count > 0)
        {
            position = _snapshots.Keys[^1];
            driver.Recover(_snapshots.Values[^1], position);
        }

        if (position < _deleted)
            throw new CheckFailed($"events up to {_deleted} are deleted, but the snapshot ends at {position}");
        var replay = new JournalReplay(driver, () => _copy);
        for (var i = (int)(position - _deleted); i < _events.Count; i++)
            replay.Add(_events[i], ++position);
        replay.End(position);
        LastIndex = driver.Ledger.Log.LastIndex;
    }

    /// <summary>Whether no node has used the disk, and nothing was restored to it.</summary>
    public bool IsEmpty => Written == 0 && _snapshots.Count == 0;

    /// <summary>Stores the snapshot of a restore on an empty disk.</summary>
    public void Restore(LedgerSnapshot snapshot)
    {
        Save(snapshot, 0);
        Term = snapshot.Term;
    }

    /// <summary>The latest snapshot, and the events after it.</summary>
    public IEnumerable<RaftEvent> Records =>
        _snapshots.Values.TakeLast(1).Concat(_events.Skip((int)(_snapshots.Keys.LastOrDefault() - _deleted)));

    /// <summary>The ledger that the tools for a stopped node read.</summary>
    public Ledger ReadLedger()
    {
        var ledger = new Ledger();
        foreach (var happened in Records)
            ledger.Apply(happened);
        return ledger;
    }

    /// <summary>Loses all data, as a new disk does.</summary>
    public void Wipe()
    {
        _events.Clear();
        _snapshots.Clear();
        _copy = null;
        Clear();
        (_deleted, _installed, Term, Vote, LastIndex, HasLostEvents) = (0, -1, 0, null, 0, false);
        Registers = new RegisterDisk();
        LosesState?.Invoke();
    }

    public override (LedgerSnapshot? Snapshot, IReadOnlyList<RaftEvent> Events) ReadBetween(long position, long last) =>
        (_snapshots.GetValueOrDefault(position),
            [.. _events.Take((int)(last - _deleted)).Skip((int)(position - _deleted))]);

    public override string? SetAside(LedgerSnapshot record, bool isReset)
    {
        Registers.Write(0, new Register[RegisterMachine.Keys]);       // the state machine has this object
        LosesState?.Invoke();
        return base.SetAside(record, isReset);
    }

    /// <summary>Whether durable events were lost, or given up for a repair.</summary>
    public bool HasLostEvents { get; set; }

    /// <summary>Whether the latest snapshot is the empty one of a repair.</summary>
    public bool HasEmptySnapshot => _snapshots.Count > 0 && _snapshots.Values[^1].Snapshot.Index == 0;

    /// <summary>Whether the high-water mark is at the last event.</summary>
    public bool IsMarked => Mark?.Position == Written;

    /// <summary>
    /// Loses the last durable events, as a damaged journal does. Never loses the first event of the journal or events
    /// in a snapshot.
    /// </summary>
    public void LoseLast(int events)
    {
        var kept = _snapshots.Count > 0 ? Math.Max(0, (int)(_snapshots.Keys[^1] - _deleted)) : 1;
        var lost = Math.Min(events, _events.Count - kept);
        if (lost <= 0)
            return;
        _events.RemoveRange(_events.Count - lost, lost);
        HasLostEvents = true;
        var snapshot = _snapshots.Count > 0 ? _snapshots.Values[^1] : null;
        LastIndex = snapshot?.Snapshot.Index + snapshot?.Tail.Count ?? 0;
        foreach (var appended in _events.Skip(kept).OfType<EntriesAppended>())
            LastIndex = appended.After + appended.Entries.Count;
    }

    private void Note(RaftEvent happened)
    {
        switch (happened)
        {
            case TermStarted started: (Term, Vote) = (started.Term, null); break;
            case VoteCast cast: Vote = cast.Candidate; break;
            case EntriesAppended appended: LastIndex = appended.After + appended.Entries.Count; break;
            default: break;
        }
    }
}
