using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using Raft.AspNetCore;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>What all calls of etcd's API share: the service, the header of each answer, and time limits.</summary>
/// <param name="cluster">The name of the cluster.</param>
/// <param name="monitor">Has the name of this node, its term and its leader.</param>
/// <param name="service">The store.</param>
/// <param name="timeout">The time limit of a call without its own.</param>
/// <param name="maxTimeout">The longest time limit.</param>
internal sealed class EtcdCalls(
    string cluster, NodeMonitor monitor, StoreService service, TimeSpan timeout, TimeSpan maxTimeout)
{
    private readonly ulong _cluster = NumberOf(cluster), _node = NumberOf(monitor.Feed.Node);

    public StoreService Service => service;

    /// <summary>Whether clients need tokens.</summary>
    /// <exception cref="RefusalException">The node does not know. After "no" a client would drop its login.</exception>
    public bool NeedsTokens => service.Identities.IsOpen && service.MayLackUsers
        ? throw StoreService.UsersUnknown
        : !service.Identities.IsOpen;

    /// <summary>etcd's id of a member or a cluster: a number that follows from its name.</summary>
    public static ulong NumberOf(string name) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    public static Caller CallerOf(ServerCallContext call) => Callers.Of(call.GetHttpContext());

    /// <summary>Whether the client wants no answer from a node without a leader.</summary>
    public static bool NeedsLeader(ServerCallContext call) =>
        call.GetHttpContext().Request.Headers["hasleader"] == "true";

    /// <summary>The header of an answer that is not about a revision.</summary>
    public ResponseHeader Header() => Header(service.KnownRevision);

    /// <summary>The header of an answer.</summary>
    /// <param name="at">The revision. A watch of an empty store is at 0, which is an error for some clients.</param>
    public ResponseHeader Header(long at) => new()
    {
        ClusterId = _cluster,
        MemberId = _node,
        Revision = Math.Max(1, at),
        RaftTerm = (ulong)monitor.Term,
    };

    /// <summary>
    /// The time that a call has: until its own deadline, or the default. Without a leader it has at most the default,
    /// so that its client has time left for another node.
    /// </summary>
    public TimeSpan Timeout(ServerCallContext call)
    {
        if (call.Deadline == DateTime.MaxValue)
            return timeout;
        var (left, most) = (call.Deadline - DateTime.UtcNow, monitor.HasLeader ? maxTimeout : timeout);
        return left > most ? most : left > TimeSpan.Zero ? left : throw EtcdError.TimedOut;
    }

    /// <summary>The node, for a call that only administrators may send.</summary>
    public IRunningNode Admin(ServerCallContext call) => service.NodeFor(CallerOf(call), AccessRequest.Admin);

    /// <summary>Whether this node has a leader.</summary>
    public async Task<bool> HasLeader(ServerCallContext call) =>
        monitor.HasLeader || (await service.Status(call.CancellationToken))?.Leader is not null;
}
