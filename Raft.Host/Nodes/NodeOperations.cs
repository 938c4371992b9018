using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Http;
using Raft.Host.Live;

namespace Raft.Host.Nodes;

/// <summary>The operations of the node of a group.</summary>
/// <param name="group">The node's group.</param>
/// <param name="monitor">Knows its leader.</param>
internal sealed class NodeOperations(RaftGroup group, NodeMonitor monitor)
    : GroupNode(group, group.Local), INodeOperations
{
    public override NodeId? LastLeader => monitor.LastLeader;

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
            return await Client.Read(read, ReadConsistency.Linearizable, timeout, cancel) is ReadAnswer.Value;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    // A snapshot that the node has just received can have users that it has not loaded yet.
    public override async Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel)
    {
        var backup = await Client.Backup(group: null, timeout, cancel);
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
