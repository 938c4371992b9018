using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// A replica that fails or hangs at its start keeps its host unready. Without placement the hosts send no reports, so
/// this asks them whether it still votes, and whether theirs have failed too.
/// </summary>
internal sealed class FailedStartWatch(ShardSet set) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2), UsualStart = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, bool> _voters = [];

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Self.Tell(new Asked());

    protected override void OnReceive(object message)
    {
        if (message is Asked)
            Timers.StartSingleTimer(nameof(Due), new Due(), Interval);
        else
            Task.WhenAll(set.Shards.Where(IsStuck).Select(Ask))
                .PipeTo(Self, success: () => new Asked(), failure: _ => new Asked());
    }

    private static bool IsStuck(RaftGroup shard) => shard.Link is { Health.HasCaughtUp: false, IsDeleted: false } link
        && (shard.Own.StopCause is null
            ? link.Health.Age > UsualStart && link.Serving.Has(Blockers.NotReplayed)
            : shard.Own.StopCause.BlamesRelease());

    private async Task Ask(RaftGroup shard)
    {
        var (health, stop) = (shard.Link.Health, shard.Own.StopCause);
        var served = await GuestWatch.ServingStatus(shard).ConfigureAwait(false);
        health.OthersServe = served is not null && served.Node != shard.Settings.Node;

        // The log of a copy that is left over need not show its removal, so only a serving member can tell. A removal
        // after the start proves nothing about the release.
        if (served?.Configuration.IsVoter(shard.Settings.Node) == true)
            _voters[shard.Name] = true;
        else if (served is null ? await HasFailedEverywhere(shard, stop).ConfigureAwait(false)
            : stop is not null && !_voters.ContainsKey(shard.Name))
            health.HasCaughtUp = true;
    }

    private static async Task<bool> HasFailedEverywhere(RaftGroup shard, StopCause? own) =>
        (shard.Link.Members ?? shard.Link.Recovered?.Members) is { } members && own.HasFailedEverywhere(await Task
            .WhenAll(members.Voters.Select(voter => TraitsOf(shard, members.Members[voter]))).ConfigureAwait(false));

    private static async Task<ReplicaTraits> TraitsOf(RaftGroup shard, Member voter)
    {
        if (voter.Node == shard.Settings.Node)
            return shard.Own.StopCause is null ? ReplicaTraits.NotReplayed : ReplicaTraits.Stopped;
        var check = new ReplicaRequest(shard.Settings.ClusterId, shard.Name, voter.Node, ShardStep.Check, 0)
        {
            BackupLevel = ReplicaRequest.NoBackup,
        };
        return (await new ReplicaRequests(shard).Send(voter, check, Interval).ConfigureAwait(false))?.Traits ?? default;
    }

    private sealed record Due : INoSerializationVerificationNeeded;

    private sealed record Asked : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
