using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// The problems that a process knows of one of its groups. It sends the node no message, so it also works for a node
/// that has stopped or hangs.
/// </summary>
internal static class GroupHealth
{
    private static readonly ConditionalWeakTable<RaftGroupsExtension, ActorSystem> Systems = [];

    static GroupHealth()
    {
        NodeMetrics.Meter.CreateObservableGauge(
            "raft.problems", Measure, "{problem}",
            "1 for each problem that this node knows of, by its code and member");
        NodeMetrics.Meter.CreateObservableGauge(
            "raft.ready", MeasureReadiness, description: "1 while this host is ready for a group or a set");
        NodeMetrics.Meter.CreateObservableGauge(
            "raft.backup.age", () => MeasureBackups(report => report), "s",
            "The time since the last good scheduled backup began");
        NodeMetrics.Meter.CreateObservableGauge(
            "raft.backup.log.age", () => MeasureBackups(report => report?.Log), "s",
            "The time since the last good file of the log backup began");
        NodeMetrics.Meter.CreateObservableCounter(
            "raft.backup.log.gaps", MeasureGaps, "{gap}", "The gaps that this node has found in the log backup");
    }

    private static IEnumerable<RaftGroup> Groups =>
        Systems.Where(system => !system.Value.WhenTerminated.IsCompleted).SelectMany(system => system.Key.All);

    /// <summary>Exports the problems of an actor system's groups as a metric, until the system ends.</summary>
    public static void Export(RaftGroupsExtension groups, ActorSystem system) =>
        Systems.AddOrUpdate(groups, system);

    /// <summary>
    /// The problems, the most severe first. A placed shard on other hosts has those that they report.
    /// </summary>
    public static IReadOnlyList<GroupProblem> Problems(this RaftGroup group) =>
        group.Own.Location is { IsElsewhere: true } ? group.ProblemsElsewhere() : group.Judge.Of(group.KnownStatus());

    /// <summary>The facts about a group, or about one shard as a part of its set.</summary>
    public static HealthFacts Facts(this RaftGroup group, bool asShard)
    {
        var (link, isElsewhere) = (group.Link, asShard && group.Own.State == ReplicaState.Elsewhere);
        var problems = isElsewhere ? group.ProblemsElsewhere() : group.Problems();
        var isServed = group.Own.Location?.IsServed
            ?? (isElsewhere ? problems.All(one => one.Code != ProblemCode.ShardMissing)
                : link.Health is { OthersServe: true, HasCaughtUp: false });
        return new(
            group.Settings.Node, problems, ShowsDetails: true, asShard ? group.Name : null, link.Role.Now?.Leader,
            link.Serving, group.Own.StopCause, link.Health.HasCaughtUp ? null : link.Health.Age, isElsewhere,
            isServed, group.IsNewBesideHistory(), group.Autopilot, group.Set?.NeedsEvidenceOf(group) == true,
            link.Health.IsHanging(group.Settings));
    }

    /// <summary>The problems of a shard that runs on other hosts.</summary>
    public static IReadOnlyList<GroupProblem> ProblemsElsewhere(this RaftGroup shard) =>
        shard.Judge.Of(shard.Link.Health.BesideNode, shard.Own.Location?.Entry?.Members ?? ClusterConfiguration.Empty);

    /// <summary>The last status that the node has shown, with what has happened since.</summary>
    public static NodeStatus KnownStatus(this RaftGroup group)
    {
        var status = group.Link.Health.Known(group.Settings, group.Link.CannotServe);
        return EndOf(group) is not { } end ? status : NodeStatus.Unstarted(status.Node) with
        {
            Configuration = status.Configuration,
            Symptoms =
                [end, .. status.Symptoms.Where(one => one.Code == ProblemCode.FailedOver || one.Code.HaltsRollout())],
        };
    }

    // The words of SQLite, which writes the journal.
    private static bool SaysDiskIsFull(Exception failure) =>
        failure.GetBaseException().Message.Contains("disk is full", StringComparison.Ordinal);

    private static Symptom? EndOf(RaftGroup group) => group switch
    {
        { Stopped.Exception: { } failure } when SaysDiskIsFull(failure) =>
            new(ProblemCode.NodeStopped, group.Settings.Node, GroupProblems.DiskIsFull)
            {
                Detail = failure.GetBaseException().Message,
                Advice = "Its data is whole. Enlarge the disk or free some space, and start its process again.",
            },
        { Stopped.Exception: { } failure } => new(ProblemCode.NodeStopped, group.Settings.Node, "The node has failed.")
        {
            Detail = failure.GetBaseException().Message,
        },
        { Stopped.IsCompleted: true } => new(ProblemCode.NodeStopped, group.Settings.Node, "The node has stopped."),
        { Link.IsSuspended: true } => new(ProblemCode.NodeStopped, group.Settings.Node, "The node is suspended.")
        {
            Advice = "Resume it.",
        },
        _ => null,
    };

    private static IEnumerable<Measurement<double>> MeasureBackups(Func<BackupReport?, BackupReport?> kind) =>
        from one in Groups
        let backups = kind(one.Link.Health.Backups)
        where backups is { LastUnixMs: > 0 } && !one.Stopped.IsCompleted
        select new Measurement<double>(backups.AgeMs / 1000.0, TagsOfSchedule(one));

    private static IEnumerable<Measurement<long>> MeasureGaps() =>
        from one in Groups
        where one.Link.Health.Backups?.Log is not null && !one.Stopped.IsCompleted
        select new Measurement<long>(one.Link.Health.LogGaps, TagsOfSchedule(one));

    private static KeyValuePair<string, object?>[] TagsOfSchedule(RaftGroup one) =>
        [new("group", one.Link.Shard?.Name ?? one.Name), new("node", one.Settings.Node.Value)];

    private static IEnumerable<Measurement<long>> MeasureReadiness() =>
        from one in Groups
        where one.Link is { Shard: not null } or { IsDeleted: false }
        group one.Facts(one.Link.Shard is not null) by (Name: one.Link.Shard?.Name ?? one.Name, one.Settings.Node)
        into host
        select new Measurement<long>(
            HostHealth.Of(HealthProbe.Ready, [.. host]).Status == HealthLevel.Unhealthy ? 0 : 1,
            new("group", host.Key.Name), new("node", host.Key.Node.Value));

    private static IEnumerable<Measurement<long>> Measure() =>
        from one in Groups
        where one.Link is { Shard: not null } or { IsDeleted: false }
        from problem in one.Facts(asShard: one.Link.Shard is not null).Problems
            .DistinctBy(any => (any.Code, any.Member))
        select new Measurement<long>(
            1, new("group", one.Name), new("node", one.Settings.Node.Value), new("code", problem.Code.Name()),
            new("severity", problem.Severity), new("member", problem.Member?.Value ?? ""));
}
