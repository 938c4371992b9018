using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Backups;

/// <summary>
/// Runs the <see cref="BackupSchedule"/> and the <see cref="LogBackup"/> of a group for as long as its node runs. A set
/// has one, with its first shard.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and its token outlives the actor")]
internal sealed class BackupActor(RaftGroup group, BackupParticipants participants, BackupDestination destination)
    : UntypedActor, IWithTimers
{
    private readonly BackupWriter _writer = new(group, participants, destination, Context.GetLogger());
    private readonly LogBackup? _log = !group.Settings.Backups.HasLog ? null : new(
        group, destination, ScheduleOf(group, group.Settings.Backups.Log, "log backup"), Context.Self,
        Context.GetLogger());

    private readonly BackupSchedule _schedule = ScheduleOf(group, group.Settings.Backups.Every, "backup");
    private readonly IPeers _peers = group.Own.Peers.ForClient();
    private readonly CancellationTokenSource _stop = new();
    private Task<DateTimeOffset?>? _search;
    private bool _knowsFolder;

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => group.Link.Health.Age;

    /// <summary>A set goes on while any shard is released, because the others must not lose their backups.</summary>
    private bool IsOnHold => destination.Shards.Select(MembersOf).OfType<ClusterConfiguration>().ToList()
        is [_, ..] known && known.TrueForAll(shard => shard.IsOnHold);

    /// <summary>Starts the actor if the node needs one.</summary>
    public static void StartFor(RaftGroup group)
    {
        if (group.Link.Shard is { Index: > 0 })
            return;
        if (group.Settings.Backups.IsScheduled)
            group.System.ActorOf(Props.Create(
                () => new BackupActor(group, BackupParticipants.Of(group), new BackupDestination(group))));
        else if (group.Settings.Backups.Folder is not null || group.Settings.BackupTarget is not null)
            group.System.Log.Warning(
                "{0} has a destination for backups, but this process writes none. To schedule them, set "
                + "raft.backup.every", group.Link.Shard?.Name ?? group.Name);
    }

    protected override void PreStart()
    {
        Context.Watch(group.Node);
        Self.Tell(RoundEnded.Instance);
    }

    protected override void PostStop() => group.Time.CancelSoon(_stop);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RoundEnded: NextRound(); break;
            case NodeStatus status: Hear(status); break;
            case Written { Failure: { } reason }: _schedule.Failed(Now, reason); break;
            case Written written: Succeeded(written); break;
            case LogBackup.Written written: _log!.End(written, Now); break;
            case ClientReturn page: _log!.Answered(page); return;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }

        // A host that is no member hears nothing of the backups.
        var takesPart = participants.Nodes is not null;
        group.Link.Health.Backups = takesPart ? _schedule.Report(Now) with { Log = _log?.Report(Now) } : null;
        group.Link.Health.Report(
            _schedule, takesPart ? [.. _schedule.Symptoms(Now), .. _log?.Symptoms(Now) ?? []] : []);
    }

    /// <summary>Both schedules share their rounds, so the shorter interval decides how long those are.</summary>
    private static BackupSchedule ScheduleOf(RaftGroup group, TimeSpan every, string what) =>
        new(group.Settings.Node, every, what) { Round = BackupSchedule.RoundFor(group.Settings.Backups.Shortest) };

    /// <summary>The configuration of a group or a shard that has data, or null.</summary>
    private static ClusterConfiguration? MembersOf(RaftGroup? shard) =>
        shard?.Link.LastIndex > 0 ? shard.Link.Members
        : shard?.PlacedShard?.Entry is { History: not 0 } placed ? placed.Members
        : null;

    private void Succeeded(Written written)
    {
        _schedule.Succeeded(Now, _writer.Undeleted);
        _log?.BackedUp(written.Ends!);
    }

    private void Hear(NodeStatus status)
    {
        if (!participants.Include(status))
            return;
        _schedule.Hear(status.Node, status.Backups);
        _log?.Hear(status.Node, status.Backups?.Log, Now);
    }

    private void NextRound()
    {
        Timers.StartSingleTimer(nameof(RoundEnded), RoundEnded.Instance, _schedule.Round);
        var isOnHold = IsOnHold;
        var serves = participants.IsServed && !isOnHold;
        if (isOnHold)
        {
            _schedule.Rests();
            _log?.Schedule.Rests();
        }
        else if (serves)
        {
            _schedule.Serves(Now);
            _log?.Schedule.Serves(Now);
            SearchFolder();
        }

        _schedule.CanWrite = serves && _knowsFolder && participants.MissingShards().Count == 0;

        // A full backup needs all shards, but the log of the others must go on while the first one is down.
        var other = serves || isOnHold || _log is null ? null : participants.OtherLeader;
        _log?.Schedule.CanWrite = _schedule.CanWrite || other is not null;
        if (serves && _knowsFolder)
            BeginWhatIsDue();
        else
            BeginLog(other);

        _schedule.BeginRound(Now);
        _log?.Schedule.BeginRound(Now);
        if (participants.Nodes is not { Members.IsEmpty: false } members)
            return;
        _peers.UpdateMembers(members);
        foreach (var member in members.Members.Keys.Where(one => one != group.Settings.Node))
            _peers.Send(member, GetStatus.Instance, Self);
    }

    private void BeginWhatIsDue()
    {
        var (time, leader) = (group.Time.GetUtcNow(), participants.Leader);
        if (_schedule.TryBegin(Now, time.ToUnixTimeMilliseconds(), leader, _log?.NeedsBackup == true))
            _ = Write(time, Self);
        BeginLog(leader is { } node ? (group, node) : null);
    }

    private void BeginLog((RaftGroup Shard, NodeId Node)? leader)
    {
        var time = group.Time.GetUtcNow();
        if (_log?.Schedule.TryBegin(Now, time.ToUnixTimeMilliseconds(), leader?.Node) == true)
            _ = _log.Write(leader!.Value, time, _stop.Token);
    }

    /// <summary>
    /// Otherwise each restart of all members would write a backup, and a crash loop would rotate the older ones away.
    /// This takes at least one round, in which the other members answer too.
    /// </summary>
    private void SearchFolder()
    {
        if (!_knowsFolder && _search is { IsCompleted: true })
        {
            _knowsFolder = true;
            if (_search is { IsCompletedSuccessfully: true, Result: { } last }
                && group.Time.GetUtcNow() - last is { Ticks: >= 0 } age && last > DateTimeOffset.UnixEpoch)
                _schedule.Learn(last.ToUnixTimeMilliseconds(), Now - age);
        }

        _search ??= _writer.InspectFolder();
    }

    private async Task Write(DateTimeOffset time, IActorRef self)
    {
        var (ends, failure) = await _writer.Write(time, _stop.Token).ConfigureAwait(false);
        self.Tell(new Written(ends, failure), ActorRefs.NoSender);
    }

    private sealed record RoundEnded : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly RoundEnded Instance = new();
    }

    private sealed record Written(List<LogCursor>? Ends, string? Failure)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
