using Akka.Actor;
using Akka.Event;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// With <c>raft.strict-readiness</c>, a replica that has failed at its start keeps its host unready. Without placement
/// the hosts send no reports, so this asks them whether that replica still votes, and whether theirs have failed too.
/// </summary>
internal sealed class FailedStartWatch(ShardSet set) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Self.Tell(new Asked());

    protected override void OnReceive(object message)
    {
        if (message is Asked)
            Timers.StartSingleTimer(nameof(Due), new Due(), Interval);
        else
            Task.WhenAll(set.Shards.Where(HasFailed).Select(Ask))
                .PipeTo(Self, success: () => new Asked(), failure: _ => new Asked());
    }

    private static bool HasFailed(RaftGroup shard) =>
        shard.Link is { Health.HasCaughtUp: false, IsDeleted: false } && shard.Own.StopCause.BlamesRelease();

    private static async Task Ask(RaftGroup shard)
    {
        var self = shard.Settings.Node;
        // The log of a copy that is left over need not show its removal, so only a serving member can tell.
        if (await GuestWatch.ServingStatus(shard).ConfigureAwait(false) is { } served)
            shard.Link.Health.HasCaughtUp = !served.Configuration.IsVoter(self);
        else if ((shard.Link.Members ?? shard.Link.Recovered?.Members) is { } members)
            shard.Link.Health.HasCaughtUp = shard.Own.StopCause.HasFailedEverywhere(await Task
                .WhenAll(members.Voters.Select(voter => TraitsOf(shard, members.Members[voter])))
                .ConfigureAwait(false));
    }

    private static async Task<ReplicaTraits> TraitsOf(RaftGroup shard, Member voter)
    {
        if (voter.Node == shard.Settings.Node)
            return ReplicaTraits.Stopped;
        var check = new ReplicaRequest(shard.Settings.ClusterId, shard.Name, voter.Node, ShardStep.Check, 0)
        {
            BackupLevel = ReplicaRequest.NoBackup,
        };
        return (await new ReplicaRequests(shard).Send(voter, check, Interval).ConfigureAwait(false))?.Traits ?? default;
    }

    private sealed record Due : INoSerializationVerificationNeeded;

    private sealed record Asked : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
