using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// <c>raft remove NODE --group SHARD</c> in a placed set. It sets aside a replica that placement will not touch, so
/// that its host can get the shard again. The data is kept whole in another folder.
/// </summary>
internal static class ReplicaRemoval
{
    private static readonly ShardStep[] Steps = [ShardStep.Stop, ShardStep.SetAside, ShardStep.Start, ShardStep.Finish];

    /// <summary>
    /// Carries it out. Returns the folder of the copy on that host, or an empty text if it had no data.
    /// </summary>
    /// <exception cref="InvalidDataException">It is refused, and nothing has changed.</exception>
    /// <exception cref="IOException">It has begun, and is not complete.</exception>
    public static async Task<string> Run(RaftGroup shard, NodeId node, TimeSpan timeout)
    {
        var set = shard.Placed!.Latest?.View ?? throw new InvalidDataException("this host is still starting");
        var known = set.Shards[shard.Link.Shard!.Index];
        if (HistoryRules.WhyNotSetAside(set, known, node) is { } needed)
            throw new InvalidDataException(needed);
        var (host, id, folder) = (new Member(node, set[node].Entry.Address), Random.Shared.NextInt64(), "");
        var check = new ReplicaRequest(shard.Settings.ClusterId, shard.Name, node, ShardStep.Check, id)
        {
            BackupLevel = ReplicaRequest.NoBackup,
        };
        if (await Send(shard, host, check).ConfigureAwait(false) is { Problem: not "" and var unfit })
            throw new InvalidDataException($"{node} cannot set its replica aside: {unfit}");
        // A voter leaves its shard first, and the leader judges that as it does any change.
        if (known.Members.IsMember(node) && known.IsServed && (await shard.Client.AnyMember.Members
            .Change(now => Consensus.Reconfiguration.Without(now, node), timeout).ConfigureAwait(false))
            is ({ } answer and not CommandAnswer.Committed, not null))
            throw new IOException($"the shard has not removed {node}: {answer}");
        foreach (var step in Steps)
        {
            var report = await Send(shard, host, check with { Step = step }).ConfigureAwait(false);
            if (report.Problem != "")
                throw new IOException($"the step {step} has failed on {node}: {report.Problem}");
            folder += report.Folder;
        }

        return folder;
    }

    private static async Task<ShardReport> Send(RaftGroup shard, Member host, ReplicaRequest order) =>
        host.Node == shard.Settings.Node
            ? await RaftGroups.Get(shard.System).Keeper.Serve(order).ConfigureAwait(false)
            : await new ReplicaRequests(shard).Send(host, order, ShardRestoreDriver.LimitOf(order.Step))
                .ConfigureAwait(false) ?? ShardReport.Failed("it does not respond");
}
