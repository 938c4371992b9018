using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>A change of a shard's voters, and when this host learned that it has ended.</summary>
internal sealed record FinishedMove(string Shard, NodeId[] From, NodeId[] To, DateTimeOffset At);

/// <summary>The last moves that a host has seen since its start. One thread updates them, and any may read.</summary>
internal sealed class RecentMoves
{
    public const int Most = 20;

    private readonly Dictionary<int, ShardEntry> _settled = [];
    private volatile FinishedMove[] _all = [];

    /// <summary>The latest first.</summary>
    public IReadOnlyList<FinishedMove> All => _all;

    public void Update(SetView set, DateTimeOffset now)
    {
        foreach (var shard in set.Shards.Where(one => one is { IsMoving: false, Lead.IsCommitted: true }))
        {
            var (before, after) = (_settled.GetValueOrDefault(shard.Index), shard.Entry!);
            _settled[shard.Index] = after;
            // A restore or a recovery is no move.
            if (before?.History != after.History || before.Members.Epoch != after.Members.Epoch)
                continue;
            var (old, voters) = (before.Members.Voters, after.Members.Voters);
            if (old.SetEquals(voters))
                continue;
            var move = new FinishedMove(set.NameOf(shard), [.. old.Except(voters)], [.. voters.Except(old)], now);
            _all = [move, .. _all.Take(Most - 1)];
        }
    }
}
