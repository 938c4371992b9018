using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// Serves the header <c>hasleader</c>. Go's client gives up a watch after "no leader", and kube-apiserver then lists
/// all keys again. So a stream gets that error only from a node that is cut off, and not during an election or a start.
/// </summary>
internal sealed class LeaderCheck(EtcdCalls calls)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private RefusalException NoLeader =>
        calls.Service.NotServing() ?? RefusalException.Of(new KeyValueReply.Unavailable("No leader."));

    private bool IsLeaderless => calls.Service.Serving.Has(Blockers.NoLeaderForLong);

    /// <summary>Refuses a call if the node has no leader.</summary>
    public async Task Before(IMethod method, ServerCallContext call)
    {
        if (await calls.HasLeader(call))
            return;
        if (calls.Service.Identities.Problem is { } starting)
            throw new RefusalException(Refusal.Starting, starting);
        if (method.Type == MethodType.Unary || IsLeaderless)
            throw NoLeader;
    }

    /// <summary>Serves a stream, and ends it when the node is cut off.</summary>
    public async Task During(ServerCallContext call, Func<Task> serve)
    {
        var open = EtcdCalls.CallerOf(call).KeepOpen();
        var serving = serve();
        while (!serving.IsCompleted)
        {
            await serving.WaitAsync(Interval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!serving.IsCompleted && IsLeaderless)
                open.End(NoLeader);
        }

        await serving;
    }
}
