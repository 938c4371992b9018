using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The start of a node: from the records of its disk to its first role.</summary>
internal sealed partial class NodeDriver
{
    private StartingPoint _start = new(null, null);
    private string? _veto;
    private Func<string?>? _hostVeto;

    /// <summary>Gets the last step of the start, and runs it on the node's thread when the process allows it.</summary>
    public Action<Action> BeforeFirstRole { get; set; } = next => next();

    /// <summary>Recovery: applies the snapshot that replaces the events up to <paramref name="position"/>.</summary>
    public void Recover(LedgerSnapshot snapshot, long position)
    {
        snapshot = WithJump(snapshot);
        Ledger.Apply(snapshot);
        _snapshots.Kept.Recovered(snapshot, position);
        Position = position;
    }

    /// <summary>Recovery: applies the journal's next event. The position is its number.</summary>
    public void Recover(RaftEvent happened, long position)
    {
        Ledger.Apply(happened);
        if (happened is RecoveryForced)
            _snapshots.Archive.MembersForced();
        Position = position;
    }

    /// <summary>
    /// Ends recovery and starts the node. A new disk gets its identity first; a used disk must belong to this cluster.
    /// </summary>
    /// <param name="incarnation">A random number, for a new disk.</param>
    /// <param name="repairs">The repairs that this node has begun since its process started, or null.</param>
    /// <param name="findVeto">
    /// Looks for other data in the folder: see <see cref="EmptyNodeCheck"/>. It may block.
    /// </param>
    /// <param name="hostVeto">See <see cref="Founding.HostVeto"/>.</param>
    /// <param name="journal">See <see cref="HighWaterMark.JournalInside"/>.</param>
    public void Start(
        long incarnation, Repairs? repairs = null, Func<string?>? findVeto = null, Func<string?>? hostVeto = null,
        string? journal = null)
    {
        _mark.Journal = journal;
        _hostVeto = Settings.IgnoresOtherData ? null : hostVeto;
        _veto = Ledger.IsEmpty && !Settings.IgnoresOtherData ? findVeto?.Invoke() : null;
        _repair.Start(repairs ?? new Repairs());
        var dropped = _repair.DroppedEnd;
        if (Ledger.Bootstrap is not { } bootstrap)
            _restorer.PrepareNew(() => Write([NewDisk(incarnation)]));
        else if (bootstrap.ClusterId != Settings.ClusterId)
            Stop(
                $"the data of {Settings.Node} belongs to cluster {bootstrap.ClusterId}, and raft.cluster-id is "
                + $"{Settings.ClusterId}: use another data folder, or the configuration of that cluster",
                null);
        else if (_repair.IsPending)
            _restorer.PrepareWithoutState(() => new StartingPoint(null, _mark.FindLoss(dropped)), Continue);
        else
            _restorer.Prepare(
                _snapshots.Kept, () => new StartingPoint(_snapshots.Resume(), _mark.FindLoss(dropped)), Continue);
    }

    /// <summary>
    /// Moves the jump of the positions after a restore into the snapshot's configuration, where followers receive it.
    /// Version 0.4.0 stored it only in the restored disk's own identity record.
    /// </summary>
    private static LedgerSnapshot WithJump(LedgerSnapshot record)
    {
        var (disk, header, members) = (record.Bootstrap, record.Snapshot, record.Snapshot.Configuration);
        if (disk.FirstPosition == 0 || header.Index != disk.StartIndex || members.Base.Jump != 0)
            return record;
        members = members.From(members.Base with { Jump = disk.FirstPosition }, members.AwaitedVoters);
        return record with { Snapshot = header with { Configuration = members } };
    }

    private NodeBootstrapped NewDisk(long incarnation) =>
        new(Settings.ClusterId, Settings.Node, incarnation, Settings.InitialConfiguration)
        {
            StartIndex = 0,
            IsPlaced = Settings.Location is not null,
        };

    /// <summary>Continues the start, when the snapshot is restored.</summary>
    private void Continue(StartingPoint start)
    {
        if (_isSuspended)
            return;
        if (Succession?.WhyLogIsTooOld() is { } tooOld)
        {
            Stop(tooOld, Machines.MissingClassException.Of(tooOld));
            return;
        }

        _start = start;
        // Skip the check during a repair: the node is about to drop its log, so its stored members may be outdated.
        if (!_repair.IsPending && MemberListCheck.Warning(Settings, Ledger.Configuration) is { } difference)
            Warn(difference, null);
        Replay.Start(_repair.IsPending ? null : _mark.Stored, RestoreLostVote);
    }

    /// <summary>If the journal lost a term or a vote, this writes them again before the node gets a role.</summary>
    private void RestoreLostVote()
    {
        if (_isSuspended)
            return;
        if (_start.Lost is { } mark && _mark.LostTermAndVote(mark) is { Count: > 0 } lost)
            Write(lost);
        else if (Settings.Location is not null && !Ledger.Bootstrap!.IsPlaced && _start.Lost is null
            && !_repair.IsPending)
            Write([new ReplicaPlaced()]);
        else
            BeforeFirstRole(BecomeFollower);
    }

    /// <summary>Starts the node as a follower. The role is not durable.</summary>
    private void BecomeFollower()
    {
        if (_isStopped || _isSuspended)
            return;
        var (now, latest) = (Now, _repair.IsPending ? null : _snapshots.Latest?.Snapshot);
        var marked = _start.Lost is { } mark ? (mark.LastLogTerm, mark.LastLogIndex) : default;
        var lost = _repair.Forget(marked);
        var replica = new Replica(
            Settings.Node, Settings.Consensus, Ledger, _random, now, latest, _start.Receiving,
            new FeatureLevel(Applier.MachineLevel, Settings.LibraryLevel))
        {
            Image = latest is null ? null : _snapshots.Whole.Latest?.Snapshot,
            Rehearse = Abilities.Rehearsal is { } own
                ? new BatchRehearsal(this, this, own, _observer, _random).Run
                : null,
            IsCompatible = member => Results?.IsCompatible(member) != false,
            KnowsAsMuch = member => Results?.KnowsAsMuch(member) != false,
            HasWrongClock = member => Abilities.PendingWork is not null && WallClock.IsWrong(member),
            Holds = Succession?.Holds ?? _snapshots.Pause.Holds,
            LoadScaling = _effects.LoadScaling,
            Archived = _snapshots.Archive.Log,
            LostEnd = lost?.End ?? marked,
        };
        replica.CommittedBySnapshot(Applier.AppliedIndex);      // it may have replayed its log already
        replica.Levels.Classes = Succession?.Classes;
        replica.Levels.Floor = new(Abilities.FloorLevel, Math.Min(FeatureLevel.OldestLibrary, Settings.LibraryLevel));
        replica.Levels.IsBelowFloor = Gate.Old.IsRunning;
        replica.Levels.IsInDoubt = () => Results?.IsInDoubt == true;
        replica.Lost.State = lost;
        if (_start.Lost is not null)
            replica.Lost.AwaitBound(_start.Lost.LastMembers);
        replica.Founding.HostVeto = _hostVeto;
        replica.Founding.Veto = _veto;
        replica.Founding.HasAutopilot = Settings.HasAutopilot;
        replica.Founding.Location = replica.Levels.Location = Settings.Location;
        if (Abilities.Rehearsal is { WritesResults: false })
            Ledger.Log.PackPayloads();          // such a machine decodes its commands, and keeps none of their bytes
        _scrubber.Rest();
        Role = new Follower(replica, now);
        _output.UpdateMembers();
        _serving.Update();
        _observer.Started(this);
        Comparison.Remember(_mark.StoredTrust(_snapshots.Latest));
        Arm();
        Work();
    }
}
