using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Http;
using Raft.Host.Live;

namespace Raft.Host.Nodes;

/// <summary>The operations of the node of a group.</summary>
/// <param name="group">The node's group.</param>
/// <param name="monitor">Knows its leader.</param>
internal sealed class NodeOperations(RaftGroup group, NodeMonitor monitor) : INodeOperations
{
    // A status is one message to an actor; a node that takes longer than this has a problem.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    private readonly RaftClient _client = group.Client;

    public NodeId? LastLeader => monitor.LastLeader;

    public bool IsCutOff => Serving.Has(Hindrances.NoLeaderForLong);

    public bool IsRemoved => Serving.Has(Hindrances.Removed);

    public Serving Serving => group.Link.Serving;

    Serving Store.IRunningNode.Serving => Serving;

    public string? Autopilot => group.Autopilot;

    public Divergence? Divergence => group.Link.Divergence;

    public GroupMembers Members => _client.Members;

    public async Task<NodeStatus?> Status(CancellationToken cancel)
    {
        try
        {
            return await _client.Status(StatusTimeout, cancel);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    public Task<string?> CatchUp(TimeSpan timeout, CancellationToken cancel) =>
        CatchUp(new Freshness(ReadConsistency.Linearizable), timeout, cancel);

    public Task<string?> CatchUp(Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        _client.CatchUp(freshness, timeout, cancel);

    /// <summary>
    /// Waits until the node has all users. A node that differs from the majority refuses the read that shows this, but
    /// an administrator must be able to reset it. So there the commit index of its leader is enough.
    /// </summary>
    public async Task<string?> CatchUpUsers(TimeSpan timeout, CancellationToken cancel) =>
        Divergence is { StopsServing: true } && await Status(cancel) is { Leader: not null } now && now.ApplyLag() == 0
            ? null
            : await CatchUp(timeout, cancel);

    /// <summary>Asks the leader whether the cluster serves clients without a login.</summary>
    public async Task<bool> IsOpenAtLeader(TimeSpan timeout, CancellationToken cancel)
    {
        ICheckedRights.Current = new WithoutLogin();
        try
        {
            var read = KeyValueCodec.Encode(new KeyValueQuery.Get("?"));
            return await _client.Read(read, ReadConsistency.Linearizable, timeout, cancel) is ReadAnswer.Value;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    public Task<(NodeId? Leader, long Term)> NextLeader(long term, TimeSpan timeout, CancellationToken cancel) =>
        group.Leadership.GetNextLeader(term, timeout, cancel);

    public Task<CommandAnswer> Order(IClientRequest<CommandAnswer> order, TimeSpan timeout, CancellationToken cancel) =>
        _client.Order(order, timeout, cancel);

    public Task<LogPage> ReadLog(long from, int count, TimeSpan timeout, CancellationToken cancel) =>
        _client.ReadLog(from, count, timeout, cancel);

    public Task<StateHash> Hash(long index, TimeSpan timeout, CancellationToken cancel) =>
        _client.Hash(index, timeout, cancel);

    // A snapshot that the node has just received can have users that it has not loaded yet.
    public async Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel)
    {
        var backup = await _client.Backup(timeout, cancel);
        try
        {
            return ICheckedRights.Current?.Version == Security.Access.OpenVersion
                && Store.HostImage.UsersOf(backup).NeedsTokens
                ? throw new Store.RefusalException(Store.Refusal.Starting, "The node has not loaded its users yet.")
                : backup;
        }
        catch
        {
            backup.Dispose();
            throw;
        }
    }

    private sealed class WithoutLogin : ICheckedRights
    {
        public long Version => Security.Access.OpenVersion;

        public void CheckAgain() => throw new UnauthorizedAccessException();
    }
}
