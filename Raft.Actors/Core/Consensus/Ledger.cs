using System.ComponentModel;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The durable state of a node: its identity, term, vote and log. Only <see cref="Apply(RaftEvent)"/> changes it,
/// before and after a restart, so a restart recovers exactly the same state.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Ledger
{
    private readonly List<(long Index, ClusterConfiguration Configuration)> _configurations = [];
    private readonly List<(long Index, long Id)> _proposedHistories = [];

    /// <summary>The identity of the node's disk, or null before the first event.</summary>
    public NodeBootstrapped? Bootstrap { get; private set; }

    /// <summary>The current term.</summary>
    public long Term { get; private set; }

    /// <summary>The candidate that this node voted for in <see cref="Term"/>, or null.</summary>
    public NodeId? VotedFor { get; private set; }

    /// <summary>The log.</summary>
    public EntryLog Log { get; } = new();

    /// <summary>The current configuration: the latest one in the log, committed or not (§6).</summary>
    public ClusterConfiguration Configuration =>
        _configurations.Count > 0 ? _configurations[^1].Configuration : ClusterConfiguration.Empty;

    /// <summary>The index of the entry that has <see cref="Configuration"/>.</summary>
    public long ConfigurationIndex => _configurations.Count > 0 ? _configurations[^1].Index : 0;

    /// <summary>
    /// The highest commit index in the journal. The node's commit index may be higher, because it is written only with
    /// the next entries.
    /// </summary>
    public long Committed { get; private set; }

    /// <summary>The length of the lease that this node keeps for its leader, in milliseconds, or 0.</summary>
    internal long LeaseMs { get; private set; }

    /// <summary>The history to which this disk belongs, or null until its identity is committed.</summary>
    internal JoinedHistory? History { get; private set; }

    /// <summary>Whether the disk has neither an entry nor a history. It may have a name, a term and a vote.</summary>
    internal bool IsEmpty => History is null && Log.LastIndex == 0;

    /// <summary>The latest history identity that an entry proposes, with that entry's index; or null.</summary>
    internal (long Index, long Id)? ProposedHistory => _proposedHistories.Count > 0 ? _proposedHistories[^1] : null;

    /// <summary>
    /// Converts a log index of the current epoch to a position, which also encodes the epoch. That makes positions
    /// comparable across restores.
    /// </summary>
    internal long PositionOf(long index) => ClusterConfiguration.PositionOf(Configuration.Epoch, index);

    /// <summary>The epoch of the configuration, or null if it has no members.</summary>
    public long? Epoch => Configuration.Members.IsEmpty ? null : Configuration.Epoch;

    /// <summary>
    /// The epoch of the data on this disk, or null if the disk is empty. An empty disk can still have a configuration,
    /// taken from <c>raft.members</c>, but that says nothing about the epoch of the cluster that it will join.
    /// </summary>
    internal long? DataEpoch => Log.LastIndex == 0 && Epoch == 0 && History is not { Awaited: 0 }
        && Configuration.Equals(Bootstrap!.Configuration) ? null : Epoch;

    /// <summary>Whether a peer's epoch differs from that of this disk's data. False if either is unknown.</summary>
    internal bool IsOtherEpoch(long? epoch) => epoch is { } theirs && DataEpoch is { } ours && theirs != ours;

    /// <summary>
    /// The index of the entry that began the current epoch, or 0 if the log has no members of an earlier epoch.
    /// </summary>
    internal long EpochStart
    {
        get
        {
            for (var i = _configurations.Count - 1; i > 0; i--)
            {
                var before = _configurations[i - 1].Configuration;
                if (before.Epoch != Configuration.Epoch)
                    return before.Members.IsEmpty ? 0 : _configurations[i].Index;
            }

            return 0;
        }
    }

    /// <summary>The index before the entry that raises the log to a feature level, or 0 if it has none.</summary>
    internal long LastIndexBelow(FeatureLevel level)
    {
        for (var at = 0; at < _configurations.Count; at++)
        {
            if (_configurations[at].Configuration.Levels.Covers(level))
                return at > 0 ? _configurations[at].Index - 1 : 0;
        }

        return 0;
    }

    /// <summary>The cluster's time at the last entry, in milliseconds.</summary>
    public long ClockMs => Log.LastIndex > Log.BaseIndex ? Log[Log.LastIndex].ClockMs : _baseClockMs;

    private long _baseClockMs;

    /// <summary>Applies one event: a new one, or one that the journal replays after a restart.</summary>
    /// <exception cref="InvariantViolation">The event does not fit the present state.</exception>
    internal void Apply(RaftEvent happened)
    {
        switch (happened)
        {
            case TermStarted started: Apply(started); break;
            case VoteCast cast: Apply(cast); break;
            case EntriesAppended appended: Apply(appended); break;
            case NodeBootstrapped bootstrap: Apply(bootstrap); break;
            case ReplicaPlaced: Bootstrap = Bootstrap! with { IsPlaced = true }; break;
            case RecoveryForced forced: Move(forced.Configuration); break;
            case EntrySkipped skipped: Log.Skip(skipped.Index); break;
            case LedgerSnapshot snapshot: Apply(snapshot); break;
            default: throw new InvariantViolation($"the ledger cannot apply a {happened.GetType().Name}");
        }
    }

    /// <summary>The configuration that was current at <paramref name="index"/>, if the log still has it.</summary>
    public ClusterConfiguration ConfigurationAt(long index)
    {
        var found = ClusterConfiguration.Empty;
        foreach (var (since, configuration) in _configurations)
        {
            if (since > index)
                break;
            found = configuration;
        }

        return found;
    }

    /// <summary>All entries after <paramref name="index"/>.</summary>
    public IReadOnlyList<LogEntry> TailAfter(long index) => Log.Slice(index + 1, int.MaxValue, long.MaxValue);

    /// <summary>Replaces the log by a snapshot and the entries after it.</summary>
    internal void Install(SnapshotHeader snapshot, IReadOnlyList<LogEntry> tail)
    {
        InvariantViolation.Unless(
            snapshot.Index + tail.Count >= Committed,
            $"a snapshot up to {snapshot.Index} would delete committed entries, which end at {Committed}");
        _proposedHistories.Clear();
        _configurations.Clear();
        _configurations.Add((snapshot.Index, snapshot.Configuration));
        _baseClockMs = snapshot.ClockMs;
        Committed = Math.Max(Committed, snapshot.Index);
        Log.Reset(snapshot.Index, snapshot.Term);
        Log.Replace(snapshot.Index, tail);
        NoteEntries(tail);
    }

    /// <summary>
    /// Empties the log, for a repair. The committed members stay, so that the node knows its peers and its epoch.
    /// </summary>
    internal void Forget()
    {
        var members = ConfigurationAt(Committed);
        Committed = 0;
        Install(new SnapshotHeader(0, 0, 0, members, 0, 0), []);
    }

    /// <summary>
    /// Deletes the entries up to <paramref name="index"/> from memory. A durable snapshot must have them.
    /// </summary>
    internal void CompactTo(long index)
    {
        if (index <= Log.BaseIndex)
            return;
        _baseClockMs = Log[index].ClockMs;
        Log.CompactTo(index);
        while (_configurations.Count > 1 && _configurations[1].Index <= index)
            _configurations.RemoveAt(0);
    }

    private void Apply(NodeBootstrapped bootstrap)
    {
        InvariantViolation.Unless(Bootstrap is null, $"a disk has only one {nameof(NodeBootstrapped)} event");
        Bootstrap = bootstrap;
        _configurations.Add((0, bootstrap.Configuration));
    }

    private void Apply(TermStarted started)
    {
        InvariantViolation.Unless(started.Term > Term, $"term {started.Term} cannot follow term {Term}");
        Term = started.Term;
        VotedFor = null;
    }

    private void Apply(VoteCast cast)
    {
        InvariantViolation.Unless(cast.Term == Term, $"a vote for term {cast.Term} is not valid in term {Term}");
        InvariantViolation.Unless(
            VotedFor is null || VotedFor == cast.Candidate,
            $"this node voted for {VotedFor} in term {Term}, so it cannot vote for {cast.Candidate}");
        VotedFor = cast.Candidate;
    }

    private void Apply(EntriesAppended appended)
    {
        InvariantViolation.Unless(
            appended.AfterTerm == 0 || Log.TermAt(appended.After) is not { } before || before == appended.AfterTerm,
            $"entries after {appended.After}@{appended.AfterTerm} cannot follow "
            + $"{appended.After}@{Log.TermAt(appended.After)}: a snapshot between them is lost");
        InvariantViolation.Unless(
            appended.After >= Committed,
            $"new entries after {appended.After} would overwrite committed entries, which end at {Committed}");
        Log.Replace(appended.After, appended.Entries);
        Committed = Math.Max(Committed, appended.Committed);
        LeaseMs = appended.LeaseMs ?? LeaseMs;
        History ??= appended.History;
        while (ProposedHistory?.Index > appended.After)
            _proposedHistories.RemoveAt(_proposedHistories.Count - 1);
        while (_configurations.Count > 0 && _configurations[^1].Index > appended.After)
            _configurations.RemoveAt(_configurations.Count - 1);
        NoteEntries(appended.Entries);
    }

    private void NoteEntries(IReadOnlyList<LogEntry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Configuration is { } configuration)
                _configurations.Add((entry.Index, configuration));
            if (entry.ProposedId() is { } id)
                _proposedHistories.Add((entry.Index, id));
        }

        if (History is { Awaited: > 0 } joined && PositionOf(Log.LastIndex) >= joined.Awaited)
            History = joined with { Awaited = 0 };
    }

    /// <summary>
    /// Applies the new addresses or the hold that an operator gave the members offline. A forced recovery uses the same
    /// event, with a new epoch. That case changes nothing here, because the next log entry carries its members.
    /// </summary>
    private void Move(ClusterConfiguration addresses)
    {
        if (addresses.Epoch != Configuration.Epoch)
            return;
        for (var i = 0; i < _configurations.Count; i++)
        {
            var (index, before) = _configurations[i];
            var moved = Reconfiguration.Move(before, addresses).WithHold(before.IsOnHold || addresses.IsOnHold);
            _configurations[i] = (index, moved);
            if (index > Log.BaseIndex)
                Log.Replace(Log[index] with { Configuration = moved });
        }
    }

    private void Apply(LedgerSnapshot snapshot)
    {
        (Bootstrap, Term, VotedFor, LeaseMs) =
            (snapshot.Bootstrap, snapshot.Term, snapshot.VotedFor, snapshot.LeaseMs);
        History = snapshot.History;
        Install(snapshot.Snapshot, snapshot.Tail);
    }
}
