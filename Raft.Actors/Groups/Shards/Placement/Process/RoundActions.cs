using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Carries out a <see cref="PlacementRound"/> on the real nodes of a process.</summary>
internal sealed class RoundActions(ActorSystem system, PlacementSettings settings, OwnShards own, ILoggingAdapter log)
{
    /// <summary>So many replicas are erased at once. Each reads its whole journal for that.</summary>
    private const int MostReleases = 2;

    // The leader goes on with a change when its caller has given up, and the next round shows how it has ended.
    private static readonly TimeSpan OrderLimit = TimeSpan.FromSeconds(2);

    private readonly AutopilotMetrics _metrics = new(settings.Set, settings.Node);
    private readonly Dictionary<int, (Task Done, string Reason)> _orders = [];
    private readonly Dictionary<int, Task> _releases = [];

    public void CarryOut(PlacementRound round)
    {
        _metrics.Show(round.State);
        foreach (var group in round.Outdated.Select(shard => own[shard]!))
        {
            log.Error(
                "Shard {0} stops on {1}, because a restore or a recovery has replaced its history. The replica keeps "
                + "its data, and raft status says what to do", group.Name, settings.Node);
            _ = group.Stop(TimeSpan.Zero, default);
        }

        foreach (var done in _releases.Where(one => one.Value.IsCompleted).ToList())
            _releases.Remove(done.Key);
        foreach (var shard in round.Released.Except(_releases.Keys).Take(MostReleases - _releases.Count).ToList())
            _releases[shard] = Task.Run(() => RaftGroups.Get(system).Keeper.Release(own[shard]!));
        foreach (var step in round.Steps)
            Give(step, own[step.Shard]!);
    }

    public void End() => _metrics.End();

    private void Give(PlacementStep step, RaftGroup group)
    {
        var (last, reason) = _orders.GetValueOrDefault(step.Shard);
        if (last is { IsCompleted: false })
            return;
        var isNew = reason != step.Reason;
        if (isNew)
            log.Info("Placement: {0}", step.Reason);
        _metrics.Ordered(step.Order.Action);
        if (step.Order.Action == AutopilotAction.Found)
            group.Node.Tell(new BootstrapGroup(step.Order.Members.Members), ActorRefs.NoSender);
        _orders[step.Shard] =
            (step.Order.Action == AutopilotAction.Found ? Task.CompletedTask : Order(step, group, isNew), step.Reason);
    }

    private async Task Order(PlacementStep step, RaftGroup group, bool isNew)
    {
        var answer = await group.Local.Order(step.Order.Members, OrderLimit).ConfigureAwait(false);
        if (isNew && answer is CommandAnswer.Refused refused)
            log.Warning("Placement: the leader refuses this for now: {0}: {1}", step.Reason, refused.Reason);
    }
}
