using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Manages the versions of a node's state machine. It admits only commands that the active version can run, starts
/// automatic activations, and reports which versions the members still need in order to start.
/// </summary>
internal sealed class Succession : ICaller
{
    private static readonly FeatureLevel Records = new(0, FeatureLevel.Records);
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The wait before an automatic activation is retried. It is long, because each attempt keeps commands waiting.
    /// </summary>
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMinutes(10);

    private readonly INodeState _node;
    private readonly ISuccession _machine;
    private readonly Func<LedgerSnapshot?> _latest;
    private readonly VersionSwitch _switch;
    private readonly Activation _activation;
    private readonly Dictionary<NodeId, int> _stored = [];      // the versions of the members' latest snapshots
    private (Leader Leader, TimeSpan Since)? _ready;            // all members know the newest version
    private TimeSpan _lookAt = TimeSpan.MinValue;
    private long _newUpTo;                                      // no entry up to here shows a past; -1 if one does
    private long _lastNew;                                      // its last value before that

    /// <param name="node">The node.</param>
    /// <param name="thread">Its thread.</param>
    /// <param name="requests">Its requests.</param>
    /// <param name="machine">The versions of its state machine.</param>
    /// <param name="latest">Returns its latest durable snapshot, or null.</param>
    public Succession(
        INodeState node, INodeThread thread, Requests requests, ISuccession machine, Func<LedgerSnapshot?> latest)
    {
        (_node, _machine, _latest, _switch) = (node, machine, latest, new VersionSwitch(node, thread, machine));
        _activation = new Activation(node, thread, requests, machine, _switch);
    }

    /// <summary>See <see cref="Replica.Holds"/>. Null if this release has only one class.</summary>
    public Func<LogEntry, bool>? Holds => _machine.Known.Count > 1 ? _switch.Holds : null;

    /// <summary>
    /// The version of this node's latest snapshot, which is the oldest class that it needs in order to restart. It
    /// reports this to its peers. 0 if the machine has no successor.
    /// </summary>
    public int StoredVersion => Newest > 1 ? _machine.VersionAt(_latest()?.Snapshot.Configuration.Level ?? 0) : 0;

    /// <inheritdoc cref="ReplicaTraits.EarlierClass"/>
    public bool NeedsEarlierClass => Newest > 1 && StoredVersion < _machine.VersionAt(LogLevel);

    /// <summary>See <see cref="PeerEnvelope.Classes"/>.</summary>
    public IReadOnlyList<int>? Classes => ClassesOf(_machine);

    /// <summary>
    /// Whether a restart would replay commands without a record of their effects. That lasts until the log has the
    /// level for records, and then until this node's snapshot is complete, which can take minutes.
    /// </summary>
    public bool WouldReplayUnrecorded => Ledger.Configuration.Levels.Covers(Records)
        ? EndOfUnrecorded(Ledger.Log.LastIndex) > (_latest()?.Snapshot.Index ?? 0)
        : HasCommandsUpTo(Ledger.Log.LastIndex);

    /// <summary>See <see cref="Activation.Symptom"/>.</summary>
    public Symptom? Symptom => _activation.Symptom;

    private int Newest => _machine.Known[^1];

    private Ledger Ledger => _node.Ledger;

    private int LogLevel => Ledger.Configuration.Level;

    /// <summary>The <see cref="Classes"/> of a state machine, which may have no versions.</summary>
    public static IReadOnlyList<int>? ClassesOf(ISuccession? machine) =>
        machine?.Known[^1] > 1 ? [.. machine.Known.Select(machine.LevelOf)] : null;

    /// <summary>
    /// The last index that must not be replayed once the log has reached the given entry; or 0. Two kinds of entries
    /// are unsafe. Those before the current version's activation need a class that the next release may delete. Those
    /// from before effects were recorded would emit whatever a later handler does.
    /// </summary>
    public long EndOfEarlierVersions(long index) => Math.Max(EndOfEarlierClasses(index), EndOfUnrecorded(index));

    /// <summary>
    /// The last index that a snapshot drops from the log and the archive because of those entries; or 0. It includes
    /// the entry that ended them. So a follower that was away then gets the leader's state, whatever it has replayed.
    /// </summary>
    public long LastDroppedAt(long index) =>
        EndOfEarlierVersions(index) is > 0 and var end ? Math.Min(end + 1, index) : 0;

    /// <summary>
    /// The reason to refuse to start if the log has commands of a version whose class this release has deleted;
    /// otherwise null.
    /// </summary>
    public string? WhyLogIsTooOld()
    {
        var log = Ledger.Log;
        return _machine.Known[0] == 1 ? null : WhyTooOld(Ledger.ConfigurationAt(log.BaseIndex).Level, Entries());

        IEnumerable<LogEntry> Entries()
        {
            for (var index = log.BaseIndex + 1; index <= log.LastIndex; index++)
                yield return log[index];
        }
    }

    /// <summary>
    /// Whether the older snapshot may replace a damaged latest one. This release must still have the classes for its
    /// entries. And if these have no record of their effects, a peer's state is safer, because a handler may have
    /// changed since.
    /// </summary>
    public bool CanReplay(OlderSnapshot older) =>
        !(Ledger.Configuration.Voters.Any(voter => voter != _node.Settings.Node) && EndsUnrecorded(older))
        && (older.Snapshot is { Snapshot.Configuration.Level: var level }
            ? level >= _machine.LevelOf(_machine.Known[0])
            : WhyTooOld(0, older.Entries) is null);

    /// <summary>Records the version that a member needs to start.</summary>
    public void Heard(Received received)
    {
        if (Newest > 1 && Ledger.Configuration.IsMember(received.From))
            _stored[received.From] = received.MachineReport;
    }

    /// <summary>
    /// Handles an order to activate a version. Only the leader gets it. Returns a signal for the role, or null.
    /// </summary>
    public Signal? Order(ActivationRequest order, ICaller caller) =>
        _activation.Begin(order, caller, (Leader)_node.Role);

    /// <summary>Returns the refusal of a command, or else the feature level that the log must get before it.</summary>
    public (CommandAnswer? Refusal, FeatureLevel Level) Admit(ReadOnlyMemory<byte> command)
    {
        if (Newest == 1 || LogLevel >= _machine.LevelOf(Newest))
            return default;
        if (WhyLogIsTooOld() is { } reason)
            return (new CommandAnswer.NotCommitted(reason), default);
        var version = IsNewGroup() ? Newest : Math.Max(_machine.Active, _machine.VersionAt(LogLevel));
        return _machine.LaterVersionOf(command, version) is > 0 and var later
            ? (new CommandAnswer.NeedsUpgrade(
                $"the command belongs to version {later} of the state machine, which is not active yet: activate it, "
                + $"or send a command of version {version}", NotUpgraded()), default)
            : (null, version > 1 ? _activation.LevelOf(version) : default);
    }

    /// <summary>The feature level of the inactive successor that a command belongs to, or 0.</summary>
    public int LevelOfClassFor(ReadOnlyMemory<byte> command) =>
        _machine.LevelOf(_machine.LaterVersionOf(command, _machine.Active));

    /// <summary>The answer to <see cref="RaftVersions.Query"/>.</summary>
    public ReadAnswer.Value Versions()
    {
        var active = IsNewGroup() ? Newest : _machine.Active;
        var stored = Ledger.Configuration.Members.Keys.Select(member => (Member: member, Version: Math.Clamp(
            member == _node.Settings.Node ? StoredVersion : _stored.GetValueOrDefault(member), 1, active))).ToList();
        var versions = new RaftVersions(
            active, Newest, stored.Select(one => one.Version).Append(active).Min(), NotUpgraded(),
            [.. stored.Where(one => one.Version < active).Select(one => one.Member)])
        {
            Usable = UsableIn(active),
            Used = _machine.LatestIn(active, Ledger.ConfigurationAt(_node.Applier.AppliedIndex).Level),
        };
        return new ReadAnswer.Value(versions.Write(), _node.Applier.Position);
    }

    /// <summary>Takes the next steps after a turn. Returns a signal for the role, or null.</summary>
    public Signal? TurnEnded()
    {
        if (_machine.Known.Count == 1)
        {
            _node.Role.Replica.HoldsCommands = _activation.HoldsCommands;
            return RecordOnlyClass();
        }

        if (_machine.Active < Newest && _node.Now >= _lookAt)
            ActivateIfDue();
        _activation.TurnEnded();
        // A read can overtake the activation of a new group, which takes a snapshot and may have commands behind it.
        _machine.IsNewGroup = IsNewGroup()
            || (_machine.IsNewGroup && LogLevel >= _machine.LevelOf(Newest) && Ledger.Log.BaseIndex <= _lastNew);
        _node.Role.Replica.HoldsCommands = _activation.HoldsCommands;
        return _switch.TurnEnded();
    }

    void ICaller.Answer(ClientAnswer answer) => _lookAt = _node.Now
        + (answer is CommandAnswer.Failed or CommandAnswer.StateFull ? PauseAfterFailure : LookInterval);

    /// <summary>
    /// Checks whether any of these entries is a command of a deleted class, given the feature level before the first of
    /// them. Returns the explanation, or null.
    /// </summary>
    private string? WhyTooOld(int level, IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries.TakeWhile(_ => level < _machine.LevelOf(_machine.Known[0])))
        {
            level = entry.Configuration?.Level ?? level;
            if (entry.Kind == EntryKind.Command)
                return _machine.WhyTooOld(level);
        }

        return null;
    }

    /// <summary>Whether the entries have commands without a record, and then the level that ends those.</summary>
    private static bool EndsUnrecorded(OlderSnapshot older) =>
        older.Snapshot?.Snapshot.Configuration.Levels.Covers(Records) != true
        && older.Entries.TakeWhile(entry => entry.Configuration?.Levels.Covers(Records) != true).ToList() is var before
        && before.Count < older.Entries.Count && before.Exists(entry => entry.Kind == EntryKind.Command);

    /// <summary>The latest addition to a class that all members know, so that its commands are accepted.</summary>
    private int UsableIn(int active)
    {
        var levels = _node.Role.Replica.Levels;
        return Ledger.Configuration.Members.Keys.Select(member => _machine.LatestIn(active, levels.Of(member).Machine))
            .Where(version => levels.Behind(new(_machine.LevelOf(version), 0)).Count == 0).Append(active).Max();
    }

    private List<NodeId> NotUpgraded() => Newest == 1 ? [] :
    [
        .. Ledger.Configuration.Members.Keys
            .Where(member => !_node.Role.Replica.Levels.Knows(member, _activation.LevelOf(Newest))),
        .. _node.Role.Replica.Levels.HostsBehind(_activation.LevelOf(Newest)),
    ];

    private void ActivateIfDue()
    {
        if (_node.ActingLeader is not { } leader || _activation.IsInProgress
            || (IsNewGroup() ? TimeSpan.Zero : _machine.ActivatesAfter) is not { } after)
            return;
        var now = _node.Now;
        _lookAt = now + LookInterval;
        _ready = leader.Refuse(_activation.LevelOf(Newest), now) is not null || _node.Comparison.IsPastSuspect ? null
            : _ready?.Leader == leader ? _ready
            : (leader, now);
        if (now - _ready?.Since >= after)
            _activation.Begin(new ActivationRequest(Newest, IsRehearsal: false), this, leader);
    }

    /// <summary>
    /// A release without the earlier classes has nothing to activate, but a group that it founds must still record its
    /// class. Otherwise a rollback before the first command would bring an earlier class into use.
    /// </summary>
    private RaiseLevel? RecordOnlyClass()
    {
        if (LogLevel >= _machine.LevelOf(Newest) || _node.Now < _lookAt || _node.ActingLeader is not { } leader)
            return null;
        _lookAt = _node.Now + LookInterval;
        var level = _activation.LevelOf(Newest);
        return LogShowsNoPast() && leader.Refuse(level, _node.Now) is null ? new(level) : null;
    }

    private long EndOfEarlierClasses(long index) => Newest == 1 ? 0 : Ledger.LastIndexBelow(
        new FeatureLevel(_machine.LevelOf(_machine.VersionAt(Ledger.ConfigurationAt(index).Level)), 0));

    private long EndOfUnrecorded(long index) =>
        Ledger.LastIndexBelow(Records) is var end && end < index && HasCommandsUpTo(end) ? end : 0;

    /// <summary>Whether the log may have a command up to an index. Compacted entries are assumed to.</summary>
    private bool HasCommandsUpTo(long end)
    {
        var (log, hasSome) = (Ledger.Log, Ledger.Log.BaseIndex > 0);
        for (var at = log.BaseIndex + 1; at <= end && !hasSome; at++)
            hasSome = log.KindAt(at) == EntryKind.Command;
        return hasSome;
    }

    /// <summary>
    /// Whether this release has founded the group, which then starts directly with the newest version. It is not enough
    /// that the group has no commands: an unused shard of an earlier release would be activated unasked, and that would
    /// rule out a rollback.
    /// </summary>
    private bool IsNewGroup() => _machine.Active < Newest && Ledger.Log.BaseIndex == 0 && LogShowsNoPast();

    /// <summary>Whether the log has no command, and no member is known to have lacked the newest version.</summary>
    private bool LogShowsNoPast()
    {
        var (log, level) = (Ledger.Log, _machine.LevelOf(Newest));
        if (_newUpTo < 0)
            return false;
        var seen = Math.Max(log.BaseIndex, Math.Min(_newUpTo, _node.Role.Replica.CommitIndex));
        for (var index = seen + 1; index <= log.LastIndex; index++)
        {
            var hasPast = log[index].Kind == EntryKind.Command
                || log[index].Configuration?.Members.Values.Any(one => one.Level > 0 && one.Level < level) == true;
            _newUpTo = hasPast ? -1 : index;
            if (hasPast)
                return false;
            _lastNew = index;
        }

        return _node.Role.Replica.Levels.DoAllHeardKnow(new FeatureLevel(level, 0));
    }
}
