using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Offline;

/// <summary>A record of a journal.</summary>
/// <param name="SequenceNr">The number of the event, or 0 for the snapshot that replaces the earlier events.</param>
/// <param name="Event">The event.</param>
public sealed record JournalRecord(long SequenceNr, RaftEvent Event);

/// <summary>The result of reading a journal.</summary>
/// <param name="Ledger">The term, the vote and the log that the node would have after a start.</param>
/// <param name="LastSequenceNr">The number of the last readable event.</param>
/// <param name="Damage">The problem with the next record, or null if all records are readable.</param>
public sealed record JournalReport(Ledger Ledger, long LastSequenceNr, string? Damage)
{
    /// <summary>Whether the cause of <see cref="Damage"/> is a full or failing disk. The data may be sound.</summary>
    public bool IsFaultOfDisk { get; internal init; }

    /// <summary>Whether the only <see cref="Damage"/> is <see cref="ForeignEvents"/>, which the ledger omits.</summary>
    internal bool HasForeignEvents { get; init; }

    /// <summary>Whether <see cref="Damage"/> only says why the files must not be used as they are.</summary>
    internal bool IsRefusal { get; init; }
}

/// <summary>
/// Reads and changes the journal of a stopped node. Use it only if no process runs the node.
/// </summary>
/// <param name="system">An actor system that has the settings of the node's journal and snapshot plug-ins.</param>
/// <param name="group">The group.</param>
/// <param name="settings">The node's settings.</param>
public sealed class OfflineNode(ActorSystem system, string group, RaftSettings settings)
{
    private readonly IImageStore _images = PluginImages.Of(
        system, RaftNode.NameOnDisk(group, settings.Node), settings);

    private string Id => RaftNode.NameOnDisk(group, settings.Node);

    private JournalGuard? Guard => JournalGuard.Of(system.Settings.Config, settings);

    /// <summary>Reads the whole journal and the image of the snapshot, and checks all checksums.</summary>
    /// <param name="each">Called for each record, in order.</param>
    public async Task<JournalReport> Read(Action<JournalRecord> each)
    {
        if (await FindForeignEvents().ConfigureAwait(false) is { } foreign)
        {
            if (foreign.Snapshot is not null)
                each(new JournalRecord(0, foreign.Snapshot));
            return foreign.Report;
        }

        LedgerSnapshot? snapshot = null;
        var report = await Run(
            record =>
            {
                snapshot = record.Event as LedgerSnapshot ?? snapshot;
                each(record);
            },
            _ => [], null).ConfigureAwait(false);
        return report with { Damage = report.Damage ?? (snapshot is null ? null : DamageOf(snapshot, report.Ledger)) };
    }

    /// <summary>
    /// Reads the whole journal, checks all checksums, and applies all entries to a state machine. This includes
    /// uncommitted entries at the end, because one node alone cannot know which entries are committed. The node's
    /// files do not change: a state on the disk is copied to the temporary folder, until the process ends.
    /// </summary>
    /// <param name="machine">A new state machine of the same type as the node's.</param>
    public Task<JournalReport> Replay(IStateMachine machine) => Replay(machine, null);

    /// <summary>Replays the log, and lets a function apply the entries for which the node has a digest.</summary>
    internal async Task<JournalReport> Replay(IStateMachine machine, Action<ReplayCheck, EntryLog>? compare)
    {
        LedgerSnapshot? snapshot = null;
        var report = await Run(record => snapshot = record.Event as LedgerSnapshot ?? snapshot, _ => [], null)
            .ConfigureAwait(false);
        if (snapshot is not null && DamageOf(snapshot, report.Ledger) is { } damage)
            return report with { Damage = report.Damage ?? damage };
        var applier = new Applier(machine, machine.Abilities, hashesState: compare is not null);
        if (snapshot is { Snapshot.Index: > 0 })
        {
            if (applier.Disk.IsPossible && _images.StateFolder is { } state)
                applier.Disk.Open(
                    CopyOf(state, snapshot.ChangesSince > 0, machine),
                    Math.Min(settings.StateMemoryBytes, settings.Memory.LimitOf(MemoryShare.Movable)));
            using var image = _images.Open(snapshot);
            applier.Restore(image, snapshot.Snapshot.Configuration, snapshot.ChangesSince);
        }

        var log = report.Ledger.Log;
        if (compare is not null && report.Damage is null
            && ReplayCheck.DigestIn(_images.LoadMark(), report.Ledger, snapshot) is { } digest)
            compare(new ReplayCheck(digest, applier), log);
        foreach (var entry in log.Slice(Math.Max(applier.AppliedIndex, log.BaseIndex) + 1, int.MaxValue, long.MaxValue))
            applier.Apply(entry);
        return report;
    }

    /// <summary>
    /// After the loss of a majority: continues the group from this node's data. Entries that only other nodes have are
    /// lost. Start the other members with empty data folders: the group serves when a majority of them has joined.
    /// </summary>
    /// <param name="note">Who does this and why. The node records it in its journal.</param>
    /// <param name="alone">Whether the node becomes a group of one, which serves at once.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged or empty, or the settings do not say which members to expect.
    /// </exception>
    public Task<JournalReport> Recover(string note, bool alone = false) =>
        Recover(new RecoveryPlan(settings, VotersOf, alone), note);

    /// <summary>
    /// Continues the group from this node's data, with the given members. This node is the only voter and serves at
    /// once, so never do it on two nodes. The others become voters when they have caught up.
    /// </summary>
    /// <param name="members">The new members. This node must be one of them.</param>
    /// <param name="note">Who does this and why. The node records it in its journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged or empty, or this node is not among the members.
    /// </exception>
    public Task<JournalReport> Recover(IReadOnlyList<Member> members, string note) =>
        Recover(new RecoveryPlan(settings, _ => null, Named: [.. members]), note);

    /// <summary>
    /// Skips an entry that stops all nodes because the state machine throws an exception on it. The entry stays in the
    /// log and has no effect. Stop all nodes first, and do this on each of them; otherwise their states differ.
    /// </summary>
    /// <param name="index">The entry's index.</param>
    /// <param name="note">Who does this and why. The node records it in its journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged, or the log has no command at this index.
    /// </exception>
    public Task<JournalReport> Skip(long index, string note) =>
        Append((ledger, _) => RecoveryEvents.Skip(ledger.Log, index, note), moved: []);

    /// <summary>
    /// Gives the members of a stopped cluster new addresses. The node keeps its data and its membership. Do this on all
    /// nodes before you start one; otherwise they do not find each other.
    /// </summary>
    /// <param name="members">Members with their new addresses. The others keep theirs.</param>
    /// <param name="note">Who does this and why. The node records it in its journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged, or the node is in no cluster, or one of the members is not in it.
    /// </exception>
    public Task<JournalReport> Move(IReadOnlyList<Member> members, string note) =>
        Append((ledger, mark) => RecoveryEvents.Move(ledger, members, note, mark), members);

    /// <summary>
    /// Puts the group on hold before its node starts: see <see cref="RaftClient.Hold"/>. Do this on all nodes, because
    /// it takes effect on the one that leads.
    /// </summary>
    /// <param name="note">Who does this and why. The node records it in its journal.</param>
    /// <exception cref="InvalidDataException">The journal is damaged or empty.</exception>
    public Task<JournalReport> Hold(string note) => Append((ledger, _) => RecoveryEvents.Hold(ledger, note), moved: []);

    /// <summary>
    /// Restores a backup into this node's empty data folder. Start the other members with empty folders: the group
    /// serves when a majority of them has joined. Indexes continue from the clock, so they never repeat. The group is
    /// on hold until <see cref="RaftClient.ReleaseHold"/>.
    /// </summary>
    /// <param name="backup">The backup.</param>
    /// <param name="alone">Whether the node becomes a group of one, which serves at once.</param>
    /// <exception cref="InvalidDataException">
    /// The folder is not empty or cannot be read, or the settings do not say which members to expect.
    /// </exception>
    public Task<JournalReport> Restore(Backup backup, bool alone = false) =>
        Restore(backup, NewMembers.Of(settings, VotersFor(backup), backup.Configuration, alone));

    /// <summary>Restores a backup with the given members, in place of those that the settings expect.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="members">The members of the new cluster. Name the same ones wherever you restore.</param>
    /// <exception cref="InvalidDataException">
    /// The folder is not empty or cannot be read, or this node is not among the members. Or the only member has
    /// autopilot, and is not its founder.
    /// </exception>
    public Task<JournalReport> Restore(Backup backup, IReadOnlyList<Member> members) =>
        Restore(backup, NewMembers.Named(members, VotersFor(backup)));

    /// <summary>The record of a new disk for a node, without members.</summary>
    internal static NodeBootstrapped NewDisk(NodeSettings node) =>
        new(node.ClusterId, node.Node, Random.Shared.NextInt64(1, long.MaxValue), ClusterConfiguration.Empty);

    /// <summary>What autopilot expects of the group, or null if it is off.</summary>
    internal ExpectedVoters? VotersOf(bool isShard) =>
        AutopilotSettings.VotersOf(settings, system.Settings.Config, isShard);

    /// <summary>The node's high-water mark, or null. This method blocks.</summary>
    internal HighWaterMark? LoadMark() => _images.LoadMark();

    /// <summary>Carries out the steps of a plan, with a function that writes the image.</summary>
    internal async Task<JournalReport> Restore(RestorePlan plan, Action<Stream> image)
    {
        var hasData = false;
        var report = await Change(_ => [], each: record => hasData |= StoredNode.ShowsHistory(record.Event))
            .ConfigureAwait(false);
        var (folder, set) = (StoredNodes.Of(system.Settings.Config, settings), plan.Shard?.Name);
        RequireOwnJournal();                    // otherwise the node only looks empty
        var count = set is null ? 0 : await CountOf(set).ConfigureAwait(false);
        foreach (var step in plan.Steps(
            hasData, count, () => folder?.ListShards(set!).Exists(one => one.Kind == StoredKind.Data) != false))
        {
            switch (step)
            {
                case RestoreStep.StoreCount:
                    await new StoredShardCount(system, settings, set!).Write(plan.Backup.Shards).ConfigureAwait(false);
                    break;
                case RestoreStep.Mark:
                    folder?.BeginRestore(plan.Id, settings.Node);
                    folder?.Guard?.Adopt(plan.Id);
                    if (plan.Members.IsAlone && set is not null)
                        await PlacementOf(set).MarkAlone(forgetsOthers: false).ConfigureAwait(false);
                    break;
                case RestoreStep.DeleteState when _images.StateFolder is { } old: DurableFile.DeleteFolder(old); break;
                case RestoreStep.SaveSnapshot:
                    report = await Change(_ => [], plan.WriteImage(_images, image)).ConfigureAwait(false);
                    break;
                case RestoreStep.Unmark: folder?.EndRestore(plan.Id); break;
                default: break;
            }
        }

        return report;
    }

    /// <summary>What the disk has stored of a placed set.</summary>
    internal Placement.StoredPlacement PlacementOf(string set) => new(system, settings, set);

    /// <summary>The number of shards that the disk has stored for a set, or 0.</summary>
    internal async Task<int> CountOf(string set) =>
        await new StoredShardCount(system, settings, set).Read().ConfigureAwait(false) ?? 0;

    private async Task<JournalReport> Restore(Backup backup, NewMembers members)
    {
        // A program may restore a shard's backup under any name, to look at it. Then it is no part of a set.
        var record = backup.Group == group ? backup.Snapshot : backup.Snapshot with { Shards = 0 };
        var plan = RestorePlan.Of(group, record, NewDisk(settings), members, DateTimeOffset.UtcNow, WarnOfClock);
        var report = await Restore(plan, backup.CopyImageTo).ConfigureAwait(false);
        system.Log.Info(
            "Restored {0} of group {1} in {2}, with the members {3}. At {4}, its indexes continue from {5}",
            settings.Node, group, StoredNodes.Of(system.Settings.Config, settings)?.Folder ?? settings.JournalPluginId,
            plan.Snapshot.Snapshot.Configuration, Numbering.TextOf(plan.Now), plan.Snapshot.Bootstrap.FirstPosition);
        return report;
    }

    private ExpectedVoters? VotersFor(Backup backup) => VotersOf(backup.Snapshot.Shards > 0);

    /// <summary>A program cannot override a refusal, so a wrong clock only gets a warning here.</summary>
    private void WarnOfClock(string problem) => system.Log.Warning(
        "The new indexes of group {0} come from the clock, and {1}. Correct it before you start the node, "
        + "and begin again with a backup or a copy of the folder", group, problem);

    /// <summary>A temporary folder for a state. The caller uses its state machine for as long as it wants.</summary>
    /// <param name="state">The node's folder.</param>
    /// <param name="isNeeded">Whether the snapshot needs the files. Otherwise the new folder is not created.</param>
    /// <param name="machine">The state machine that will have the files open.</param>
    private static string CopyOf(string state, bool isNeeded, IStateMachine machine)
    {
        var copy = Path.Combine(Path.GetTempPath(), $"raft-replay-{Guid.NewGuid():n}");
        var user = new WeakReference(machine);
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            // Windows does not delete an open file.
            if (OperatingSystem.IsWindows())
                (user.Target as IDisposable)?.Dispose();
            TryDelete(copy);
        };
        if (!isNeeded || !Directory.Exists(state))
            return copy;
        OwnFile.MakeFolder(copy);
        // Without its saved checksums, the copy is verified as a whole.
        var files = Directory.GetFiles(state, "*", SearchOption.AllDirectories);
        foreach (var file in files.Except(machine.Abilities.IsBuiltIn ? files.Select(SavedChecksums.PathOf) : []))
        {
            var target = Path.Combine(copy, Path.GetRelativePath(state, file));
            OwnFile.MakeFolder(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        return copy;
    }

    private static void TryDelete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The state machine did not need it, or a view of its state is still open on Windows.
        }
    }

    /// <summary>Continues the group from this node's data. The plan's findings are only logged here.</summary>
    internal async Task<JournalReport> Recover(RecoveryPlan plan, string note)
    {
        var isRefused = Guard?.IsForeign(Id) == true;
        if (await FindForeignEvents().ConfigureAwait(false) is not null)
            await ForeignEvents.SetAside(system, group, settings).ConfigureAwait(false);
        var shard = ShardPlace.Of(group);
        if (shard is not null)
        {
            await Change(_ => []).ConfigureAwait(false);    // refuses a folder that is in use or damaged
            shard = shard with { Count = await CountOf(shard.Name).ConfigureAwait(false) };
        }

        plan = plan with { Scope = RecoveryScope.Group, Now = DateTimeOffset.UtcNow, OnWrongClock = WarnOfClock };
        var report = await Change(ledger =>
        {
            foreach (var warning in plan.Judge(group, ledger, mark: null).Warnings)
                system.Log.Warning("Group {0} is recovered, but {1}", group, warning);
            var next = plan.MembersAfter(ledger).Spread(shard, ledger.Configuration);
            return RecoveryEvents.Of(
                ledger, settings.Node, next, note, plan.Now, Random.Shared.NextInt64(), plan.Numbering);
        }).ConfigureAwait(false);
        if (isRefused)
            await AcceptJournal().ConfigureAwait(false);
        if (plan.IsAlone && shard is { Count: > 0 })
            await PlacementOf(shard.Name).MarkAlone(forgetsOthers: true).ConfigureAwait(false);
        return report;
    }

    /// <summary>The way out for a replica that refuses its journal and has nothing to recover; or null.</summary>
    internal Task<EmptyRefusal?> FindEmptyRefusal() => EmptyRefusal.Find(this, system, group, settings);

    private async Task<ForeignEvents?> FindForeignEvents() =>
        await ForeignEvents.Find(system, group, settings).ConfigureAwait(false) is { } found
        && (found.Snapshot is null || DamageOf(found.Snapshot, found.Report.Ledger) is null) ? found : null;

    private async Task<JournalReport> Append(Func<Ledger, HighWaterMark?, RaftEvent> next, IReadOnlyList<Member> moved)
    {
        var (ledger, position, _) = await Change(_ => []).ConfigureAwait(false);
        RequireOwnJournal();
        var mark = LoadMark();
        var happened = next(ledger, mark);
        if (mark is not null && JournalLossDetector.BelongsTo(mark, ledger))
            _images.SaveMark(RecoveryEvents.MarkBefore(mark, position, moved));
        return await Change(_ => [happened]).ConfigureAwait(false);
    }

    /// <summary>Only a recovery may continue with another journal.</summary>
    internal void RequireOwnJournal()
    {
        if (Guard?.WhyNotOwn(Id) is { } other)
            throw new InvalidDataException(other);
    }

    /// <summary>Lets the node start with a journal that it refuses. Only a recovery may do this.</summary>
    internal Task AcceptJournal()
    {
        system.Log.Warning("{0} continues with this journal, without the writes that only its former one has", Id);
        return Task.Run(() => Guard!.Accept(Id, _images));
    }

    /// <summary>Writes to a journal that is readable to its end.</summary>
    private async Task<JournalReport> Change(
        Func<Ledger, IReadOnlyList<RaftEvent>> write, LedgerSnapshot? snapshot = null,
        Action<JournalRecord>? each = null)
    {
        var report = await Run(each ?? (_ => { }), write, snapshot).ConfigureAwait(false);
        return report.Damage is { } damage
            ? throw new InvalidDataException(
                report.IsRefusal ? $"nothing was changed: {damage}"
                : $"nothing was changed: the data cannot be read after position {report.LastSequenceNr}: {damage}")
            : report;
    }

    /// <summary>What is wrong with the image of a snapshot, or null. Without its image a node does not start.</summary>
    private string? DamageOf(LedgerSnapshot snapshot, Ledger ledger)
    {
        if (snapshot.Lost is { } lost && !EntryLog.Covers(ledger.Log.End, lost.End))
            return $"the node has given up its state up to entry {lost.Index}, and no leader has sent it again yet";
        var header = snapshot.Snapshot;
        try
        {
            _images.Open(snapshot).Dispose();
            return null;
        }
        catch (Exception unreadable)
        {
            return $"the image of snapshot {header.Index} cannot be read: {unreadable.Message}";
        }
    }

    private async Task<JournalReport> Run(
        Action<JournalRecord> each, Func<Ledger, IReadOnlyList<RaftEvent>> write, LedgerSnapshot? snapshot)
    {
        using var held = NodeLock.TryTake(system, settings, Id, out var refusal);
        if (refusal is not null)
            return new JournalReport(new Ledger(), 0, refusal.Message) { IsRefusal = true };
        var done = new TaskCompletionSource<JournalReport>(TaskCreationOptions.RunContinuationsAsynchronously);
        var job = new JournalJob(group, settings, each, write, snapshot, done);
        var actor = system.ActorOf(JournalEditor.Props(job));
        var report = await done.Task.ConfigureAwait(false);
        await actor.GracefulStop(TimeSpan.FromSeconds(5)).ConfigureAwait(false);
        return report;
    }
}
